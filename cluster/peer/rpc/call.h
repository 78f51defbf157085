/*
 * call.h: what both ends of a gRPC call deal with: deadlines, failures and streams.
 */
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

#include "model/deadline.h"

namespace vecext::rpc {

using Clock = std::chrono::steady_clock;
using model::Deadline;

/* gRPC's status codes, with their numbers. */
enum class Code : uint8_t {
	kOk,
	kCancelled,
	kUnknown,
	kInvalidArgument,
	kDeadlineExceeded,
	kNotFound,
	kAlreadyExists,
	kPermissionDenied,
	kResourceExhausted,
	kFailedPrecondition,
	kAborted,
	kOutOfRange,
	kUnimplemented,
	kInternal,
	kUnavailable,
	kDataLoss,
	kUnauthenticated,
};

/* A status other than OK, from the server or the transport. what() is its message. */
class Failure : public std::runtime_error {
public:
	Failure(Code code, const std::string &text) : std::runtime_error(text), code_(code) {}

	Code code() const { return code_; }

private:
	Code code_;
};

/* The request never left this process. After any other Failure the server may have it. */
class NotSent : public Failure {
public:
	using Failure::Failure;
};

/* Messages in both directions. One thread may read while another writes. */
class Stream {
public:
	virtual ~Stream() = default;

	/* Waits for the next message. Nothing: the stream has ended, for whatever reason. */
	virtual std::optional<std::string> read() = 0;

	/* Waits while the other end takes no more. False: the stream has ended. */
	virtual bool write(std::string message) = 0;

	/* Tells the other end that all is written. At the server this also ends read(). */
	virtual void finish() = 0;

	/* Ends read() and write() at both ends. Any thread may call it. */
	virtual void cancel() = 0;
};

} /* namespace vecext::rpc */
