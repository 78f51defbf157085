/*
 * compression.cpp: ISA-L encodes and zlib decodes. At an equal size, ISA-L is several times as fast as zlib's encoder.
 */
#include "api/http/compression.h"

#include <isa-l/igzip_lib.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <stdexcept>

#include "model/text.h"

namespace vecext::api::http {

namespace {

constexpr int kGzipWindow = 15 + 16;
constexpr int kZlibWindow = 15;
constexpr int kRawWindow = -15;

/* Whether ";q=0.000" or the like forbids a coding. */
bool is_forbidden(std::string_view parameters)
{
	const size_t at = parameters.find("q=");
	if (at == std::string_view::npos)
		return false;
	double quality = 1;
	std::from_chars(parameters.data() + at + 2, parameters.data() + parameters.size(), quality);
	return quality <= 0;
}

class Deflater {
public:
	enum class Flush : uint8_t { kBlock, kEnd };

	explicit Deflater(Coding coding) : state_(std::make_unique_for_overwrite<State>())
	{
		isal_zstream &stream = state_->stream;
		isal_deflate_init(&stream);
		stream.level = 2;
		stream.level_buf = state_->tables;
		stream.level_buf_size = sizeof(state_->tables);
		stream.gzip_flag = coding == Coding::kGzip ? IGZIP_GZIP : IGZIP_ZLIB;
	}

	std::string run(std::string_view text, Flush flush)
	{
		isal_zstream &stream = state_->stream;
		stream.next_in = reinterpret_cast<uint8_t *>(const_cast<char *>(text.data()));
		stream.avail_in = static_cast<uint32_t>(text.size());
		stream.end_of_stream = flush == Flush::kEnd;
		stream.flush = flush == Flush::kEnd ? NO_FLUSH : SYNC_FLUSH;
		const isal_zstate_state last = flush == Flush::kEnd ? ZSTATE_END : ZSTATE_NEW_HDR;
		std::string out;
		out.reserve(text.size() + 1024); /* with room for a frame; only touched pages count */
		std::array<char, 65536> chunk;
		do {
			stream.next_out = reinterpret_cast<uint8_t *>(chunk.data());
			stream.avail_out = chunk.size();
			if (isal_deflate(&stream) != COMP_OK)
				throw std::runtime_error("ISA-L: the stream is inconsistent");
			out.append(chunk.data(), chunk.size() - stream.avail_out);
		} while (stream.avail_in > 0 || stream.internal_state.state != last);
		return out;
	}

private:
	struct State {
		isal_zstream stream;
		alignas(64) uint8_t tables[ISAL_DEF_LVL2_MEDIUM];
	};

	std::unique_ptr<State> state_;
};

class CompressedSource final : public files::Source {
public:
	CompressedSource(std::shared_ptr<files::Source> plain, Coding coding) : plain_(std::move(plain)), deflater_(coding)
	{
	}

	/* Each block is flushed, because an empty one would end a chunked body. */
	bool next(std::string *block) override
	{
		if (!plain_)
			return false;
		if (!plain_->next(block))
			plain_.reset();
		*block = plain_ ? deflater_.run(*block, Deflater::Flush::kBlock) : deflater_.run("", Deflater::Flush::kEnd);
		return true;
	}

private:
	std::shared_ptr<files::Source> plain_;
	Deflater deflater_;
};

class Inflater {
public:
	explicit Inflater(int window)
	{
		if (inflateInit2(&stream_, window) != Z_OK)
			throw std::bad_alloc();
	}
	~Inflater() { inflateEnd(&stream_); }
	Inflater(const Inflater &) = delete;
	Inflater &operator=(const Inflater &) = delete;

	uint64_t plain_bytes() const { return stream_.total_out; }

