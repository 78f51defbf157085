/*
 * checksum.h: the SHA-256 of a snapshot, in lower-case hex.
 */
#pragma once

#include <algorithm>
#include <cctype>

#include "base/files/bytes.h"

struct evp_md_ctx_st;

namespace vecext::snapshot {

inline bool is_checksum(std::string_view text)
{
	return text.size() == 64 && std::all_of(text.begin(), text.end(), [](unsigned char c) { return std::isxdigit(c); });
}

class Checksum final : public files::Sink {
public:
	Checksum();

	void append(std::string_view bytes) override;
	std::string finish();

private:
	std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st *)> state_;
};

} /* namespace vecext::snapshot */
