/*
 * cluster_state_fuzz.cpp: the codec of the cluster's state on any keys and values.
 *
 * A line is "key value", or a key alone for a deletion. An empty line ends a transaction.
 */
#include <sstream>

#include "consensus/state_codec.h"
#include "fuzz_target.h"
#include "model/error.h"

using namespace vecext;
using namespace vecext::consensus;
using vecext::fuzz::require;

namespace {

Entries next_transaction(std::istream &lines, model::Revision revision)
{
	Entries changes;
	for (std::string line; std::getline(lines, line) && !line.empty();) {
		const size_t space = line.find(' ');
		const bool deleted = space == std::string::npos;
		changes["/v1/" + line.substr(0, space)] = {deleted ? "" : line.substr(space + 1), revision, deleted};
	}
	return changes;
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	std::istringstream lines(std::string(data, data + size));
	for (model::ClusterState state; lines;) {
		const model::Revision revision = state.revision + 1;
		model::ClusterState next;
		try {
			next = with_changes(state, next_transaction(lines, revision), revision);
		} catch (const model::Error &) {
			continue;
		}
		const model::ClusterState loaded = with_changes({}, difference({}, next), revision);
		const model::ClusterState followed = with_changes(state, difference(state, next), revision);
		require(difference(next, loaded).empty(), "a state comes back as it was");
		require(difference(next, followed).empty(), "a difference leads to its state");
		state = std::move(next);
	}
	return 0;
}
