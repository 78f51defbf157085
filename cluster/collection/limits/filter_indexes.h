/*
 * filter_indexes.h: which payload indexes the conditions of a filter can use.
 */
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "model/filter.h"
#include "model/formula.h"
#include "shard/shard_schema.h"

namespace vecext::collection {

/* What payload indexes are good for, a bit each. */
enum IndexUse : uint16_t {
	kBoolMatch = 1 << 0,
	kDatetimeRange = 1 << 1,
	kFloatRange = 1 << 2,
	kGeoPlace = 1 << 3,
	kIntegerMatch = 1 << 4,
	kIntegerRange = 1 << 5,
	kKeywordMatch = 1 << 6,
	kTextTokens = 1 << 7,
	kTextPhrase = 1 << 8,
	kUuidMatch = 1 << 9,
	kKeywordPrefix = 1 << 10,
	kAnyUse = (1 << 11) - 1,
};
using IndexUses = uint16_t;

/* Calls visit(path, uses) for every condition on a payload field, those of nested
 * filters by their whole path. An index that has one of the uses serves it; a condition
 * without uses needs no index. */
using FieldVisitor = std::function<void(const std::string &path, IndexUses uses)>;
void visit_fields(const model::Filter &filter, const FieldVisitor &visit);

/* Fields with a condition that no index serves, each with the types of index that
 * would, by name. */
using UnindexedTypes = std::map<std::string, std::vector<model::PayloadFieldType>>;
void collect_unindexed(const model::Filter &filter, const shard::ShardSchema &schema, UnindexedTypes *fields);
void collect_unindexed(const model::Expression &formula, const shard::ShardSchema &schema, UnindexedTypes *fields);

} /* namespace vecext::collection */
