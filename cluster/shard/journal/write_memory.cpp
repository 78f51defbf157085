/*
 * write_memory.cpp: see write_memory.h.
 */
#include "shard/journal/write_memory.h"

#include <algorithm>

#include "postgres/wanted_while.h"

namespace vecext::shard {

namespace {

/* Any parameter may be one JSON text. Its values are counted only if the worst case is more than `negligible`. */
uint64_t backend_bytes_for(std::string_view parameter, uint64_t negligible)
{
	constexpr uint64_t kCopies = 4, kValueBytes = 130;
	const auto precedes_value = [](char c) { return c == ',' || c == ':' || c == '['; };
	uint64_t values = parameter.size() / 2;
	if (kValueBytes * values > negligible)
		values = static_cast<uint64_t>(std::ranges::count_if(parameter, precedes_value));
	return (kCopies * parameter.size()) + (kValueBytes * values);
}

} /* namespace */

std::unique_ptr<scheduling::ByteBudget::Claim> claim_write_memory(scheduling::ByteBudget &budget, uint64_t collection,
																  const Statements &statements, model::Deadline until)
{
	const uint64_t negligible = budget.size() / 32;
	uint64_t bytes = 0;
	for (const postgres::Statement &statement : statements)
		for (size_t i = 0; i < statement.parameters.size(); i++)
			bytes += backend_bytes_for(statement.parameters.value(i), negligible);
	if (bytes <= negligible)
		return nullptr;
	const model::Deadline go_ahead = std::chrono::steady_clock::now() + std::chrono::seconds(20);
	auto claim = std::make_unique<scheduling::ByteBudget::Claim>(budget, bytes, std::to_string(collection));
	while (!claim->wait_for(std::chrono::milliseconds(100)) && !go_ahead.is_over()) {
		if (until.is_over())
			throw model::Error(model::ErrorKind::kTimeout, "the update timed out while it waited for memory");
		if (postgres::WantedWhile::has_ended())
			throw postgres::Unwanted();
	}
	return claim;
}

} /* namespace vecext::shard */
