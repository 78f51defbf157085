/* gpu.cpp: see gpu.h. gpu/device_choice.h describes the setting's words. */
#include "config/gpu.h"

#include <sstream>

namespace vecext::config {

namespace {

bool is_switched_on(const Reader &reader, const std::string &key)
{
	std::optional<bool> value;
	reader.read(key, value);
	return value.value_or(false);
}

/* Each ends in a space. Without a filter there is one empty name, which all devices match. */
std::vector<std::string> gpu_names(const Reader &reader)
{
	std::string filter;
	reader.read("gpu.device_filter", filter);
	std::vector<std::string> names;
	std::istringstream parts(filter);
	for (std::string name; std::getline(parts >> std::ws, name, ',');)
		if (!name.empty())
			names.push_back(name.substr(0, name.find_last_not_of(" \t\r\n") + 1) + ' ');
	if (names.empty())
		names.emplace_back();
	return names;
}

std::string gpu_filter(const Reader &reader)
{
	std::vector<const char *> kinds = {"[discrete]", "[virtual]"};
	if (is_switched_on(reader, "gpu.allow_integrated"))
		kinds.push_back("[integrated]");
	if (is_switched_on(reader, "gpu.allow_emulated"))
		kinds.push_back("[software]");
	std::string filter;
	for (const std::string &name : gpu_names(reader))
		for (const char *kind : kinds)
			filter.append(filter.empty() ? "" : ", ").append(name).append(kind);
	return filter;
}

} /* namespace */

void read_gpu(const Reader &reader, Loaded &loaded)
{
	PostgresSettings &postgres = loaded.settings.postgres;
	const std::string filter = gpu_filter(reader);
	if (!is_switched_on(reader, "gpu.indexing"))
		return;
	if (!postgres.url.empty())
		loaded.warnings.push_back("gpu.indexing is ignored: set vecext.gpu to \"" + filter +
								  "\" in the server of postgres.url");
	else if (!postgres.settings.try_emplace("vecext.gpu", filter).second)
		loaded.warnings.emplace_back("gpu.indexing is ignored, because postgres.settings has vecext.gpu");
}

} /* namespace vecext::config */
