/*
 * batch.cpp: fills gRPC's operations and converts its slices and times.
 */
#include "peer/rpc/batch.h"

#include <grpc/byte_buffer.h>
#include <grpc/byte_buffer_reader.h>

#include <algorithm>

namespace vecext::rpc {

namespace {

/* A deadline that is further away counts as none. */
constexpr std::chrono::seconds kFar = std::chrono::hours(24 * 365);

/* A status travels as metadata, which has 8 KiB in all, and escaping may triple it. */
constexpr size_t kMaxStatusBytes = 2000;

grpc_slice slice_owning(std::string bytes)
{
	auto *owner = new std::string(std::move(bytes));
	const auto release = [](void *text) { delete static_cast<std::string *>(text); };
	return grpc_slice_new_with_user_data(owner->data(), owner->size(), release, owner);
}

} /* namespace */

std::string_view view_of(const grpc_slice &slice)
{
	return {reinterpret_cast<const char *>(GRPC_SLICE_START_PTR(slice)), GRPC_SLICE_LENGTH(slice)};
}

gpr_timespec to_timespec(Clock::time_point time)
{
	const auto now = Clock::now();
	if (time <= now)
		return gpr_inf_past(GPR_CLOCK_MONOTONIC);
	if (time > now + kFar)
		return gpr_inf_future(GPR_CLOCK_MONOTONIC);
	const std::chrono::nanoseconds left = time - now;
	return gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC), gpr_time_from_nanos(left.count(), GPR_TIMESPAN));
}

Clock::time_point from_timespec(gpr_timespec time)
{
	const gpr_timespec left = gpr_convert_clock_type(time, GPR_TIMESPAN);
	if (left.tv_sec > kFar.count())
		return Clock::time_point::max();
	if (left.tv_sec < 0)
		return Clock::now();
	return Clock::now() + std::chrono::seconds(left.tv_sec) + std::chrono::nanoseconds(left.tv_nsec);
}

grpc_arg argument(const char *name, int64_t value)
{
	grpc_arg made{GRPC_ARG_INTEGER, const_cast<char *>(name), {}};
	made.value.integer = static_cast<int>(std::min<int64_t>(value, INT32_MAX));
	return made;
}

grpc_arg text_argument(const char *name, const char *value)
{
	return {GRPC_ARG_STRING, const_cast<char *>(name), {const_cast<char *>(value)}};
}

std::vector<grpc_arg> connection_arguments(std::chrono::milliseconds silence_timeout)
{
	std::vector<grpc_arg> all{argument(GRPC_ARG_MAX_RECEIVE_MESSAGE_LENGTH, -1), argument(GRPC_ARG_ENABLE_CHANNELZ, 0)};
	if (silence_timeout.count() == 0) {
		all.push_back(argument(GRPC_ARG_HTTP2_BDP_PROBE, 0)); /* its probes are pings too */
		return all;
	}
	all.push_back(argument(GRPC_ARG_KEEPALIVE_TIME_MS, silence_timeout.count() / 2));
	all.push_back(argument(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, silence_timeout.count()));
	all.push_back(argument(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1));
	all.push_back(argument(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0));
	all.push_back(argument(GRPC_ARG_HTTP2_MAX_PING_STRIKES, 0));
	return all;
}

CallEnd::~CallEnd()
{
	if (call)
		grpc_call_unref(call);
}

std::optional<std::string> CallEnd::read() const
{
	Batch batch(*this);
	return batch.receive_message().start().wait() ? batch.message() : std::nullopt;
}

bool CallEnd::write(std::string message) const
{
	return Batch(*this).send_message(std::move(message)).start().wait();
}

Batch::~Batch()
{
	if (!is_done()) {
		end_.cancel();
		wait();
	}
	grpc_slice_unref(header_.value);
	grpc_slice_unref(text_);
	grpc_byte_buffer_destroy(sent_);
	grpc_byte_buffer_destroy(received_);
	grpc_metadata_array_destroy(&leading_);
	grpc_metadata_array_destroy(&trailing_);
}

Batch &Batch::send_header(std::string_view header)
{
	auto &data = add(GRPC_OP_SEND_INITIAL_METADATA).data.send_initial_metadata;
	if (!header.empty()) {
		header_.key = grpc_slice_from_static_string(kHeaderKey);
		header_.value = grpc_slice_from_copied_buffer(header.data(), header.size());
		data.metadata = &header_;
		data.count = 1;
	}
	return *this;
}

Batch &Batch::send_message(std::string message)
{
	grpc_slice slice = slice_owning(std::move(message));
	sent_ = grpc_raw_byte_buffer_create(&slice, 1);
	grpc_slice_unref(slice);
	add(GRPC_OP_SEND_MESSAGE).data.send_message.send_message = sent_;
	return *this;
}

Batch &Batch::receive_message()
{
	add(GRPC_OP_RECV_MESSAGE).data.recv_message.recv_message = &received_;
	return *this;
}

Batch &Batch::send_close()
{
	add(GRPC_OP_SEND_CLOSE_FROM_CLIENT);
	return *this;
}

Batch &Batch::receive_status()
{
	add(GRPC_OP_RECV_INITIAL_METADATA).data.recv_initial_metadata.recv_initial_metadata = &leading_;
	add(GRPC_OP_RECV_STATUS_ON_CLIENT).data.recv_status_on_client = {&trailing_, &code_, &text_, nullptr};
	return *this;
}

Batch &Batch::send_status(Code code, std::string_view text)
{
	text_ = grpc_slice_from_copied_buffer(text.data(), std::min(text.size(), kMaxStatusBytes));
	auto &data = add(GRPC_OP_SEND_STATUS_FROM_SERVER).data.send_status_from_server;
	data.status = static_cast<grpc_status_code>(code);
	data.status_details = text.empty() ? nullptr : &text_;
	return *this;
}

Batch &Batch::receive_close()
{
	add(GRPC_OP_RECV_CLOSE_ON_SERVER).data.recv_close_on_server.cancelled = &cancelled_;
	return *this;
}

grpc_op &Batch::add(grpc_op_type type)
{
	grpc_op &operation = operations_.at(count_++);
	operation.op = type;
	return operation;
}

/* A batch that the library refuses, such as a second close, counts as failed. */
Batch &Batch::start()
{
	running_ = grpc_call_start_batch(end_.call, operations_.data(), count_, this, nullptr) == GRPC_CALL_OK;
	return *this;
}

bool Batch::wait_until(Clock::time_point time)
{
	if (running_) {
		const grpc_event event = grpc_completion_queue_pluck(end_.queue.get(), this, to_timespec(time), nullptr);
		running_ = event.type != GRPC_OP_COMPLETE;
		succeeded_ = !running_ && event.success;
	}
	return !running_;
}

std::optional<std::string> Batch::message() const
{
	grpc_byte_buffer_reader reader;
	if (!received_ || !grpc_byte_buffer_reader_init(&reader, received_))
		return std::nullopt;
	std::string bytes;
	bytes.reserve(grpc_byte_buffer_length(received_));
	for (grpc_slice *slice = nullptr; grpc_byte_buffer_reader_peek(&reader, &slice);)
		bytes += view_of(*slice);
	grpc_byte_buffer_reader_destroy(&reader);
	return bytes;
}

Code Batch::code() const
{
	return code_ >= GRPC_STATUS_OK && code_ <= GRPC_STATUS_UNAUTHENTICATED ? static_cast<Code>(code_) : Code::kUnknown;
}

} /* namespace vecext::rpc */
