/*
 * journal_fuzz.cpp: any bytes as a change, a patch, a status and a list.
 */
#include "fuzz_target.h"
#include "model/error.h"
#include "shard/journal/journal_codec.h"

using namespace vecext;
using namespace vecext::shard;
using vecext::fuzz::require;

namespace {

size_t checked_length(const std::string &list)
{
	const std::vector<std::string_view> values = values_of(list);
	std::string again;
	for (const std::string_view value : values)
		push_value(&again, value);
	require(again == list, "a list comes back from its values");
	require(list_of(array_of(list, "jsonb")) == list, "a list comes back from its array");
	return values.size();
}

void use_ids(const std::string &list)
{
	require(checked_length(list) == count_ids(list), "ids have one size");
}

void use_rows(const journal::Rows &rows)
{
	use_ids(rows.ids());
	const size_t count = checked_length(rows.versions());
	require(rows.kind() == journal::Rows::DELETED || count == count_ids(rows.ids()), "each row has a version");
	require(!rows.has_payloads() || checked_length(rows.payloads()) == count, "each row has a payload");
	for (const journal::Vectors &vectors : rows.vectors())
		require(checked_length(vectors.values()) == count * vectors.pieces(), "each row has its pieces");
}

void use_patch(const journal::Patch &patch)
{
	use_ids(patch.covered());
	use_rows(patch.rows());
	use_rows(patch.range().rows());
	uint64_t operation = patch.common().operation();
	for (const journal::Entry &entry : patch.entries()) {
		use_ids(entry.ids());
		operation++;
	}
	require(patch.has_common() ? operation == patch.position().operation() : patch.has_range(),
			"a patch has every entry, or begins a copy");
}

/* What a decoder accepts must not throw later. */
template <class Decode, class Use> void try_decoder(const std::string &bytes, const Decode &decode, const Use &use)
{
	decltype(decode(bytes)) decoded;
	try {
		decoded = decode(bytes);
	} catch (const model::Error &error) {
		require(error.kind() == model::ErrorKind::kMalformed, "a bad message is no fault of the storage");
		return;
	}
	use(decoded);
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string bytes(data, data + size);
	try_decoder(bytes, decode_change, [](const journal::Change &change) { use_rows(change.rows()); });
	try_decoder(bytes, decode_wanted, [](const journal::Wanted &wanted) { use_ids(wanted.ids()); });
	try_decoder(bytes, decode_patch, use_patch);
	try_decoder(bytes, values_of, [&](const auto &) { checked_length(bytes); });
	return 0;
}
