/*
 * storage.h: what replication needs from a replica's disk.
 *
 * A replica has rows, a journal of the ids that each operation touched, and a promised epoch.
 * During a repair it also has a backlog: single ids, and in a full copy all ids after a cursor.
 * Every transaction keeps this true (rule W8): outside the backlog, each row is as the history
 * has it at the replica's position. So a repair can go on after a crash, and from another source.
 *
 * Each call is one durable transaction. The caller makes one call at a time, except that
 * make_patch() may run beside any other. Calls throw model::Error: kUnavailable and kTimeout mean
 * "busy, try again". After an error the transaction may have been committed; status() tells.
 */
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "shard/replica/history.h"

namespace vecext::replica {

using Bytes = std::shared_ptr<const std::string>; /* only a Storage reads them */

/* The effect of one operation, with its journal entry. */
struct Change {
	Position position{};
	Bytes body{};
};

struct Status {
	Epoch promised = 0;
	History history{};
	uint64_t backlog = 0; /* single ids */
	bool is_copying = false;
	std::string wanted{}; /* for make_patch(): the cursor, and the first ids of the backlog */
	/* A leader sets this for make_patch() to rewrite a whole replica: "" at first, then Patch::rewrite_next. */
	std::optional<std::string> rewrite_from{};
	uint64_t patch_room = 0; /* the bytes that a step of its repair should have at most; 0: any */

	bool is_whole() const { return backlog == 0 && !is_copying; }
};

/* One step of a repair, read from one snapshot of the source. It has the source's journal after
 * the common position, and the present rows of as many outdated ids as fit. */
struct Patch {
	Position from{};        /* the target's position that it was made for */
	bool completes = false; /* the target will be whole */
	Bytes body{};

	/* Only the source knows these. */
	uint64_t rows = 0;              /* that it covers */
	std::optional<Status> leaves{}; /* of the target, if only more of a full copy is then missing */
	std::string rewrite_next{};     /* empty when a rewrite has reached the end of the table */
};

class Storage {
public:
	virtual ~Storage() = default;

	/* From memory, unless the outcome of a transaction is in doubt. */
	virtual Status status() = 0;

	virtual void promise(Epoch epoch) = 0;

	/* The replica is whole, and the changes follow its position. The journal keeps at least the
	 * operations after `acknowledged`. */
	virtual void append(std::span<const Change> changes, uint64_t acknowledged) = 0;

	/* This replica is whole. The rows take about `budget` bytes at most, but there is at least one.
	 * Without a common position, the patch begins a full copy. A copy advances with every patch.
	 * A rewrite adds one small range of rows, which leaves the target whole. */
	virtual Patch make_patch(const Status &target, size_t budget) = 0;

	/* The replica is at patch.from. The ids of both journals after the common position join the
	 * backlog, and those that the patch covers leave it. The position becomes the source's. A patch
	 * may arrive twice or late; a part of a copy that does not begin at the cursor is ignored. */
	virtual void apply_patch(const Patch &patch) = 0;
};

} /* namespace vecext::replica */
