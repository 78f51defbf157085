/*
 * saved_state.h: a copy of etcd's keys on this peer's disk.
 *
 * An etcd that starts without a majority answers no client, and a removed one does not run at
 * all. Such a peer serves reads with this copy. A state is saved before anybody sees it, so
 * the copy is never older than the tables.
 *
 * The file is a series of records. The first has all keys, and each later one has changes:
 *
 *   0: length n, little endian | 8: ~n | 16: SHA-256 of the body | 48: a SavedRecord of n bytes
 *
 * The inverted length tells a damaged length from a record that a crash has cut short.
 */
#pragma once

#include "consensus/directory.h"
#include "consensus/entries.h"

namespace vecext::consensus {

/* Ignores a last record that a crash has cut short. Unset if the bytes are damaged. */
std::optional<Snapshot> parse_saved_state(std::string_view bytes);

class SavedState {
public:
	explicit SavedState(const Directory &directory, const char *file = "state") : directory_(directory), file_(file) {}

	bool exists() const;
	std::optional<Snapshot> load() const; /* unset: missing or damaged */
	void remove();

	/* `before` is the result of the last call, if that succeeded. Throws std::runtime_error. */
	void save(const Snapshot &before, const Entries &changes, model::Revision revision);

private:
	const Directory &directory_;
	const std::string file_;
	size_t room_ = 0; /* bytes that may be appended before the file is rewritten */
};

} /* namespace vecext::consensus */
