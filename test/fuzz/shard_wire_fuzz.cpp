/*
 * shard_wire_fuzz.cpp: arbitrary bytes as a call to a shard, and as a reply. A decoder refuses
 * them, or gives a value that the wire carries unchanged from then on.
 */
#include "fuzz_target.h"
#include "model/error.h"
#include "shard/wire/inspection_wire.h"
#include "shard/wire/shard_wire.h"

namespace {

using namespace vecext;
using namespace vecext::shard;

/* `recode` decodes and encodes again. */
template <class Recode> void check(std::string_view input, const Recode &recode)
{
	std::string canonical;
	try {
		canonical = recode(input);
	} catch (const NotLeader &) {
		return;
	} catch (const Rerouted &) {
		return;
	} catch (const model::Error &error) {
		fuzz::require(error.kind() == model::ErrorKind::kInternal, "a peer's mistake is not the client's");
		return;
	}
	fuzz::require(recode(canonical) == canonical, "a second trip changes nothing");
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string_view input(reinterpret_cast<const char *>(data), size);
	check(input, [](std::string_view bytes) {
		const ReadCall call = decode_read_call(bytes);
		return encode_read_call(call.target, call.request);
	});
	check(input, [](std::string_view bytes) {
		const UpdateCall call = decode_update_call(bytes);
		return encode_update_call(call.target, call.id, call.operation, call.grace);
	});
	check(input, [](std::string_view bytes) {
		const Reply<UpdateOutcome> reply = decode_update_reply(bytes);
		return encode_update_reply(reply.result, reply.points);
	});
	static const ReadRequest requests[] = {ScrollPage(), VectorSearch(), FactsRead(), FacetCount(), StatusRead()};
	for (const ReadRequest &request : requests)
		check(input, [&](std::string_view bytes) {
			const Reply<ReadAnswer> reply = decode_read_reply(bytes, request);
			return encode_read_reply(reply.result, reply.points);
		});
	check(input, [](std::string_view bytes) { return encode_inspection_call(decode_inspection_call(bytes)); });
	static const InspectionCall inspection{1, "c", 1, {0}, model::IndexesRequest()};
	check(input,
		  [](std::string_view bytes) { return encode_inspection_reply(decode_inspection_reply(bytes, inspection)); });
	return 0;
}
