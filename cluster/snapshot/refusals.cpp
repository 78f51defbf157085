/*
 * refusals.cpp: see refusals.h.
 */
#include "snapshot/refusals.h"

#include <fmt/core.h>
#include <simdjson.h>

namespace vecext::snapshot {

model::Error damaged(std::string_view place, const std::string &problem)
{
	return model::wrong_input("The snapshot is damaged: " + printable(place) + ": " + problem);
}

model::Error kept_in_rocksdb(std::string_view place, const std::string &what)
{
	return model::wrong_input("The snapshot is from an older Qdrant: " + printable(place) + " keeps its " + what +
							  " in RocksDB. Start Qdrant 1.16 (1.16.1 or later) on the data once, which converts them, "
							  "and take a new snapshot. Or copy the collection with vecext-migrate");
}

model::Error unknown_form(std::string_view place, const std::string &form)
{
	return model::wrong_input("This version of vecextd cannot read the snapshot: " + printable(place) + " has " + form +
							  ". Copy the collection with vecext-migrate instead");
}

model::Error shard_not_found(uint32_t shard)
{
	return model::not_found(fmt::format("Shard {} not found", shard));
}

model::Error with_context(const model::Error &error, const std::string &context)
{
	const size_t prefix = std::string_view(model::Error(error.kind(), "").what()).size();
	const bool is_of_decoder =
		error.kind() == model::ErrorKind::kMalformed || error.kind() == model::ErrorKind::kValidation;
	return {is_of_decoder ? model::ErrorKind::kWrongInput : error.kind(),
			fmt::format("{} ({})", error.what() + prefix, context)};
}

std::string printable(std::string_view text)
{
	constexpr size_t most = 300;
	const std::string_view shown = text.substr(0, most);
	const bool is_utf8 = simdjson::validate_utf8(shown.data(), shown.size());
	std::string out;
	for (const unsigned char c : shown)
		if (c < 0x20 || c == 0x7f || (c >= 0x80 && !is_utf8))
			out += fmt::format("\\x{:02x}", c);
		else
			out += static_cast<char>(c);
	return text.size() > most ? out + "..." : out;
}

} /* namespace vecext::snapshot */
