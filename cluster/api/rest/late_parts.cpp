/*
 * late_parts.cpp: see late_parts.h.
 */
#include "api/rest/late_parts.h"

#include "api/rest/encode.h"

namespace vecext::api::rest {

namespace {

constexpr std::string_view kPartMark = "\x01"; /* JSON has no bare control characters */

thread_local LateParts *outlined_parts = nullptr;

void write_part_now(model::JsonWriter &out, LateParts::Part part)
{
	if (const auto *payload = std::get_if<const std::string *>(&part))
		out.raw(**payload);
	else
		write_point_vectors(out, *std::get<const model::NamedVectors *>(part));
}

} /* namespace */

LateParts::Outlining::Outlining(LateParts &parts)
{
	outlined_parts = &parts;
}

LateParts::Outlining::~Outlining()
{
	outlined_parts = nullptr;
}

void LateParts::write(model::JsonWriter &out, Part part)
{
	if (outlined_parts == nullptr) {
		write_part_now(out, part);
		return;
	}
	outlined_parts->parts_.push_back(part);
	out.raw(kPartMark);
}

bool LateParts::next(std::string *block)
{
	constexpr size_t kBlockBytes = 256 << 10;
	block->clear();
	while (block->size() < kBlockBytes && sent_bytes_ < outline_.size()) {
		const std::string_view rest = std::string_view(outline_).substr(sent_bytes_, kBlockBytes);
		const std::string_view text = rest.substr(0, rest.find(kPartMark));
		block->append(text);
		sent_bytes_ += text.size();
		if (text.size() == rest.size())
			continue;
		model::JsonWriter part;
		write_part_now(part, parts_.at(sent_parts_++));
		block->append(part.take());
		sent_bytes_ += kPartMark.size();
	}
	return !block->empty();
}

} /* namespace vecext::api::rest */
