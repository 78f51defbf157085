/*
 * precedence.cpp: see precedence.h.
 */
#include "postgres/precedence.h"

#include <string>

#include "postgres/server_processes.h"

namespace vecext::postgres {

namespace {

using Clock = std::chrono::steady_clock;

constexpr auto kLook = std::chrono::milliseconds(100);
constexpr auto kOver = std::chrono::milliseconds(500); /* nothing for so long: it has ended */

/* By the names that PostgreSQL gives its processes: those of sessions, which here come
 * over Unix sockets, say so, and one that has just begun has none yet. */
bool serves_no_session(pid_t pid)
{
	const std::string title = title_of(pid);
	return title.starts_with("postgres: ") && title.find("[local]") == std::string::npos &&
		   title.find("parallel worker") == std::string::npos;
}

} /* namespace */

Precedence::Precedence(std::shared_ptr<Pool> pool, std::vector<int> cores, std::function<pid_t()> server)
	: pool_(std::move(pool)), aside_(cores.begin() + static_cast<ptrdiff_t>(cores.size() / 2), cores.end()),
	  server_(std::move(server))
{
	if (cores.size() > 1)
		task_.start({"precedence", kLook}, [this] { look(Clock::now()); });
}

Precedence::~Precedence()
{
	task_.stop();
	let_back();
}

void Precedence::look(Clock::time_point now)
{
	pool_->free_overdue_seats();
	if (const uint64_t searches = pool_->calls(); searches != searches_ || pool_->is_busy()) {
		searches_ = searches;
		last_search_ = now;
	}
	if (const uint64_t updates = pool_->updates().calls(); updates != updates_) {
		updates_ = updates;
		last_update_ = now;
	}
	searches_go_on_ = now - last_search_ < kOver;
	for (const pid_t worker : pool_->long_workers()) {
		scheduling::keep_on(worker, searches_go_on_ ? aside_ : scheduling::usable_cores());
		last_update_ = now;
	}
	pool_->prefer_first_cores(searches_go_on_ && now - last_update_ < kOver);
	if (searches_go_on_)
		move_aside();
	else
		let_back();
}

void Precedence::move_aside()
{
	const pid_t server = server_();
	const std::set<pid_t> updating = pool_->updates().backends();
	for (const pid_t process : server > 0 ? children_of(server) : std::set<pid_t>())
		if (!moved_.contains(process) && (updating.contains(process) || serves_no_session(process))) {
			scheduling::keep_on(process, aside_);
			moved_.insert(process);
		}
	std::erase_if(moved_, [](pid_t process) { return !title_of(process).starts_with("postgres: "); });
}

/* To the cores of this thread, which follow what the machine's operator does meanwhile. */
void Precedence::let_back()
{
	for (const pid_t process : moved_)
		scheduling::keep_on(process, scheduling::usable_cores());
	moved_.clear();
}

Precedence::StepAside::StepAside(const Precedence &precedence)
{
	if (!precedence.searches_go_on_)
		return;
	before_ = scheduling::usable_cores();
	scheduling::keep_on(0, precedence.aside_);
}

Precedence::StepAside::~StepAside()
{
	if (!before_.empty())
		scheduling::keep_on(0, before_);
}

} /* namespace vecext::postgres */
