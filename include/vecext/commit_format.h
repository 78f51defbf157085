/*
 * commit_format.h: the steps that keep a COMMIT whole if it needs several requests.
 *
 * The wrapper reserves its points, one collection after the other. It then checks what it has read, sends its writes
 * with the URL parameter `commit`, and ends the reservations. Steps take the route of writes, and consist of the parts
 * that row_format.h defines.
 *
 *   step     kStepVersion, number Step, number commit, receipt, number Share, number SerialFlags, and points up to the
 *            end: field id, field shard key
 *   receipt  number transaction, list of numbers of shards
 *
 * The commit's number is random, and not 0. Each answer is a receipt, which the collection's next step brings back.
 * So a peer keeps nothing between requests. A peer names the shards whose leaders hold points. A single node names
 * the transaction that holds them, which is the same for all its collections.
 *
 * A key that may only read a collection has two steps, which take the route of reads with the URL parameter
 * `step=true`. One is kAwaitTurn. The other is a kReserve with only kHasRead, which declares its read in such a
 * transaction.
 */
#pragma once

#include <cstdint>
#include <string_view>

namespace vecext::rows {

inline constexpr uint64_t kStepVersion = 3;

/* What a server before 0.5.0 answers to a step. */
inline constexpr std::string_view kUnknownStep = "version 3 is not known";

/* kRenew and kCommit get 40001 if the reservation is lost. Only a transaction has a kCommit; kRelease rolls it back.
 * kAwaitTurn holds nothing. It returns when the SERIALIZABLE commits that may show a part of their writes have ended. */
enum class Step : uint8_t { kReserve, kRenew, kCommit, kRelease, kAwaitTurn };

/* Which of the commit's points in the collection a kReserve names. */
enum class Share : uint8_t { kAll, kFirst, kFurther };

/* What a kReserve of a SERIALIZABLE commit asks for. A cluster heeds only the first. */
enum SerialFlags : uint8_t {
	kTakesTurn = 1,      /* of the collection; one such commit at a time has it */
	kIsSerializable = 2, /* PostgreSQL checks the node's transaction, so its commit may fail */
	kHasRead = 4,        /* that transaction counts as a reader of the whole collection */
	kAllSerialFlags = 7
};

/* On a single node, the turn is PostgreSQL's advisory lock with these two keys. row_format.h defines the identity. */
inline constexpr int32_t kTurnLock = 4243;

inline int32_t key_of_turn(uint64_t identity)
{
	return static_cast<int32_t>(identity & INT32_MAX);
}

/* Its holder renews a reservation before it goes on after that time. */
inline constexpr int kRenewalMilliseconds = 2000;

} /* namespace vecext::rows */
