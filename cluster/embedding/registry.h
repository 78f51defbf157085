/*
 * registry.h: what qdrant_storage knows about embedded columns (collection/attached/embeddings.h). For many threads.
 *
 * It uses vecextd's own role, and touches no table of a user. All functions throw model::Error.
 */
#pragma once

#include "config/settings.h"
#include "postgres/pool.h"

namespace vecext::embedding {

struct EmbeddedColumn {
	int64_t number = 0; /* a repeated embed_column() gives a new one */
	std::string table, name;
	std::string fault;   /* why it cannot be embedded at all, or ""; then it has no `sql` */
	std::string problem; /* as set_problem() has stored it */
	size_t dimensions = 0;

	/* Parts of statements, as qdrant_storage.check_embedding() writes them. */
	struct {
		std::string rows, order, key, matches, after, stale, input, type, assign, count;
	} sql;
};

/* One text of one row. */
struct RowText {
	std::string key; /* the text of an array */
	int64_t hash = 0;
};

/* A service's 500 or timeout may be its own fault, so such a row is tried again after a minute, and then less often. */
enum class Blame : uint8_t { kCertain, kLikely };

class Registry {
public:
	explicit Registry(std::shared_ptr<postgres::Pool> pool) : pool_(std::move(pool)) {}

	/* So that embed_column() can refuse an unknown one. */
	void publish_models(const std::vector<config::InferenceModel> &models) const;

	/* Those of all models for "". */
	std::vector<EmbeddedColumn> columns_of(const std::string &model_name, model::Deadline deadline) const;

	/* "" for none. */
	void set_problem(const EmbeddedColumn &column, const std::string &problem) const;

	/* Stores the first vector. False if a later one points elsewhere, because then the model is another. */
	bool confirm_probe(const EmbeddedColumn &column, std::span<const float> vector) const;

	/* The row is skipped until its text changes, or for at most a day. */
	void refuse(const EmbeddedColumn &column, const RowText &row, const std::string &reason, Blame blame) const;

	/* Those that were not renewed, because their rows were embedded or deleted. */
	void forget_old_refusals() const;

private:
	postgres::Result run(const std::string &sql, const postgres::Parameters &parameters) const;

	std::shared_ptr<postgres::Pool> pool_;
};

} /* namespace vecext::embedding */
