/*
 * relation_sizes.h: how large tables and indexes are, and how much of them is in memory.
 */
#pragma once

#include <string>

#include "model/collection_info.h"
#include "postgres/pool.h"

namespace vecext::collection {

class RelationSizes {
public:
	/* Where the extension lacks relation_memory(), or the role may not call it, nothing counts as in memory. */
	explicit RelationSizes(postgres::Pool &pool);

	/* Both read no page. A table includes its TOAST relation. A relation that does not exist has no bytes. */
	model::StoredBytes of_table(const std::string &name) const { return of("pg_table_size", name); }
	model::StoredBytes of_index(const std::string &name) const { return of("pg_relation_size", name); }

private:
	model::StoredBytes of(const std::string &size_function, const std::string &name) const;

	postgres::Pool &pool_;
	std::string query_;
};

} /* namespace vecext::collection */
