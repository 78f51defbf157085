/*
 * open_commits.cpp: see open_commits.h.
 */
#include "collection/rows/open_commits.h"

#include "base/scheduling/adds_rows.h"
#include "postgres/pool.h"
#include "postgres/retry_on_lock.h"

namespace vecext::collection {

/* Hands work from the requests' threads to the thread of one transaction. */
class OpenCommits::Session {
public:
	/* Returns when the transaction has ended. */
	void serve(postgres::Pool &pool, bool is_serial, model::Deadline begin_until)
	{
		std::exception_ptr failure;
		try {
			const scheduling::AddsRows adds_rows(true);
			pool.updates().run(begin_until, [&](postgres::Connection &connection) {
				RowTransaction transaction(pool, connection, is_serial);
				failure = work_until_end(transaction);
			});
		} catch (const std::exception &) {
			failure = std::current_exception();
		}
		const std::lock_guard lock(mutex_);
		failure_ = failure;
		changed_.notify_all();
	}

	void run(const Work &work)
	{
		std::unique_lock lock(mutex_);
		changed_.wait(lock, [this] { return !work_ || failure_; });
		work_ = &work;
		const uint64_t done_before = done_;
		changed_.notify_all();
		changed_.wait(lock, [&] { return done_ > done_before || failure_; });
		if (done_ == done_before)
			std::rethrow_exception(failure_);
	}

	void end()
	{
		const std::lock_guard lock(mutex_);
		is_ending_ = true;
		changed_.notify_all();
	}

	const uint64_t number = model::random_commit_number();

private:
	/* False if the transaction should end. Between its requests, a COMMIT checks its reads through other connections.
	 * Those queue behind DDL that waits for this transaction, and PostgreSQL cannot see that deadlock. vecextd's own
	 * changes give way before the first look. */
	bool await_work(std::unique_lock<std::mutex> &lock, RowTransaction &transaction)
	{
		constexpr std::chrono::seconds kBetweenLooks{2}, kLongestPause{30};
		const auto until = std::chrono::steady_clock::now() + kLongestPause;
		while (!changed_.wait_for(lock, kBetweenLooks, [this] { return work_ || is_ending_; })) {
			lock.unlock();
			const bool gives_up = std::chrono::steady_clock::now() >= until || transaction.holds_up_table();
			lock.lock();
			if (gives_up)
				return false;
		}
		return !is_ending_;
	}

	/* Returns why it has ended. If it threw, the pool could begin again without the earlier work. */
	std::exception_ptr work_until_end(RowTransaction &transaction)
	{
		std::unique_lock lock(mutex_);
		while (await_work(lock, transaction)) {
			const Work &work = *work_;
			lock.unlock();
			try {
				work(transaction);
			} catch (const postgres::SqlError &error) {
				if (error.sqlstate() != model::kConcurrentChange)
					return std::current_exception();
				/* A failure to serialize is the client's to repeat, and no fault of the server. */
				return std::make_exception_ptr(
					model::bad_request(model::bare_text(error)).with_sqlstate(error.sqlstate()));
			} catch (const std::exception &) {
				return std::current_exception();
			}
			lock.lock();
			work_ = nullptr;
			done_++;
			changed_.notify_all();
		}
		return std::make_exception_ptr(model::reservation_expired());
	}

	std::mutex mutex_;
	std::condition_variable changed_;
	const Work *work_ = nullptr; /* its caller waits */
	uint64_t done_ = 0;
	bool is_ending_ = false;
	std::exception_ptr failure_; /* set once the thread has ended */
};

OpenCommits::OpenCommits(postgres::Pool &pool) : pool_(pool), places_(std::max<size_t>(pool.size() / 2, 1)) {}

OpenCommits::~OpenCommits()
{
	const std::lock_guard lock(mutex_);
	for (const auto &entry : sessions_)
		entry.second->end();
}

RowTransaction::Sequels OpenCommits::run_alone(const model::UpdateParams &params, const Work &work)
{
	RowTransaction::Sequels sequels;
	const auto attempt = [&](postgres::Connection &connection) {
		RowTransaction transaction(pool_, connection, false);
		work(transaction);
		sequels = transaction.commit();
	};
	if (!postgres::retry_on_lock(params.begin_until(), [&] { pool_.updates().run(params.begin_until(), attempt); }))
		throw model::update_timed_out(params);
	return sequels;
}

uint64_t OpenCommits::begin_or_resume(uint64_t commit, bool is_serial, const model::UpdateParams &params,
									  const Work &work)
{
	std::shared_ptr<Session> session = find(commit);
	const auto attempt = [&] {
		session = open(commit, is_serial, params);
		session->run(work);
	};
	if (session)
		resume(commit, session->number, params, work);
	else if (!postgres::retry_on_lock(params.begin_until(), attempt))
		throw model::update_timed_out(params);
	return session->number;
}

void OpenCommits::resume(uint64_t commit, uint64_t transaction, const model::UpdateParams &params, const Work &work)
{
	const std::shared_ptr<Session> session = find(commit);
	if (!session || (transaction != 0 && transaction != session->number))
		throw model::reservation_expired();
	try {
		session->run([&](RowTransaction &own) {
			own.await_locks_until(params.begin_until());
			work(own);
		});
	} catch (const postgres::SqlError &error) {
		if (error.sqlstate() == postgres::kDeadlockDetected)
			throw model::bad_request("The COMMIT and another transaction waited for each other")
				.with_sqlstate(model::kConcurrentChange);
		if (error.sqlstate() == postgres::kLockNotAvailable)
			throw model::update_timed_out(params);
		throw;
	}
}

void OpenCommits::end(uint64_t commit)
{
	if (const std::shared_ptr<Session> session = find(commit))
		session->end();
}

std::shared_ptr<OpenCommits::Session> OpenCommits::find(uint64_t commit)
{
	const std::lock_guard lock(mutex_);
	const auto found = sessions_.find(commit);
	return found == sessions_.end() ? nullptr : found->second;
}

std::shared_ptr<OpenCommits::Session> OpenCommits::open(uint64_t commit, bool is_serial,
														const model::UpdateParams &params)
{
	const scheduling::Permit place = places_.take(params.begin_until());
	if (!place)
		throw model::update_timed_out(params);
	auto session = std::make_shared<Session>();
	const std::lock_guard lock(mutex_);
	threads_.post([this, session, place, is_serial, until = params.begin_until()] {
		session->serve(pool_, is_serial, until);
		const std::lock_guard erasing(mutex_);
		std::erase_if(sessions_, [&](const auto &entry) { return entry.second == session; });
	});
	return sessions_[commit] = session;
}

} /* namespace vecext::collection */
