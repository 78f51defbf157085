/*
 * server.cpp: threads that take calls, and one that watches for callers who have gone.
 *
 * Every free thread asks the library for one call and then waits for any. One thread always
 * stays free. The watcher looks at all open calls every kGlance, so that the end of a call
 * wakes nobody. It also lets a call that is slow in a lane give up its place in the pool.
 */
#include "peer/rpc/server.h"

#include <grpc/support/alloc.h>

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <set>

#include "base/scheduling/lanes.h"
#include "base/scheduling/thread_pool.h"
#include "peer/rpc/batch.h"
#include "peer/rpc/credentials.h"
#include "peer/rpc/library.h"

namespace vecext::rpc {

namespace {

constexpr size_t kMostSlowCalls = 512; /* in each pool */

/* The library says "ipv4:10.0.0.7:41234" or "ipv6:%5B::1%5D:41234". */
std::string ip_of(grpc_call *call)
{
	const std::unique_ptr<char, decltype(&gpr_free)> peer(grpc_call_get_peer(call), gpr_free);
	std::string_view ip = peer.get();
	ip.remove_prefix(ip.find(':') + 1);
	ip = ip.substr(0, ip.rfind(':'));
	const size_t bracket = ip.starts_with("%5B") ? 3 : ip.starts_with('[') ? 1 : 0;
	return std::string(ip.substr(bracket, ip.size() - 2 * bracket));
}

class Incoming final : public Stream {
public:
	~Incoming() override
	{
		grpc_call_details_destroy(&details_);
		grpc_metadata_array_destroy(&metadata_);
	}

	/* `arrivals` gives this object back, with a call or at the server's end. */
	void post(grpc_server *server, grpc_completion_queue *arrivals)
	{
		grpc_server_request_call(server, &end_.call, &details_, &metadata_, end_.queue.get(), arrivals, this);
	}

	void route(const Admit &admit)
	{
		closed_.receive_close().start();
		route_ =
			admit({view_of(details_.method), header(), ip_of(end_.call), {from_timespec(details_.deadline), &gone_}});
	}

	size_t pool() const { return route_.pool; }
	bool is_stream() const { return std::holds_alternative<Converse>(route_.work); }

	/* Does not wait, since a stranger need not read it. */
	void refuse(Code code, std::string_view text) { refusal_.send_header().send_status(code, text).start(); }

	void run()
	{
		if (const auto *work = std::get_if<Answer>(&route_.work))
			answer(*work);
		else
			converse(std::get<Converse>(route_.work));
	}

	/* Only for the watcher. */
	void glance()
	{
		if (closed_.is_done() && refusal_.is_done())
			gone_ = true;
	}
	bool is_gone() const { return gone_; }

	std::optional<std::string> read() override { return end_.read(); }
	bool write(std::string message) override { return end_.write(std::move(message)); }
	void finish() override { end_stream(Code::kOk, {}); }
	void cancel() override { end_.cancel(); }

private:
	std::string_view header() const
	{
		for (size_t i = 0; i < metadata_.count; i++)
			if (view_of(metadata_.metadata[i].key) == kHeaderKey)
				return view_of(metadata_.metadata[i].value);
		return {};
	}

	void answer(const Answer &work)
	{
		Batch reply(end_);
		try {
			const std::optional<std::string> request = read();
			if (!request || gone_)
				throw std::runtime_error("the call ended before its request was read");
			const scheduling::Worker::Request scope([this] { return &gone_; });
			std::string bytes = work(*request);
			if (bytes.size() > kMaxMessageBytes)
				throw std::runtime_error("the answer is larger than 2 GiB");
			reply.send_message(std::move(bytes)).send_status(Code::kOk, {});
		} catch (const std::exception &error) {
			reply.send_status(Code::kInternal, error.what());
		}
		reply.send_header().start().wait();
	}

	void converse(const Converse &work)
	{
		try {
			if (Batch(end_).send_header().start().wait())
				work(*this);
			finish();
		} catch (const std::exception &error) {
			end_stream(Code::kInternal, error.what());
		}
	}

	void end_stream(Code code, std::string_view text)
	{
		if (!finished_.exchange(true))
			Batch(end_).send_status(code, text).start().wait();
	}

