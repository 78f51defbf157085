/*
 * page_change.h: changing index pages in shared buffers, with WAL.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "access/generic_xlog.h"
#include "storage/bufpage.h"
}

namespace vecext::pages {

/* The setting hnsw.compress_wal, which holds for both access methods. */
extern bool compress_wal;

/* Pins a page and locks it exclusively. */
inline Buffer lock_for_change(Relation index, BlockNumber block)
{
	const Buffer buffer = ReadBuffer(index, block);
	LockBuffer(buffer, BUFFER_LOCK_EXCLUSIVE);
	return buffer;
}

/* How full-page images of an index are to be compressed (values of wal_compression): as
 * the server is set to, else at little cost (compress_wal). Not to be called in a
 * critical section for the first time. */
int image_compression();

/* One WAL-logged change of up to four pages: edit() each, change the returned
 * images, finish(). While an index is built nothing is logged and the images are
 * the pages themselves; the build logs them at its end. An error before
 * finish() leaves the pages as they were, except during a build.
 *
 * What is written is a record of generic WAL, whose redo applies it, but made in
 * less time and space: pages are compared by words, not bytes; what was not in use
 * (between pd_lower and pd_upper) counts as zero, which redo makes it, so that only
 * what is not zero is logged when it comes into use; and full-page images are
 * compressed. */
class PageChange {
public:
	/* Whether a page may hold hints that were not logged. Called in a critical section. */
	using HintTest = bool (*)(Relation index, Page page);

	PageChange(Relation index, bool building, HintTest has_hints)
		: index_(index), has_hints_(has_hints), building_(building), count_(0)
	{
	}
	/* `buffer` must be exclusively locked and stays so. */
	Page edit(Buffer buffer);
	void finish();

protected:
	/* The pages under change, in the order of edit(); none while an index is built. */
	int edited_count() const { return count_; }
	Buffer edited_buffer(int i) const;
	Page edited_image(int i) const;
	Relation index() const { return index_; }

private:
	struct EditedPage;
	bool compare();
	bool needs_image(Page page) const;
	void log(const uint8 *flags) const;

	Relation index_;
	HintTest has_hints_;
	bool building_;
	int count_;
	EditedPage *pages_[MAX_GENERIC_XLOG_PAGES];
};

} /* namespace vecext::pages */
