/*
 * method.cpp: bytes to messages.
 */
#include "api/grpc/method.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <exception>
#include <utility>

#include "model/error.h"
#include "model/names.h"
#include "tracing/span.h"

namespace vecext::api::grpc {

namespace {

/* Deepest nesting of messages; a level of a payload takes three. */
constexpr int kMaxDepth = 3 * 256;

/* Two bytes can become a message of hundreds. So the parser gets small pieces, and is charged between them.
 * No exception may pass through it, so a failed charge ends the input. */
class ChargedInput final : public google::protobuf::io::ZeroCopyInputStream {
public:
	ChargedInput(std::string_view bytes, const google::protobuf::Arena *arena)
		: pieces_(bytes.data(), static_cast<int>(bytes.size()), kPieceBytes), arena_(arena)
	{
	}

	bool Next(const void **data, int *size) override
	{
		try {
			const uint64_t taken = arena_ ? arena_->SpaceAllocated() : 0;
			scheduling::charge_input(taken - std::exchange(charged_, taken));
		} catch (const model::Error &) {
			failure = std::current_exception();
		}
		return !failure && pieces_.Next(data, size);
	}
	void BackUp(int count) override { pieces_.BackUp(count); }
	bool Skip(int count) override { return pieces_.Skip(count); }
	int64_t ByteCount() const override { return pieces_.ByteCount(); }

	std::exception_ptr failure;

private:
	static constexpr int kPieceBytes = 64 << 10;

	google::protobuf::io::ArrayInputStream pieces_;
	const google::protobuf::Arena *const arena_;
	uint64_t charged_ = 0;
};

} /* namespace */

void parse(google::protobuf::Message &message, std::string_view bytes)
{
	const tracing::Span span("decode");
	ChargedInput input(bytes, message.GetArena());
	google::protobuf::io::CodedInputStream coded(&input);
	coded.SetRecursionLimit(kMaxDepth);
	/* No field is required. The full check would refuse a map entry that leaves out its empty value,
	 * as Rust's clients do, in messages that are read by reflection. */
	const bool is_valid = message.ParsePartialFromCodedStream(&coded) && coded.ConsumedEntireMessage();
	if (input.failure)
		std::rethrow_exception(input.failure);
	if (!is_valid)
		throw model::Error(model::ErrorKind::kMalformed,
						   "Format error in body: not a valid message of type " + message.GetTypeName());
}

void check_collection_name(std::string_view name)
{
	if (const auto problem = model::asked_name_problem(name))
		throw model::Error(model::ErrorKind::kValidation,
						   "Validation error in body: [collection_name: " + *problem + "]");
}

} /* namespace vecext::api::grpc */