	CallEnd end_;
	grpc_call_details details_{};
	grpc_metadata_array metadata_{};
	Batch closed_{end_}, refusal_{end_};
	Route route_;
	std::atomic<bool> gone_ = false, finished_ = false;
};

} /* namespace */

class Server::Running {
public:
	Running(const ServerOptions &options, Admit admit)
		: admit_(std::move(admit)), credentials_(options.tls ? &*options.tls : nullptr),
		  arrivals_(grpc_completion_queue_create_for_next(nullptr))
	{
		for (const unsigned limit : options.pools)
			pools_.emplace_back(std::max(1u, limit));
		listen(options);
		watcher_ = std::jthread([this](const std::stop_token &stop) { watch(stop); });
		const std::lock_guard lock(mutex_);
		add_thread();
	}

	~Running()
	{
		{
			const std::lock_guard lock(mutex_);
			stopping_ = true;
			closed_pools_ = pools_.size();
		}
		const Owned<grpc_completion_queue> done(grpc_completion_queue_create_for_pluck(nullptr));
		grpc_server_shutdown_and_notify(server_.get(), done.get(), this);
		grpc_server_cancel_all_calls(server_.get());
		/* The watcher goes on meanwhile: it tells running work to give up, and releases the last calls. */
		grpc_completion_queue_pluck(done.get(), this, gpr_inf_future(GPR_CLOCK_MONOTONIC), nullptr);
		threads_.join();
	}

	uint16_t port() const { return port_; }

	void drain(size_t pools, std::chrono::milliseconds timeout)
	{
		std::unique_lock lock(mutex_);
		closed_pools_ = std::max(closed_pools_, pools);
		const auto are_empty = [&] {
			return std::all_of(pools_.begin(), pools_.begin() + pools,
							   [](const Pool &pool) { return pool.running == 0; });
		};
		if (emptied_.wait_for(lock, timeout, are_empty))
			return;
		for (const Call &call : watched_)
			if (call->pool() < pools)
				call->cancel();
		emptied_.wait(lock, are_empty);
	}

private:
	using Call = std::shared_ptr<Incoming>;

	struct Pool {
		explicit Pool(unsigned places) : limit(places), lanes(places, kMostSlowCalls) {}

		const unsigned limit;
		unsigned running = 0, slow = 0; /* the slow ones run too, but have no place */
		scheduling::Lanes lanes;        /* its mutex comes before mutex_ */
		std::deque<Call> waiting;
	};

	void listen(const ServerOptions &options)
	{
		std::vector<grpc_arg> all = connection_arguments(options.silence_timeout);
		all.push_back(argument(GRPC_ARG_ALLOW_REUSEPORT, 0));
		const grpc_channel_args list{all.size(), all.data()};
		server_.reset(grpc_server_create(&list, nullptr));
		grpc_server_register_completion_queue(server_.get(), arrivals_.get(), nullptr);
		const std::string address = address_of(options.host, options.port);
		port_ = static_cast<uint16_t>(credentials_.listen(server_.get(), address));
		if (port_ == 0)
			throw std::runtime_error("cannot listen on " + address + " for peers");
		grpc_server_start(server_.get());
	}

	/* With mutex_ held. */
	void add_thread()
	{
		threads_.post([this] { serve(); });
		free_threads_++;
	}

	void serve()
	{
		while (Call call = next_arrival())
			if (may_run(call) && !run_from(std::move(call)))
				return;
	}

	/* Runs the call, and then those that wait in its pool. False if the thread has lost its place, and must end. */
	bool run_from(Call call)
	{
		Pool &pool = pools_[call->pool()];
		scheduling::Worker worker(pool.lanes, [this, &pool] { free_place(pool); });
		for (; call; call = next_waiting(call, worker.is_replaced()))
			call->run();
		return !worker.is_replaced();
	}

	void free_place(Pool &pool)
	{
		const std::lock_guard lock(mutex_);
		if (!pool.waiting.empty()) {
			threads_.post([this, call = pool.waiting.front()]() mutable {
				if (run_from(std::move(call)))
					serve();
			});
			pool.waiting.pop_front();
			pool.running++;
		}
		pool.slow++;
	}

