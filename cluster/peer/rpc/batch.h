/*
 * batch.h: owners for the objects of gRPC's C API. Only for client.cpp and server.cpp.
 *
 * Each call has a completion queue of its own, from which a thread waits for one batch of
 * operations. So an event wakes the thread that needs it, and no other. The C++ API offers
 * that only to blocking calls, which can neither be awaited later nor watch a flag.
 */
#pragma once

#include <grpc/grpc.h>

#include <array>
#include <memory>
#include <string_view>
#include <vector>

#include "peer/rpc/call.h"

namespace vecext::rpc {

/* How often each end looks whether a caller has gone. */
inline constexpr auto kGlance = std::chrono::milliseconds(20);

inline constexpr char kHeaderKey[] = "vecext-bin";

/* Protobuf parses no more. */
inline constexpr size_t kMaxMessageBytes = INT32_MAX;

std::string_view view_of(const grpc_slice &slice);
gpr_timespec to_timespec(Clock::time_point time);
Clock::time_point from_timespec(gpr_timespec time);

/* Names and values must have static storage. */
grpc_arg argument(const char *name, int64_t value);
grpc_arg text_argument(const char *name, const char *value);

/* What clients and servers have in common. */
std::vector<grpc_arg> connection_arguments(std::chrono::milliseconds silence_timeout);

struct Release {
	void operator()(grpc_completion_queue *queue) const { grpc_completion_queue_destroy(queue); }
	void operator()(grpc_channel *channel) const { grpc_channel_destroy(channel); }
	void operator()(grpc_server *server) const { grpc_server_destroy(server); }
};
template <class Object> using Owned = std::unique_ptr<Object, Release>;

/* One end of a call. It must outlive its batches. */
struct CallEnd {
	~CallEnd();

	void cancel() const { grpc_call_cancel(call, nullptr); }

	/* As Stream's. */
	std::optional<std::string> read() const;
	bool write(std::string message) const;

	const Owned<grpc_completion_queue> queue{grpc_completion_queue_create_for_pluck(nullptr)};
	grpc_call *call = nullptr;
};

/* Operations that start and complete together, with the memory that they use. For one thread
 * at a time. Destroying an unfinished batch cancels the call. */
class Batch {
public:
	explicit Batch(const CallEnd &end) : end_(end) {}
	~Batch();

	Batch(const Batch &) = delete;
	Batch &operator=(const Batch &) = delete;

	Batch &send_header(std::string_view header = {});
	Batch &send_message(std::string message);
	Batch &receive_message();
	Batch &send_close();                                  /* client */
	Batch &receive_status();                              /* client */
	Batch &send_status(Code code, std::string_view text); /* server */
	Batch &receive_close();                               /* server */

	Batch &start();

	/* Whether it has completed by then. */
	bool wait_until(Clock::time_point time);
	bool is_done() { return wait_until({}); }

	/* Whether it succeeded. */
	bool wait() { return wait_until(Clock::time_point::max()) && succeeded_; }

	/* What a completed batch has received. */
	std::optional<std::string> message() const;
	Code code() const;
	std::string text() const { return std::string(view_of(text_)); }

private:
	grpc_op &add(grpc_op_type type);

	const CallEnd &end_;
	std::array<grpc_op, 6> operations_{};
	size_t count_ = 0;
	bool running_ = false, succeeded_ = false;

	grpc_metadata header_{};
	grpc_metadata_array leading_{}, trailing_{};
	grpc_byte_buffer *sent_ = nullptr, *received_ = nullptr;
	grpc_status_code code_ = GRPC_STATUS_UNKNOWN;
	grpc_slice text_{};
	int cancelled_ = 0;
};

} /* namespace vecext::rpc */
