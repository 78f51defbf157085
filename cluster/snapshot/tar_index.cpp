/*
 * tar_index.cpp: see tar_index.h.
 */
#include "snapshot/tar_index.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "model/text.h"
#include "snapshot/refusals.h"
#include "snapshot/tar_format.h"

namespace vecext::snapshot {

namespace {

constexpr uint64_t kMaxTextBytes = 64 << 20, kMaxNameBytes = 1024, kMaxPaxBytes = 64 << 10;
constexpr uint64_t kMaxFileBytes = uint64_t{1} << 56; /* sums of sizes cannot overflow */
constexpr size_t kMaxIndexBytes = 256 << 20;

struct Piece {
	uint64_t offset, length, stored_at;
};

class SparseFile final : public files::Bytes {
public:
	SparseFile(files::BytesPtr stored, std::vector<Piece> pieces, uint64_t size)
		: stored_(std::move(stored)), pieces_(std::move(pieces)), size_(size)
	{
	}

	uint64_t size() const override { return size_; }
	uint64_t stored_size() const override { return stored_->stored_size(); }

	void read(uint64_t offset, std::span<char> out) const override
	{
		const uint64_t end = offset + out.size();
		uint64_t filled = 0;
		auto piece = std::partition_point(pieces_.begin(), pieces_.end(),
										  [&](const Piece &one) { return one.offset + one.length <= offset; });
		for (; piece != pieces_.end() && piece->offset < end; ++piece) {
			const uint64_t from = std::max(offset, piece->offset), to = std::min(end, piece->offset + piece->length);
			std::ranges::fill(out.subspan(filled, from - offset - filled), '\0');
			stored_->read(piece->stored_at + from - piece->offset, out.subspan(from - offset, to - from));
			filled = to - offset;
		}
		std::ranges::fill(out.subspan(filled), '\0');
	}

private:
	const files::BytesPtr stored_;
	const std::vector<Piece> pieces_; /* ascending */
	const uint64_t size_;
};

std::string_view bytes_in(const tar::Block &block, tar::Field field)
{
	return {block.data() + field.at, field.length};
}

std::string_view before_nul(std::string_view text)
{
	return text.substr(0, text.find('\0'));
}

std::optional<uint64_t> parse_unsigned(std::string_view digits, int base)
{
	const auto number = model::parse_number<uint64_t>(digits, base);
	return number && *number <= kMaxFileBytes ? number : std::nullopt;
}

std::optional<uint64_t> number_in(const tar::Block &block, tar::Field field)
{
	std::string_view text = bytes_in(block, field);
	if (text[0] != '\x80') {
		text = before_nul(text);
		text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
		return parse_unsigned(text.substr(0, text.find(' ')), 8);
	}
	uint64_t number = 0;
	for (const unsigned char byte : text.substr(1)) {
		if (number >= kMaxFileBytes >> 8)
			return std::nullopt;
		number = number << 8 | byte;
	}
	return number;
}

/* People compress snapshots, and save error pages under their names. */
model::Error not_an_archive(const files::Bytes &bytes)
{
	constexpr std::pair<std::string_view, const char *> kPackers[] = {
		{"\x1f\x8b", "gzip"}, {"\xfd\x37zXZ", "xz"}, {"\x28\xb5\x2f\xfd", "zstd"}, {"BZh", "bzip2"}, {"PK\3\4", "zip"}};
	const std::string start = files::text_at(bytes, 0, 8);
	for (const auto &packer : kPackers)
		if (start.starts_with(packer.first))
			return model::wrong_input(
				fmt::format("The snapshot is compressed with {}. Unpack it first", packer.second));
	const bool is_text = start.starts_with('{') || start.starts_with('<');
	return model::wrong_input(fmt::format("The file of {} bytes is not a snapshot: it is {}", bytes.size(),
										  is_text ? "text, perhaps the error of a failed download" : "no tar archive"));
}

class Scanner {
public:
	explicit Scanner(const Entry &archive) : archive_(archive) {}

	std::map<std::string, files::BytesPtr> scan() &&
	{
		for (tar::Block header; read_header(header);)
			take(header);
		return std::move(files_);
	}

private:
	model::Error problem(const std::string &text) const
	{
		return damaged(archive_.path.empty() ? "the archive" : archive_.path, text);
	}

	uint64_t left() const { return archive_.bytes->size() - at_; }

	tar::Block next_block()
	{
		if (left() < tar::kBlockBytes)
			throw problem(fmt::format("it is cut off after {} bytes", archive_.bytes->size()));
		tar::Block block;
		archive_.bytes->read(at_, block);
		at_ += tar::kBlockBytes;
		return block;
	}

