/*
 * unknown_fields_test.cpp: which fields of a body count as unknown, and the bounds of their log.
 */
#include "api/common/unknown_fields.h"

#include <gtest/gtest.h>

#include "api/rest/decode.h"

namespace vecext::api {
namespace {

using Names = std::vector<std::string>;

template <class Decode> Names unknown_in(const std::string &json, Decode decode)
{
	rest::Body body(json);
	decode(body.root());
	Names names;
	body.for_each_unknown([&](std::string_view name) { names.emplace_back(name); });
	return names;
}

TEST(UnknownFields, AreThoseThatNoDecoderAskedFor)
{
	EXPECT_EQ(unknown_in(R"({"": 1, "vectors": {"a": {"size": 1, "distance": "Dot", "m": 2}}, "x": {"y": 1}, "z": null,
		"optimizer_config": {}, "metadata": {"free": {"form": 1}}})",
						 rest::decode_create_collection),
			  (Names{"", "vectors.a.m", "x"}));
	EXPECT_EQ(unknown_in(R"({"points": [{"id": 1, "vector": {"a": [1], "b": {"indices": [1], "values": [1]}},
		"payload": {"id": {"a": 1}}}, {"id": 2, "vector": [1], "vectors": [2]}]})",
						 rest::decode_upsert),
			  Names{"points[].vectors"});
	EXPECT_EQ(
		unknown_in(R"({"prefetch": {"limt": 1}, "filter": {"must": [{"key": "a", "match": {"value": 1, "b": 1}}]}})",
				   rest::decode_query_request),
		(Names{"prefetch.limt", "filter.must[].match.b"}));
}

class UnknownFieldsLog : public testing::Test {
protected:
	Names lines_;
	UnknownFields fields_{[this](const std::string &line) { lines_.push_back(line); }};
	UnknownFields::Clock::time_point now_ = UnknownFields::Clock::now();

	void note_numbers(size_t count)
	{
		for (size_t i = 0; i < count; i++)
			fields_.note(std::to_string(i), "/", now_);
	}
};

TEST_F(UnknownFieldsLog, ANameOverTheRateGetsItsLineLater)
{
	note_numbers(UnknownFields::kLinesPerMinute + 5);
	ASSERT_EQ(lines_.size(), UnknownFields::kLinesPerMinute + 1);
	EXPECT_TRUE(lines_.back().starts_with("more unknown fields"));
	lines_.clear();
	now_ += std::chrono::minutes(1);
	note_numbers(UnknownFields::kLinesPerMinute + 5);
	ASSERT_EQ(lines_.size(), 5u);
	EXPECT_EQ(lines_[0], "the unknown field `20` is ignored, first in /");
}

TEST_F(UnknownFieldsLog, NamesAreForgottenWhenThereAreTooMany)
{
	for (size_t i = 0; i <= UnknownFields::kRememberedNames; i++)
		fields_.note(std::to_string(i), "/", now_ += std::chrono::minutes(1));
	note_numbers(1);
	EXPECT_EQ(lines_.size(), UnknownFields::kRememberedNames + 2);
}

TEST_F(UnknownFieldsLog, LinesAreShortAndPlain)
{
	fields_.note(std::string(100000, 'a') + "\x1b\n", "/\r", now_);
	EXPECT_EQ(lines_, Names{"the unknown field `" + std::string(198, 'a') + "\\x1b\\x0a` is ignored, first in /\\x0d"});
}

} /* namespace */
} /* namespace vecext::api */
