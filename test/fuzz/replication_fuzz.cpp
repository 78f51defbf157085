/*
 * replication_fuzz.cpp: arbitrary bytes as a replica's request and reply. A decoder refuses them, or
 * gives a value that the wire carries unchanged from then on.
 */
#include "fuzz_target.h"
#include "model/error.h"
#include "replication/codec.h"

namespace {

using namespace vecext;

template <class Decode, class Encode> void check(std::string_view input, const Decode &decode, const Encode &encode)
{
	std::string canonical;
	try {
		canonical = encode(decode(input));
	} catch (const model::Error &) {
		return;
	}
	fuzz::require(encode(decode(canonical)) == canonical, "a second trip changes nothing");
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string_view input(reinterpret_cast<const char *>(data), size);
	check(input, replication::decode_request, replication::encode_request);
	check(input, replication::decode_reply, [](const replica::Reply &reply) {
		const replica::History &history = reply.status.history;
		fuzz::require(common_position(history, history) == history.last(), "a history agrees with itself");
		return replication::encode_reply(reply);
	});
	return 0;
}
