/*
 * relay.h: keeps a part of one shard's points equal in another shard. README.md has the rules.
 *
 * It has no thread, clock or network. Use it from one thread at a time.
 */
#pragma once

#include <span>

#include "model/migration.h"
#include "model/update.h"
#include "shard/read_request.h"

namespace vecext::resharding {

/* A shard as its leader serves it. Reads are linearizable, and an update returns when it is
 * acknowledged. Both throw model::Error; an update may then have been applied, but not later. */
class LedShard {
public:
	virtual ~LedShard() = default;
	virtual shard::ReadAnswer read(const shard::ReadRequest &request) = 0;
	virtual void update(const model::UpdateOperation &operation) = 0;
};

struct RelayEnds {
	LedShard &source, &target;
	shard::SharedFilter at_source, at_target; /* the points that move; the target's rows that came this way */
	uint32_t last_column = 0;                 /* that the two know */
	bool keeps_target = false;                /* it has points of its own among those, so it loses none */
};

class Relay {
public:
	/* Any cursor that this route has ever had will do. */
	explicit Relay(std::optional<model::RelayCursor> cursor) : cursor_(std::move(cursor)) {}

	/* Brings the latest changes, and one piece of the copy. Returns whether the target now has all
	 * that the source had when the call began. After an error it can be called again. */
	bool step(const RelayEnds &ends);

	/* Unset until a later relay could go on from it. */
	std::optional<model::RelayCursor> cursor() const { return prune_from_ ? std::nullopt : cursor_; }

private:
	bool bring_changes(const RelayEnds &ends, model::RelayCursor *cursor);
	void bring(const RelayEnds &ends, std::span<const model::PointId> ids);
	void prune_piece(const RelayEnds &ends, model::PointId from);
	void copy_piece(const RelayEnds &ends, model::RelayCursor *cursor);
	void store(const RelayEnds &ends, std::vector<model::Record> records);

	std::optional<model::RelayCursor> cursor_;
	std::optional<model::PointId> prune_from_; /* rows of an earlier attempt may be left from here on */
	size_t piece_ = 16;                        /* points; it follows their size */
};

/* Deletes some of the rows that match, from this id on. Returns where to go on, unless that was all. */
std::optional<model::PointId> clean_piece(LedShard &shard, const shard::SharedFilter &rows, model::PointId from);

} /* namespace vecext::resharding */