	/* False at the end of the archive. */
	bool read_header(tar::Block &header)
	{
		const bool is_nested = !archive_.path.empty(), is_first = at_ == 0 && !is_nested;
		if (is_nested && left() == 0) /* Qdrant gives these no end mark */
			return false;
		if (is_first && left() < tar::kBlockBytes)
			throw not_an_archive(*archive_.bytes);
		header = next_block();
		if (header == tar::Block{}) {
			require_end();
			return false;
		}
		if (number_in(header, tar::kChecksum) == tar::checksum_of(header))
			return true;
		throw is_first ? not_an_archive(*archive_.bytes)
					   : problem(fmt::format("the header at byte {} has a wrong checksum", at_ - tar::kBlockBytes));
	}

	/* A download that stopped in a preallocated file has zeros where the next header should be. */
	void require_end() const
	{
		constexpr uint64_t most_padding = 64 << 10;
		const std::string rest = files::text_at(*archive_.bytes, at_, most_padding);
		if (left() > most_padding || rest.find_first_not_of('\0') != std::string::npos)
			throw problem(fmt::format("it has an end mark at byte {}, but {} more bytes", at_, left()));
	}

	uint64_t number(const tar::Block &block, tar::Field field) const
	{
		if (const std::optional<uint64_t> value = number_in(block, field))
			return *value;
		throw problem(fmt::format("the header before byte {} has an invalid size", at_));
	}

	void take(const tar::Block &header)
	{
		const char type = header[tar::kTypeAt];
		if (type == tar::kLongName)
			next_name_ = before_nul(extension_text(header, kMaxNameBytes));
		else if (type == tar::kPax)
			take_pax_records(extension_text(header, kMaxPaxBytes));
		else if (type == tar::kGlobalPax)
			extension_text(header, kMaxPaxBytes);
		else
			take_entry(header, type);
	}

	void take_entry(const tar::Block &header, char type)
	{
		const std::string given = next_name_.empty() ? name_in(header) : std::exchange(next_name_, "");
		const std::string name = checked_name(given);
		const uint64_t size = next_size_ ? *next_size_ : number(header, tar::kSize);
		next_size_.reset();
		if (type == tar::kFolder)
			add(name + "/", nullptr);
		else if (type == tar::kFile || type == '\0')
			add(name, next_data(name, size));
		else if (type == tar::kSparse)
			add(name, sparse_file(name, header, size));
		else
			throw problem("`" + printable(given) + "` is a link or a special file");
	}

	void add(const std::string &name, files::BytesPtr bytes)
	{
		charge(name.size());
		if (name != "/")
			files_[name] = std::move(bytes);
		if (files_.size() > kMaxArchiveEntries)
			throw problem(fmt::format("it has more than {} entries", kMaxArchiveEntries));
	}

	void charge(size_t bytes)
	{
		index_bytes_ += bytes;
		if (index_bytes_ > kMaxIndexBytes)
			throw problem(fmt::format("its names and maps of holes exceed {} bytes", kMaxIndexBytes));
	}

	/* GNU's headers have other fields in the place of the prefix. */
	static std::string name_in(const tar::Block &header)
	{
		const std::string name(before_nul(bytes_in(header, tar::kName)));
		const std::string prefix(before_nul(bytes_in(header, tar::kPrefix)));
		return before_nul(bytes_in(header, tar::kMagic)) == "ustar" && !prefix.empty() ? prefix + "/" + name : name;
	}

	std::string checked_name(const std::string &given) const
	{
		std::string name;
		for (size_t at = 0; at < given.size();) {
			const std::string part = given.substr(at, given.find('/', at) - at);
			if (part == ".." || given[0] == '/' || given.size() > kMaxNameBytes)
				throw problem("the name `" + printable(given) + "` is too long or leads out of the archive");
			if (!part.empty() && part != ".")
				name += (name.empty() ? "" : "/") + part;
			at += part.size() + 1;
		}
		return name;
	}

	files::BytesPtr next_data(const std::string &name, uint64_t size)
	{
		if (tar::padded(size) > left())
			throw problem(
				fmt::format("it is cut off: `{}` has {} bytes, but only {} follow", printable(name), size, left()));
		files::BytesPtr data = files::slice_of(archive_.bytes, at_, size);
		at_ += tar::padded(size);
		return data;
	}

	std::string extension_text(const tar::Block &header, uint64_t most)
	{
		const uint64_t size = number(header, tar::kSize);
		if (size > most)
			throw problem(fmt::format("an extended header has {} bytes; the limit is {}", size, most));
		return Entry{archive_.path, next_data("an extended header", size)}.text();
	}