	/* Appends no more than `kept` bytes. */
	Inflate run(std::string_view compressed, uint64_t limit, uint64_t kept, std::string &out)
	{
		stream_.next_in = reinterpret_cast<Bytef *>(const_cast<char *>(compressed.data()));
		stream_.avail_in = static_cast<uInt>(compressed.size());
		std::array<char, 65536> chunk;
		for (;;) {
			stream_.next_out = reinterpret_cast<Bytef *>(chunk.data());
			stream_.avail_out = chunk.size();
			const int status = inflate(&stream_, Z_NO_FLUSH);
			if (status != Z_OK && status != Z_STREAM_END)
				return Inflate::kCorrupt;
			const size_t made = chunk.size() - stream_.avail_out;
			if (plain_bytes() > limit)
				return Inflate::kTooLarge;
			if (plain_bytes() <= kept)
				out.append(chunk.data(), made);
			if (status == Z_STREAM_END)
				return stream_.avail_in == 0 ? Inflate::kDone : Inflate::kCorrupt;
		}
	}

private:
	z_stream stream_{};
};

/* "deflate" should be a zlib stream, but some clients send a bare one. */
bool looks_like_zlib(std::string_view text)
{
	if (text.size() < 2)
		return false;
	const unsigned first = static_cast<unsigned char>(text[0]), second = static_cast<unsigned char>(text[1]);
	return (first & 15) == 8 && (first * 256 + second) % 31 == 0;
}

int window_for(std::string_view compressed, Coding coding)
{
	return coding == Coding::kGzip ? kGzipWindow : looks_like_zlib(compressed) ? kZlibWindow : kRawWindow;
}

/* gzip ends with its plain size modulo 2^32. zlib reports a wrong one as corrupt. */
std::optional<uint64_t> stated_size(std::string_view compressed, Coding coding, uint64_t limit)
{
	if (coding != Coding::kGzip || limit > UINT32_MAX || compressed.size() < 4)
		return std::nullopt;
	uint64_t size = 0;
	for (size_t i = 1; i <= 4; i++)
		size = size << 8 | static_cast<unsigned char>(compressed[compressed.size() - i]);
	return size;
}

} /* namespace */

std::optional<Coding> coding_of(std::string_view name)
{
	const std::string word = model::lower_case(model::trimmed(name));
	if (word.empty() || word == "identity")
		return Coding::kIdentity;
	if (word == "gzip" || word == "x-gzip")
		return Coding::kGzip;
	if (word == "deflate")
		return Coding::kDeflate;
	return std::nullopt;
}

Coding preferred_coding(std::string_view accept_encoding)
{
	std::optional<bool> gzip, deflate;
	bool others = false;
	while (!accept_encoding.empty()) {
		const size_t comma = accept_encoding.find(',');
		const std::string item = model::lower_case(accept_encoding.substr(0, comma));
		accept_encoding = comma == std::string_view::npos ? std::string_view() : accept_encoding.substr(comma + 1);
		const size_t semicolon = item.find(';');
		const std::string_view word = model::trimmed(std::string_view(item).substr(0, semicolon));
		const bool is_allowed = !is_forbidden(item);
		if (coding_of(word) == Coding::kGzip)
			gzip = is_allowed;
		else if (word == "deflate")
			deflate = is_allowed;
		else if (word == "*")
			others = is_allowed;
	}
	if (gzip.value_or(others))
		return Coding::kGzip;
	return deflate.value_or(others) ? Coding::kDeflate : Coding::kIdentity;
}

std::string compress(std::string_view text, Coding coding)
{
	return Deflater(coding).run(text, Deflater::Flush::kEnd);
}

std::shared_ptr<files::Source> compressed_source(std::shared_ptr<files::Source> plain, Coding coding)
{
	return std::make_shared<CompressedSource>(std::move(plain), coding);
}

uint64_t most_plain_bytes(std::string_view compressed, Coding coding, uint64_t limit)
{
	if (coding == Coding::kIdentity)
		return compressed.size();
	if (const std::optional<uint64_t> stated = stated_size(compressed, coding, limit))
		return std::min(*stated, limit);
	Inflater counter(window_for(compressed, coding));
	std::string nothing;
	counter.run(compressed, limit, 0, nothing);
	return std::min(counter.plain_bytes(), limit);
}

Inflate decompress(std::string_view compressed, Coding coding, uint64_t limit, std::string &out)
{
	const uint64_t kept = stated_size(compressed, coding, limit).value_or(limit);
	return Inflater(window_for(compressed, coding)).run(compressed, limit, kept, out);
}

} /* namespace vecext::api::http */
