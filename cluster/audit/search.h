/*
 * search.h: finds the newest entries of this node's audit log that match a query.
 *
 * Files are read from their ends, so recent entries cost little however large the log is.
 * Lines that are no entries are skipped.
 */
#pragma once

#include <map>
#include <string>
#include <vector>

#include "config/settings.h"
#include "model/deadline.h"

namespace vecext::audit {

inline constexpr std::string_view kFilterFields[] = {"method",     "http_method", "api",    "auth_type",
													 "subject",    "sql_role",    "remote", "collection",
													 "tracing_id", "result",      "error"};

struct Query {
	int64_t from = INT64_MIN, to = INT64_MAX;   /* microseconds since 1970; `to` is excluded */
	std::map<std::string, std::string> filters; /* fields and the texts that they must have */
	uint64_t limit = 100;
};

struct Entry {
	int64_t time = 0;
	std::string json;
};

/* The newest first. Throws kBadRequest unless the log is enabled, and kTimeout. */
std::vector<Entry> find_entries(const config::AuditSettings &settings, Query query, model::Deadline deadline);

/* Sorts them in that order, too. */
void keep_newest(uint64_t limit, std::vector<Entry> *entries);

} /* namespace vecext::audit */