	/* Each is "LENGTH KEY=VALUE\n". Python and macOS write them when somebody repacks a snapshot. */
	void take_pax_records(std::string_view records)
	{
		while (!records.empty()) {
			const size_t blank = records.find(' '), equals = records.find('=');
			const uint64_t length = parse_unsigned(records.substr(0, blank), 10).value_or(0);
			if (length > records.size() || equals >= length || equals + 1 == length || blank > equals)
				throw problem(fmt::format("the extended header before byte {} is malformed", at_));
			const std::string_view key = records.substr(blank + 1, equals - blank - 1);
			const std::string_view value = records.substr(equals + 1, length - equals - 2);
			if (key.starts_with("GNU.sparse"))
				throw problem("it has sparse files in pax format. Pack it with GNU tar's --format=gnu");
			if (key == "path")
				next_name_ = value;
			else if (key == "size")
				next_size_ = parse_unsigned(value, 10);
			records.remove_prefix(length);
		}
	}

	files::BytesPtr sparse_file(const std::string &name, const tar::Block &header, uint64_t stored_size)
	{
		const uint64_t size = number(header, tar::kRealSize);
		std::vector<Piece> pieces;
		Piece last{};
		tar::Block block = header;
		for (tar::SparseMap map = tar::kMapInHeader;; map = tar::kMapInBlock, block = next_block()) {
			for (size_t i = 0; i < map.pieces && block[map.offset(i).at] != '\0'; i++) {
				const Piece piece{number(block, map.offset(i)), number(block, map.length(i)),
								  last.stored_at + last.length};
				if (piece.offset < last.offset + last.length || piece.offset + piece.length > size)
					throw problem("the pieces of `" + printable(name) + "` overlap or exceed its size");
				charge(sizeof(Piece));
				pieces.push_back(last = piece);
			}
			if (block[map.continues_at()] == '\0')
				break;
		}
		if (last.stored_at + last.length != stored_size)
			throw problem("the pieces of `" + printable(name) + "` do not add up to its size");
		return std::make_shared<const SparseFile>(next_data(name, stored_size), std::move(pieces), size);
	}

	const Entry &archive_;
	uint64_t at_ = 0;
	size_t index_bytes_ = 0;
	std::string next_name_; /* these two come from an extended header */
	std::optional<uint64_t> next_size_;
	std::map<std::string, files::BytesPtr> files_;
};

} /* namespace */

std::string Entry::text() const
{
	if (bytes->size() > kMaxTextBytes || bytes->size() > bytes->stored_size())
		throw damaged(path, fmt::format("{} bytes are too many for such a file", bytes->size()));
	return files::text_at(*bytes, 0, bytes->size());
}

Folder::Folder(std::shared_ptr<const Files> files, std::string archive, std::string prefix)
	: files_(std::move(files)), archive_(std::move(archive)), prefix_(std::move(prefix))
{
}

Folder Folder::of_files(const std::string &path, Files files)
{
	return {std::make_shared<const Files>(std::move(files)), path + "/", ""};
}

Folder Folder::of_archive(const Entry &archive)
{
	return {std::make_shared<const Files>(Scanner(archive).scan()), archive.path.empty() ? "" : archive.path + "/", ""};
}

std::string Folder::path() const
{
	const std::string whole = archive_ + prefix_;
	return whole.empty() ? "the archive" : whole.substr(0, whole.size() - 1);
}

std::optional<Entry> Folder::find(const std::string &name) const
{
	const auto found = files_->find(prefix_ + name);
	if (found == files_->end() || !found->second)
		return std::nullopt;
	return Entry{archive_ + found->first, found->second};
}

Entry Folder::file(const std::string &name) const
{
	if (std::optional<Entry> entry = find(name))
		return *std::move(entry);
	throw damaged(path(), "`" + printable(name) + "` is missing");
}

bool Folder::has_folder(const std::string &name) const
{
	const std::string prefix = prefix_ + name + "/";
	const auto first = files_->lower_bound(prefix);
	return first != files_->end() && first->first.starts_with(prefix);
}

Folder Folder::folder(const std::string &name) const
{
	return {files_, archive_, prefix_ + name + "/"};
}

std::vector<std::string> Folder::names() const
{
	std::vector<std::string> names;
	for (auto file = files_->upper_bound(prefix_); file != files_->end() && file->first.starts_with(prefix_); ++file) {
		std::string name = file->first.substr(prefix_.size(), file->first.find('/', prefix_.size()) - prefix_.size());
		if (names.empty() || names.back() != name)
			names.push_back(std::move(name));
	}
	return names;
}

} /* namespace vecext::snapshot */
