/*
 * embedding_figures.h: what the metrics say about models and embedded columns.
 */
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace vecext::model {

struct RowsToEmbed {
	uint64_t waiting = 0, refused = 0;
};

struct EmbeddedColumnFigures {
	std::string table, column;
	bool has_problem = false;
	std::optional<RowsToEmbed> rows{}; /* unset if they could not be counted in time */
};

struct EmbeddingFigures {
	std::vector<EmbeddedColumnFigures> columns;
	std::map<std::string, uint64_t> tokens; /* by model */
};

} /* namespace vecext::model */
