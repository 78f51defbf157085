/*
 * request_reader_test.cpp: all that surrounds a body is bounded, however it arrives. These inputs
 * are too long for the fuzzer.
 */
#include <gtest/gtest.h>

#include "api/http/request_reader.h"

namespace vecext::api::http {
namespace {

constexpr char kChunkedHead[] = "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";

/* The refusal's status, 200 for a whole request, or 0 if the reader waits for more. */
unsigned status_after_pieces(const std::string &first, const std::string &repeated = "")
{
	const UploadGate no_uploads;
	RequestReader reader(1 << 20, no_uploads);
	reader.feed(first);
	for (int i = 0; i < 100 && reader.state() != RequestReader::State::kRefused; i++)
		reader.feed(repeated);
	if (reader.state() == RequestReader::State::kRefused)
		return reader.refusal_of().status;
	return reader.state() == RequestReader::State::kComplete ? 200 : 0;
}

TEST(RequestReader, AHeaderInPiecesKeepsToTheLimit)
{
	EXPECT_EQ(status_after_pieces("GET / HTTP/1.1\r\na", ": " + std::string(600, 'b') + "\r\na"), 0U);
	EXPECT_EQ(status_after_pieces("GET / HTTP/1.1\r\na", ": " + std::string(700, 'b') + "\r\na"), 431U);
}

TEST(RequestReader, ChunkExtensionsAndTrailersKeepToTheLimit)
{
	for (const std::string start : {"1;a=", "0\r\na: "}) {
		EXPECT_EQ(status_after_pieces(kChunkedHead + start, std::string(700, 'b')), 431U);
		EXPECT_EQ(status_after_pieces(kChunkedHead + start + std::string(70000, 'b') + "\r\n\r\n"), 431U);
	}
}

TEST(RequestReader, AChunkMayBeLongerThanAHeader)
{
	EXPECT_EQ(status_after_pieces(kChunkedHead + ("30000\r\n" + std::string(0x30000, 'b')) + "\r\n0\r\n\r\n"), 200U);
}

TEST(RequestReader, ALongFoldedValueIsRefused)
{
	EXPECT_EQ(status_after_pieces("GET / HTTP/1.1\r\na: b\r\n " + std::string(5000, 'c') + "\r\n\r\n"), 431U);
}

} /* namespace */
} /* namespace vecext::api::http */