	/* Null at the end. */
	Call next_arrival()
	{
		{
			const std::lock_guard lock(mutex_);
			if (stopping_)
				return nullptr;
			(new Incoming)->post(server_.get(), arrivals_.get());
		}
		const grpc_event event =
			grpc_completion_queue_next(arrivals_.get(), gpr_inf_future(GPR_CLOCK_MONOTONIC), nullptr);
		const Call call(static_cast<Incoming *>(event.tag));
		return event.success ? call : nullptr;
	}

	/* False for a call that waits or is refused. */
	bool may_run(const Call &call)
	{
		try {
			call->route(admit_);
			return enter_pool(call);
		} catch (const Failure &refusal) {
			call->refuse(refusal.code(), refusal.what());
		} catch (const std::exception &error) {
			call->refuse(Code::kAborted, error.what());
		}
		const std::lock_guard lock(mutex_);
		begin_watching(call);
		return false;
	}

	bool enter_pool(const Call &call)
	{
		const std::lock_guard lock(mutex_);
		if (call->pool() < closed_pools_)
			throw Failure(Code::kAborted, "it is shutting down");
		Pool &pool = pools_.at(call->pool());
		const bool has_room = pool.running - pool.slow < pool.limit;
		if (has_room) {
			if (free_threads_ == 1)
				add_thread();
			free_threads_--;
			pool.running++;
		} else {
			pool.waiting.push_back(call);
		}
		/* A running stream learns of its end by reading. Watching it would keep an idle server awake. */
		if (!has_room || !call->is_stream())
			begin_watching(call);
		return has_room;
	}

	Call next_waiting(const Call &ended, bool was_slow)
	{
		const std::lock_guard lock(mutex_);
		watched_.erase(ended);
		Pool &pool = pools_[ended->pool()];
		if (was_slow || pool.waiting.empty()) {
			if (was_slow)
				pool.slow--;
			else
				free_threads_++;
			if (--pool.running == 0)
				emptied_.notify_all();
			return nullptr;
		}
		Call next = std::move(pool.waiting.front());
		pool.waiting.pop_front();
		return next;
	}

	/* With mutex_ held. */
	void begin_watching(const Call &call)
	{
		watched_.insert(call);
		has_news_ = true;
		news_.notify_one();
	}

	void watch(const std::stop_token &stop)
	{
		const auto is_gone = [](const Call &call) { return call->is_gone(); };
		while (wait_for_calls(stop)) {
			std::this_thread::sleep_for(kGlance);
			for (Pool &pool : pools_)
				pool.lanes.replace_slow(scheduling::Lanes::Clock::now());
			std::vector<Call> calls; /* released after the lock */
			std::unique_lock lock(mutex_);
			calls.assign(watched_.begin(), watched_.end());
			lock.unlock();
			for (const Call &call : calls)
				call->glance();
			lock.lock();
			std::erase_if(watched_, is_gone);
			for (Pool &pool : pools_)
				std::erase_if(pool.waiting, is_gone);
		}
	}

	/* While calls keep coming the watcher stays awake, so that they need not wake it. */
	bool wait_for_calls(const std::stop_token &stop)
	{
		std::unique_lock lock(mutex_);
		news_.wait(lock, stop, [this] { return has_news_ || !watched_.empty(); });
		has_news_ = false;
		return !stop.stop_requested();
	}

	const Admit admit_;
	Credentials credentials_;
	const Owned<grpc_completion_queue> arrivals_;
	Owned<grpc_server> server_;
	uint16_t port_ = 0;

	std::mutex mutex_;
	std::condition_variable emptied_;
	std::condition_variable_any news_;
	std::deque<Pool> pools_;
	std::set<Call> watched_;
	size_t closed_pools_ = 0, free_threads_ = 0;
	bool stopping_ = false, has_news_ = false;

	std::jthread watcher_;
	scheduling::ThreadPool threads_;
};

Server::Server(const ServerOptions &options, Admit admit)
	: running_(std::make_unique<Running>(options, std::move(admit)))
{
}

Server::~Server() = default;

uint16_t Server::port() const
{
	return running_->port();
}

void Server::drain(size_t pools, std::chrono::milliseconds timeout)
{
	running_->drain(pools, timeout);
}

} /* namespace vecext::rpc */
