/*
 * memory_account.h: the memory of one request, in this process and in PostgreSQL's backends.
 *
 * Code that is about to produce bytes for a request charges them to its thread's account. Beyond a free amount,
 * the account needs a claim on a share that all requests use.
 *
 *  1. A charge never waits, because its thread may hold a connection or a lock that the other claims' holders need.
 *  2. If the claim cannot grow at once, the charge throws. within_memory() then gives everything back, waits for a
 *     larger claim, and begins the request again.
 *  3. So an update is charged only while it is decoded, for all that it will need.
 *
 * The functions do nothing on a thread without an account. run_parallel() lends the account to its helpers.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "base/scheduling/request_memory.h"

namespace vecext::scheduling {

/* Only a read is charged for what it finds. A request of the last kind is never begun again. */
enum class RequestKind : uint8_t { kRead, kUpdate, kOther };

/* Charges count only within `attempt`. Throws kMalformed for a request that would not fit even alone, and the errors
 * of MemoryAccount::reserve(). */
void within_memory(RequestKind kind, const std::function<void()> &attempt);

/* These throw model::Error, which callers pass on. */
void charge_input(uint64_t bytes);
void charge_answer(uint64_t bytes);
void charge_json_tree(std::string_view json); /* which we or PostgreSQL parse, and free before the next ones */

/* Of a point or row that was found, beside its payload and vectors. */
inline constexpr uint64_t kFoundRowBytes = 448;
/* What was found exists twice: in PostgreSQL's result and the model, and later in the model and the answer. */
inline constexpr uint64_t kFoundCopies = 2;

/* The values and keys of a JSON text, or a few more. */
uint64_t count_json_values(std::string_view json);

class MemoryAccount;

/* A part of a request that frees most of its memory when it ends. It takes this thread's charges while it lives. */
class MemoryStage {
public:
	explicit MemoryStage(MemoryStage *outer = current());
	MemoryStage(const MemoryStage &) = delete;
	MemoryStage &operator=(const MemoryStage &) = delete;
	~MemoryStage();

	static MemoryStage *current();

	uint64_t charged() const { return charged_; }
	void keep(uint64_t bytes); /* refunds the rest; its helpers have ended */

private:
	friend class MemoryAccount;

	MemoryStage *const outer_, *const previous_;
	MemoryAccount *account_;
	std::atomic<uint64_t> charged_ = 0; /* with the inner stages */
};

/* A server keeps one on the stack around each handler. */
class MemoryAccount {
public:
	using Time = std::chrono::steady_clock::time_point;

	/* `collection` is "" if it is unknown. It outlives the account. */
	MemoryAccount(MemoryShare &share, std::string_view collection);

	static MemoryAccount *current();
	static bool charges_answer();   /* whether the thread works for a read */
	static bool has_large_answer(); /* and that read has taken more than the free amount */
	static bool has_run_out();      /* whether a charge of this attempt has failed */

	/* No wait lasts beyond the request's own timeout. */
	void limit_waits(Time until) { until_ = std::min(until_, until); }
	void limit_waits(uint64_t seconds);

	/* Waits until the account may be charged so much. The thread holds nothing that others need. Throws kTimeout,
	 * or kUnavailable after ByteBudget::kPatience or if the client goes. */
	void reserve(uint64_t bytes);

	/* Reserves what a body of so many plain bytes usually needs. */
	void reserve_for_body(uint64_t plain_bytes) { reserve(RequestMemory::kBodyCopies * plain_bytes); }

	/* Returns the claim for an answer that holds at most so many bytes until it is sent. Null for a small one. */
	std::shared_ptr<ByteBudget::Claim> close(uint64_t answer_bytes);

private:
	friend void within_memory(RequestKind kind, const std::function<void()> &attempt);
	friend void charge_input(uint64_t bytes);
	friend void charge_json_tree(std::string_view json);

	void run(RequestKind kind, const std::function<void()> &attempt);
	bool try_once(const std::function<void()> &attempt);
	void charge(uint64_t bytes);
	void charge_tree(uint64_t bytes);
	void grow(uint64_t wanted);
	bool try_claim(uint64_t bytes);
	void await_claim(uint64_t bytes);
	std::string holder() const;
	[[noreturn]] void refuse() const;

	MemoryShare &share_;
	const std::string_view collection_;
	const Time since_; /* its arrival */
	Time until_ = Time::max();
	RequestKind kind_ = RequestKind::kOther;
	bool is_charging_ = false;
	MemoryStage whole_{nullptr};
	std::atomic<uint64_t> allowed_, tree_bytes_ = 0;

	std::mutex mutex_; /* among the helpers of an attempt */
	std::unique_ptr<ByteBudget::Claim> claim_;
	uint64_t lacked_ = 0; /* the total at which this attempt was stopped */
	uint64_t largest_tree_ = 0;
};

} /* namespace vecext::scheduling */
