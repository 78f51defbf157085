/*
 * carry_over.h: what pg_upgrade leaves to its caller. It is read from the old server and given to the new one.
 * Errors are std::exception.
 */
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "postgres/data_directory.h"

namespace vecext::postgres {

class CarryOver {
public:
	explicit CarryOver(const std::string &old_conninfo);

	/* The new files need the same. */
	const DataFormat &format() const { return format_; }

	/* Before pg_upgrade. A setting that the new version refuses is left out with a warning. */
	void write_configuration(const DataDirectory &target, const Installation &installation) const;

	/* After pg_upgrade. Rebuilds the indexes whose collation has changed, and the statistics of all tables. */
	void complete(const std::string &new_conninfo) const;

private:
	struct Setting {
		std::string file, name, value;
	};

	std::string old_data_;
	DataFormat format_;
	std::vector<Setting> settings_; /* in the order in which the server reads them */
	std::map<std::string, std::map<std::string, std::string>> collation_versions_; /* by database and index */
	std::optional<bool> is_on_known_timeline_;                                     /* unset unless it is a peer */
};

} /* namespace vecext::postgres */
