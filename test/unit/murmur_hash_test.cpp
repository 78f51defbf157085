/*
 * murmur_hash_test.cpp: the hash keeps the values of libmurmurhash 1.5, with which released versions wrote indexes.
 */
#include "core/murmur_hash.h"

#include <gtest/gtest.h>

#include <string>

namespace vecext {
namespace {

TEST(MurmurHash, HasTheValuesOfTheLibrary)
{
	EXPECT_EQ(murmur_hash("", 0), 0U);
	EXPECT_EQ(murmur_hash("", 1), 0x514e28b7U);
	EXPECT_EQ(murmur_hash("a", 0), 0x3c2569b2U);
	EXPECT_EQ(murmur_hash("ab", 0), 0x9bbfd75fU);
	EXPECT_EQ(murmur_hash("abc", 0), 0xb3dd93faU);
	EXPECT_EQ(murmur_hash("abcd", 0), 0x43ed676aU);
	EXPECT_EQ(murmur_hash("größe", 7), 0x182d55d2U);
	EXPECT_EQ(murmur_hash("\xff\xfe\xfd", 0xffffffff), 0x9a54305eU);
}

/* Each hash is the seed of the next, so the last one depends on all. */
TEST(MurmurHash, HasThemForAllLengthsAndBytes)
{
	std::string bytes;
	uint32_t hash = 0;
	for (unsigned i = 0; i <= 300; i++) {
		hash = murmur_hash(bytes, hash);
		bytes += static_cast<char>((i * 167) + 13);
	}
	EXPECT_EQ(hash, 0xbc372dd7U);
}

} /* namespace */
} /* namespace vecext */
