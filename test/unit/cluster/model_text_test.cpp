/*
 * model_text_test.cpp: the released spellings of JSON, and the reading of short texts.
 */
#include <gtest/gtest.h>

#include "model/json_writer.h"
#include "model/text.h"

namespace vecext::model {

TEST(JsonSpelling, OfControlCharactersStaysAsReleased)
{
	const std::string text = std::string("\n\r\t\b\x1f\"\\/ä") + '\0';
	JsonWriter answer;
	answer.text(text);
	EXPECT_EQ(answer.take(), R"("\n\r\t\u0008\u001f\"\\/ä\u0000")");
	EXPECT_EQ(json_string(text), R"("\u000a\u000d\u0009\u0008\u001f\"\\/ä\u0000")");
	EXPECT_EQ(json_object().text("\n", "\t").take_object(), R"({"\u000a":"\u0009"})");
}

TEST(JsonSpelling, OfStoredValuesStaysAsReleased)
{
	JsonWriter out = json_object();
	for (const char *empty : {"[]", "{}", "0", "false"})
		out.unless_empty("absent", empty);
	out.unless_empty("name", json_bytes("")).raw("bytes", json_bytes("a\xff")).raw("real", json_number(1));
	EXPECT_EQ(out.take_object(), R"({"name":"","bytes":[97,255],"real":1})");
}

TEST(ShortText, IsANumberOnlyAsAWhole)
{
	EXPECT_EQ(parse_number<uint16_t>("65535"), 65535);
	EXPECT_EQ(parse_number<int>("17", 8), 15);
	EXPECT_EQ(parse_number<double>("-1.5"), -1.5);
	for (const char *text : {"", "65536", "-1", "+1", " 1", "1 ", "1.0"})
		EXPECT_FALSE(parse_number<uint16_t>(text)) << text;
}

TEST(ShortText, LosesOuterBlanksAndCapitals)
{
	EXPECT_EQ(trimmed("\t a b "), "a b");
	EXPECT_EQ(trimmed(" \t"), "");
	EXPECT_EQ(lower_case("@AZ[Ä"), "@az[Ä");
}

} /* namespace vecext::model */
