/*
 * memory_account.cpp: see memory_account.h.
 */
#include "base/scheduling/memory_account.h"

#include <fmt/core.h>
#include <malloc.h>

#include <algorithm>
#include <utility>

#include "base/scheduling/lanes.h"
#include "model/error.h"

namespace vecext::scheduling {

namespace {

thread_local MemoryStage *current_stage = nullptr;

/* The place of the quote that ends the string which begins at `start`, or the size of a text that lacks it. */
size_t closing_quote(std::string_view json, size_t start)
{
	for (size_t at = json.find('"', start + 1); at != std::string_view::npos; at = json.find('"', at + 1))
		if ((at - json.find_last_not_of('\\', at - 1)) % 2 == 1)
			return at;
	return json.size();
}

} /* namespace */

void within_memory(RequestKind kind, const std::function<void()> &attempt)
{
	if (MemoryAccount *account = MemoryAccount::current())
		account->run(kind, attempt);
	else
		attempt();
}

void charge_input(uint64_t bytes)
{
	if (MemoryAccount *account = MemoryAccount::current())
		account->charge(bytes);
}

void charge_answer(uint64_t bytes)
{
	if (MemoryAccount::charges_answer())
		charge_input(bytes);
}

/* PostgreSQL takes about 130 bytes for each value, and filter::parse_json() about 190. */
void charge_json_tree(std::string_view json)
{
	constexpr uint64_t kValueBytes = 192, kNegligibleText = 4096;
	if (MemoryAccount *account = MemoryAccount::current(); account != nullptr && json.size() > kNegligibleText)
		account->charge_tree((kValueBytes * count_json_values(json)) + (2 * json.size()));
}

uint64_t count_json_values(std::string_view json)
{
	uint64_t values = 1;
	const char *const text = json.data();
	for (size_t at = 0, end = json.size(); at < end; at++) {
		const char c = text[at];
		if (c == '"')
			at = closing_quote(json, at);
		else if (c == ',' || c == ':' || c == '[' || c == '{')
			values++;
	}
	return values;
}

MemoryStage::MemoryStage(MemoryStage *outer)
	: outer_(outer), previous_(std::exchange(current_stage, this)),
	  account_(outer != nullptr ? outer->account_ : nullptr)
{
}

MemoryStage::~MemoryStage()
{
	current_stage = previous_;
}

MemoryStage *MemoryStage::current()
{
	return current_stage;
}

void MemoryStage::keep(uint64_t bytes)
{
	const uint64_t refund = charged() - std::min(charged(), bytes);
	for (MemoryStage *stage = this; stage != nullptr; stage = stage->outer_)
		stage->charged_ -= refund;
}

MemoryAccount::MemoryAccount(MemoryShare &share, std::string_view collection)
	: share_(share), collection_(collection), since_(Worker::arrival()), allowed_(share.free_bytes)
{
	whole_.account_ = this;
}

MemoryAccount *MemoryAccount::current()
{
	return current_stage != nullptr ? current_stage->account_ : nullptr;
}

bool MemoryAccount::charges_answer()
{
	const MemoryAccount *account = current();
	return account != nullptr && account->is_charging_ && account->kind_ == RequestKind::kRead;
}

bool MemoryAccount::has_large_answer()
{
	return charges_answer() && current()->whole_.charged() > current()->share_.free_bytes;
}

bool MemoryAccount::has_run_out()
{
	return current() != nullptr && current()->allowed_ == 0;
}

void MemoryAccount::limit_waits(uint64_t seconds)
{
	if (seconds > 0 && seconds <= INT32_MAX)
		limit_waits(since_ + std::chrono::seconds(seconds));
}

/* A claim of the whole budget is alone, and so it can grow. That bounds the number of attempts. */
void MemoryAccount::run(RequestKind kind, const std::function<void()> &attempt)
{
	constexpr uint64_t kGrowth = 4;
	kind_ = kind;
	while (!try_once(attempt)) {
		if (lacked_ > share_.most_bytes || kind == RequestKind::kOther)
			refuse();
		const uint64_t lacked = std::exchange(lacked_, 0);
		whole_.keep(0);
		tree_bytes_ = largest_tree_ = 0;
		Worker::leave_lane(false);
		reserve(std::max(lacked, std::min(kGrowth * lacked, share_.budget.size())));
	}
}

/* False if a charge has failed. A read may have taken that for the failure of one query or replica. */
bool MemoryAccount::try_once(const std::function<void()> &attempt)
{
	is_charging_ = true;
	try {
		attempt();
	} catch (...) {
		is_charging_ = false;
		if (lacked_ == 0)
			throw;
		return false;
	}
	is_charging_ = false;
	return lacked_ == 0 || kind_ != RequestKind::kRead;
}

void MemoryAccount::charge(uint64_t bytes)
{
	if (!is_charging_)
		return;
	for (MemoryStage *stage = current_stage; stage != nullptr; stage = stage->outer_)
		stage->charged_ += bytes;
	if (const uint64_t total = whole_.charged() + tree_bytes_; total > allowed_)
		grow(total);
}

/* Each shard of an update, or stage of a query, may have one tree at a time. */
void MemoryAccount::charge_tree(uint64_t bytes)
{
	constexpr uint64_t kTreesAtOnce = 8;
	{
		const std::lock_guard lock(mutex_);
		largest_tree_ = std::max(largest_tree_, bytes);
		tree_bytes_ = std::min(tree_bytes_ + bytes, kTreesAtOnce * largest_tree_);
	}
	charge(0);
}

/* After one failure, every charge fails, so that the helpers stop too. */
void MemoryAccount::grow(uint64_t wanted)
{
	const std::lock_guard lock(mutex_);
	if (lacked_ == 0) {
		const uint64_t ahead = std::min(wanted + (wanted / 8), share_.most_bytes);
		if (wanted <= allowed_ || (wanted <= ahead && try_claim(ahead)))
			return;
		lacked_ = wanted;
		allowed_ = 0;
	}
	throw model::Error(model::ErrorKind::kMalformed, "The request lacks memory"); /* no other replica is asked then */
}

bool MemoryAccount::try_claim(uint64_t bytes)
{
	if (!claim_) {
		claim_ = std::make_unique<ByteBudget::Claim>(share_.budget, bytes, holder());
		if (!claim_->is_granted())
			claim_.reset();
	}
	if (!claim_ || !claim_->try_resize(bytes))
		return false;
	allowed_ = bytes;
	return true;
}

void MemoryAccount::reserve(uint64_t bytes)
{
	if (bytes <= allowed_)
		return;
	claim_.reset();
	if (!try_claim(bytes))
		await_claim(bytes);
}

/* The claim comes after the lane. It must not be granted while the request still waits for that. */
void MemoryAccount::await_claim(uint64_t bytes)
{
	constexpr size_t kLines = 1000;
	constexpr std::chrono::milliseconds kLookAtClient{100};
	const model::Deadline deadline(std::min(until_, Time::clock::now() + ByteBudget::kPatience),
								   Worker::watch_client());
	/* The name has not been checked yet, so it must not appear in an error. */
	const size_t line = std::hash<std::string>()(holder()) % kLines;
	Worker::enter_lane("large requests in line " + std::to_string(line), deadline.time);
	auto claim = std::make_unique<ByteBudget::Claim>(share_.budget, bytes, holder());
	for (bool is_granted = false; !is_granted;) {
		is_granted = claim->wait_for(kLookAtClient);
		if (Time::clock::now() >= until_)
			throw model::Error(model::ErrorKind::kTimeout, "the request timed out while it waited for memory");
		if (deadline.is_over())
			throw model::Error(model::ErrorKind::kUnavailable, RequestMemory::kRefusal);
	}
	Worker::leave_lane(true);
	malloc_trim(0); /* what the requests before it have freed may lie in other threads' arenas */
	claim_ = std::move(claim);
	allowed_ = bytes;
}

/* Reads have a name of their own, so that they get the budget's reserve while their collection is being loaded. */
std::string MemoryAccount::holder() const
{
	return std::string(collection_) + (kind_ == RequestKind::kRead ? "/reads" : "");
}

void MemoryAccount::refuse() const
{
	if (lacked_ <= share_.most_bytes)
		throw model::Error(model::ErrorKind::kUnavailable, RequestMemory::kRefusal);
	throw model::Error(model::ErrorKind::kMalformed,
					   fmt::format("The request needs more than the {} MB of memory that one request may use. Help: "
								   "{}, or give the server more memory.",
								   share_.most_bytes >> 20,
								   kind_ == RequestKind::kRead
									   ? "Ask for fewer points, vectors or payload fields at a time"
									   : "Send fewer points or smaller payloads"))
		.with_sqlstate("54000");
}

std::shared_ptr<ByteBudget::Claim> MemoryAccount::close(uint64_t answer_bytes)
{
	const uint64_t kept = std::min({answer_bytes, whole_.charged(), allowed_.load()});
	if (!claim_ || kept <= share_.free_bytes)
		return nullptr;
	claim_->try_resize(kept);
	return std::move(claim_);
}

} /* namespace vecext::scheduling */
