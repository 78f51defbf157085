/*
 * replica_memory.h: a replica's storage in memory, with six rows. Patches are tiny, so that repairs
 * take several steps and some replicas are too far behind for one.
 */
#pragma once

#include <array>
#include <bit>
#include <cstring>
#include <stdexcept>

#include "shard/replica/acceptor.h"

namespace vecext::replica::simulation {

inline void require(bool holds, const char *otherwise)
{
	if (!holds)
		throw std::logic_error(otherwise);
}

constexpr int kRows = 6;
using Rows = std::array<int, kRows>; /* 0: deleted */

struct Write {
	Position position;
	int row, value;
	bool operator==(const Write &) const = default;
};

using Log = std::vector<Write>;

class MemoryStorage final : public Storage {
public:
	Status status() override
	{
		return {promised,
				history,
				static_cast<uint64_t>(std::popcount(backlog)),
				cursor < kRows,
				{static_cast<char>(backlog), static_cast<char>(cursor)}};
	}

	void promise(Epoch epoch) override { promised = epoch; }

	Change execute(Epoch epoch, int row, int value)
	{
		const Write write{{epoch, log.size() + 1}, row, value};
		add(write);
		return {write.position, std::make_shared<const std::string>(bytes_of(write))};
	}

	void append(std::span<const Change> changes, uint64_t) override
	{
		for (const Change &change : changes)
			add(value_at<Write>(*change.body, 0));
	}

	Patch make_patch(const Status &target, size_t budget) override
	{
		const std::optional<Position> common = common_position(history, target.history);
		Step step{.rows = rows, .restarts = !common, .common = common.value_or(history.last()).operation};
		step.copy_from = !common ? 0 : target.is_copying ? target.wanted[1] : kRows;
		step.copy_to = std::min(kRows, step.copy_from + 2);
		unsigned outdated = touched_after(step.common) | (common && target.backlog > 0 ? target.wanted[0] : 0);
		for (int room = budget == Acceptor::kWholeBudget ? 4 : 2; room > 0; room--, outdated &= outdated - 1)
			step.covered |= outdated & -outdated;
		std::string next;
		if (target.rewrite_from && common) {
			const int row = target.rewrite_from->empty() ? 0 : target.rewrite_from->front();
			step.covered |= 3U << row;
			next.assign(row + 2 < kRows ? 1 : 0, static_cast<char>(row + 2));
		}
		std::string body = bytes_of(step);
		body.append(reinterpret_cast<const char *>(log.data()), log.size() * sizeof(Write));
		const bool completes = common == target.history.last() && outdated == 0 && step.copy_to == kRows;
		return {target.history.last(), completes, std::make_shared<const std::string>(std::move(body)), 0, {}, next};
	}

	void apply_patch(const Patch &patch) override
	{
		const auto step = value_at<Step>(*patch.body, 0);
		const bool restarts = step.restarts || step.common < history.base.operation;
		backlog |= touched_after(step.common);
		replace_log(*patch.body, restarts ? step.common : history.base.operation);
		backlog = restarts ? 0 : backlog | touched_after(step.common);
		cursor = restarts ? 0 : cursor;
		unsigned covered = step.covered;
		if (step.copy_from == cursor)
			for (; cursor < step.copy_to; cursor++)
				covered |= 1U << cursor;
		for (int row = 0; row < kRows; row++)
			if (covered >> row & 1)
				rows[row] = step.rows[row];
		backlog &= ~covered;
	}

	bool is_whole() const { return backlog == 0 && cursor == kRows; }

	Rows rows{};
	Log log; /* for the checks; a real journal has no values, and nothing before the base */
	History history;
	Epoch promised = 0;
	unsigned backlog = 0; /* a bit for each row */
	int cursor = kRows;

private:
	struct Step {
		Rows rows{};
		bool restarts = false;
		uint64_t common = 0;
		unsigned covered = 0;
		int copy_from = 0, copy_to = 0;
	};

	template <class T> static std::string bytes_of(const T &value)
	{
		return {reinterpret_cast<const char *>(&value), sizeof value};
	}

	template <class T> static T value_at(const std::string &bytes, size_t offset)
	{
		T value{};
		std::memcpy(&value, bytes.data() + offset, sizeof value);
		return value;
	}

	void add(const Write &write)
	{
		require(is_whole() && write.position.operation == log.size() + 1, "an operation is out of order");
		rows[write.row] = write.value;
		log.push_back(write);
		history.add(write.position);
	}

	void replace_log(const std::string &patch, uint64_t base)
	{
		log.clear();
		history = {};
		for (size_t offset = sizeof(Step); offset < patch.size(); offset += sizeof(Write))
			history.add(log.emplace_back(value_at<Write>(patch, offset)).position);
		history.forget_through(base);
	}

	unsigned touched_after(uint64_t operation) const
	{
		unsigned touched = 0;
		for (size_t i = operation; i < log.size(); i++)
			touched |= 1U << log[i].row;
		return touched;
	}
};

} /* namespace vecext::replica::simulation */
