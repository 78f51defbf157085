/*
 * new_archive.cpp: see new_archive.h.
 */
#include "snapshot/new_archive.h"

#include "snapshot/tar_writer.h"

namespace vecext::snapshot {

void NewArchive::append(std::string_view bytes)
{
	checksum_.append(bytes);
	stored_->append(bytes);
}

void NewArchive::add_entry(const std::string &name, const std::function<void(files::Sink *)> &write)
{
	TarWriter writer(this);
	files::File *const draft = stored_->draft();
	if (!draft) {
		const std::shared_ptr<files::File> whole = files::File::temporary(temp_path_);
		write(whole.get());
		return writer.add(name, *whole, whole->size());
	}
	const uint64_t header_at = draft->size();
	stored_->append(writer.header_of(name, 0));
	const uint64_t start = draft->size();
	write(stored_.get());
	const uint64_t size = draft->size() - start;
	stored_->append(TarWriter::padding_of(size));
	draft->overwrite(header_at, writer.header_of(name, size));
	hash_from(*draft, header_at);
}

void NewArchive::hash_from(const files::File &draft, uint64_t offset)
{
	constexpr uint64_t kHashedBlockBytes = 256 << 10;
	for (std::string block; offset < draft.size(); offset += block.size()) {
		task_.require_wanted();
		block.resize(std::min(kHashedBlockBytes, draft.size() - offset));
		draft.read(offset, block);
		checksum_.append(block);
	}
}

} /* namespace vecext::snapshot */
