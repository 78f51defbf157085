/*
 * failures.h: what becomes of an exception that no request is there to report.
 *
 * A background thread runs a step that can be repeated through a Chore. Any other exception leaves
 * the thread's state unknown, so it ends the process, and the log says why.
 */
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace vecext::logging {

/* Unexpected failures are warnings. Expected ones, as during an election, are debug messages. */
enum class Failures : uint8_t { kUnexpected, kExpected };

/* For one thread at a time. */
class Chore {
public:
	explicit Chore(std::string name, Failures failures = Failures::kUnexpected);

	/* Logs what `step` throws, unless the last step failed in the same way. */
	void attempt(const std::function<void()> &step) noexcept;

private:
	std::string name_, last_failure_;
	Failures failures_;
};

/* From now on, std::terminate logs the exception and the stack of its thread before it aborts. */
void explain_termination();

} /* namespace vecext::logging */
