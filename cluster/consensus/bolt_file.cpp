/*
 * bolt_file.cpp: see bolt_file.h. The file is a B+ tree of buckets, and each bucket is another such tree.
 * Numbers have the machine's byte order. Whatever is not found throws std::out_of_range.
 */
#include "consensus/bolt_file.h"

#include <cstdint>
#include <fstream>
#include <stdexcept>

namespace vecext::consensus {

namespace {

class BoltFile {
public:
	explicit BoltFile(const std::string &path) : file_(path, std::ios::binary) {}

	std::string value(std::string_view bucket, std::string_view key)
	{
		const auto first = read<Meta>(sizeof(Page));
		if (first.magic != kMagic || first.format != 2)
			throw std::out_of_range("another format");
		page_size_ = first.page_size;
		const auto second = read<Meta>(page_size_ + sizeof(Page));
		const Meta &newest = second.transaction > first.transaction ? second : first;
		const uint64_t head = find(newest.buckets.root * page_size_, bucket).offset;
		const uint64_t root = read<Bucket>(head).root; /* 0: a small bucket, whose page follows its head */
		return text(find(root > 0 ? root * page_size_ : head + sizeof(Bucket), key));
	}

private:
	static constexpr uint32_t kMagic = 0xED0CDAED, kLongestText = 4096, kDeepestTree = 8;
	static constexpr uint16_t kBranchPage = 1;

	struct Page {
		uint64_t number;
		uint16_t kind, elements;
		uint32_t overflow;
	};
	struct Bucket {
		uint64_t root, sequence;
	};
	struct Meta {
		uint32_t magic, format, page_size, flags;
		Bucket buckets;
		uint64_t free_list, pages, transaction;
	};
	/* In both kinds of element, `key` is the distance from the element to its key. */
	struct Branch {
		uint32_t key, key_size;
		uint64_t child;
	};
	struct Leaf {
		uint32_t flags, key, key_size, value_size;
	};
	struct Extent {
		uint64_t offset;
		uint32_t size;
	};

	void read_into(void *out, Extent extent)
	{
		if (!file_.seekg(static_cast<std::streamoff>(extent.offset)).read(static_cast<char *>(out), extent.size))
			throw std::out_of_range("beyond the file");
	}

	template <class T> T read(uint64_t offset)
	{
		T value{};
		read_into(&value, {offset, sizeof(T)});
		return value;
	}

	std::string text(Extent extent)
	{
		if (extent.size > kLongestText)
			throw std::out_of_range("too long");
		std::string bytes(extent.size, '\0');
		read_into(bytes.data(), extent);
		return bytes;
	}

	uint64_t child_for(uint64_t page, std::string_view key)
	{
		for (size_t i = read<Page>(page).elements; i-- > 0;) {
			const uint64_t at = page + sizeof(Page) + i * sizeof(Branch);
			if (const auto branch = read<Branch>(at); text({at + branch.key, branch.key_size}) <= key)
				return branch.child * page_size_;
		}
		throw std::out_of_range("no such key");
	}

	Extent find(uint64_t page, std::string_view key)
	{
		for (unsigned depth = 0; depth < kDeepestTree && read<Page>(page).kind == kBranchPage; depth++)
			page = child_for(page, key);
		for (size_t i = read<Page>(page).elements; i-- > 0;) {
			const uint64_t at = page + sizeof(Page) + i * sizeof(Leaf);
			if (const auto leaf = read<Leaf>(at); text({at + leaf.key, leaf.key_size}) == key)
				return {at + leaf.key + leaf.key_size, leaf.value_size};
		}
		throw std::out_of_range("no such key");
	}

	std::ifstream file_;
	uint64_t page_size_ = 0;
};

} /* namespace */

std::string read_bolt_value(const std::string &path, std::string_view bucket, std::string_view key)
{
	try {
		return BoltFile(path).value(bucket, key);
	} catch (const std::out_of_range &) {
		return "";
	}
}

} /* namespace vecext::consensus */
