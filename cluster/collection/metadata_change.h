/*
 * metadata_change.h: every change of metadata as a value, and the one function that applies it.
 *
 * Applying a change does no I/O: it checks the change and edits a state. A single node then
 * makes its tables follow at once (TableOfContent::apply). A cluster commits the new state,
 * and each peer follows it (adoption.h).
 */
#pragma once

#include <functional>
#include <set>
#include <variant>

#include "model/cluster_state.h"
#include "model/collection_info.h"
#include "model/error.h"

namespace vecext::collection {

struct CreateFieldIndex {
	std::string path;
	model::PayloadFieldSchema schema;
};

struct DeleteFieldIndex {
	std::string path;
};

struct CreateVectorName {
	std::string vector;
	model::VectorNameConfig config;
};

struct DeleteVectorName {
	std::string vector;
};

using CollectionEdit =
	std::variant<model::UpdateCollection, CreateFieldIndex, DeleteFieldIndex, CreateVectorName, DeleteVectorName>;

struct AddCollection {
	std::string name;
	model::CreateCollection request;
};

struct EditCollection {
	std::string name; /* or an alias */
	CollectionEdit edit;
};

struct DropCollection {
	std::string name; /* not an alias */
};

/* The actions take effect together. As with Qdrant, those before an invalid one stay done. */
struct ChangeAliases {
	std::vector<model::AliasAction> actions;
};

struct SetQuota {
	model::QuotaConfig config;
};

struct SetMetadataKey {
	std::string key;
	std::optional<model::JsonText> value; /* unset deletes the key */
};

/* A peer has made its tables of the collection with this name and number. */
struct ActivateReplicas {
	model::PeerId peer = 0;
	std::string name;
	uint64_t number = 0;
};

using MetadataChange = std::variant<AddCollection, EditCollection, DropCollection, ChangeAliases, SetQuota,
									SetMetadataKey, ActivateReplicas>;

/* What the node that got the request adds to it. */
struct ChangeRules {
	model::CollectionDefaults defaults;
	std::optional<uint64_t> max_collections;
	std::function<void()> check_growth = [] {}; /* throws when the node is over its quota */
	bool in_cluster = false;
	std::set<model::PeerId> unreachable; /* chosen last for new shards */
};

struct ChangeOutcome {
	bool changed = true;
	std::string collection{};            /* the one that it concerns; "" for none */
	std::optional<model::Error> error{}; /* to be thrown after the new state is stored */
	bool is_late = false;                /* a running peer has not applied it in time */
};

/* Both throw model::Error with Qdrant's words and then leave their last argument unchanged. */
ChangeOutcome apply_change(const MetadataChange &change, const ChangeRules &rules, model::ClusterState *state);
/* Returns false when the collection already is as asked. */
bool apply_edit(const CollectionEdit &edit, const ChangeRules &rules, model::CollectionMetadata *collection);

/* Whether the request asks for indexes, and so starts failed builds again. */
bool retries_index_builds(const MetadataChange &change);

} /* namespace vecext::collection */
