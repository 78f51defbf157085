/*
 * commit_step.cpp: see commit_step.h.
 */
#include "model/commit_step.h"

#include <random>

namespace vecext::model {

std::string Receipt::bytes() const
{
	std::string out;
	rows::put_number(out, transaction);
	rows::put_number(out, shards.size());
	for (const uint32_t shard : shards)
		rows::put_number(out, shard);
	return out;
}

CommitStep::CommitStep(std::string_view message)
{
	rows::Reader in(message);
	const uint64_t version = in.number();
	step = static_cast<rows::Step>(in.number(static_cast<uint64_t>(rows::Step::kAwaitTurn)));
	commit = in.number(INT64_MAX);
	receipt.transaction = in.number();
	for (uint64_t left = in.number(message.size()); left > 0; left--)
		receipt.shards.insert(static_cast<uint32_t>(in.number(UINT32_MAX)));
	share = static_cast<rows::Share>(in.number(static_cast<uint64_t>(rows::Share::kFurther)));
	serial = static_cast<uint8_t>(in.number(rows::kAllSerialFlags));
	while (!in.rest().empty()) {
		points.push_back({in.field().value_or(""), in.field()});
		if (!is_point_id(points.back().id))
			throw Error(ErrorKind::kMalformed,
						"Format error in a commit's step: point " + std::to_string(points.size()) + " has no valid id");
	}
	if (in.has_failed() || version != rows::kStepVersion || commit == 0)
		throw Error(ErrorKind::kMalformed,
					"Format error in a commit's step: the message is cut short, or a number is out of range");
}

uint64_t random_commit_number()
{
	std::random_device random;
	return std::uniform_int_distribution<uint64_t>(1, INT64_MAX)(random);
}

Error reservation_expired()
{
	return bad_request("The COMMIT has lost the reservation of its points").with_sqlstate(kConcurrentChange);
}

Error changed_since_read(const PointId &id, rows::Write kind)
{
	const char *cause = kind == rows::Write::kInsertNew ? " was inserted by another transaction too"
														: " was changed, moved or deleted after it was read";
	return bad_request("Point " + to_string(id) + cause).with_sqlstate(kConcurrentChange);
}

} /* namespace vecext::model */
