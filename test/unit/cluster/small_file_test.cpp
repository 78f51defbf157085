/*
 * small_file_test.cpp: owned descriptors, and files that are replaced whole.
 */
#include "base/files/small_file.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "base/files/descriptor.h"

namespace vecext::files {

namespace {

namespace fs = std::filesystem;

class SmallFile : public testing::Test {
protected:
	void SetUp() override
	{
		ASSERT_NE(mkdtemp(folder_.data()), nullptr);
		path_ = folder_ + "/state";
	}
	void TearDown() override { fs::remove_all(folder_); }

	std::string folder_ = testing::TempDir() + "small-file-XXXXXX", path_;
};

TEST_F(SmallFile, IsReplacedWhole)
{
	for (const std::string &bytes : {std::string(100'000, '\0'), std::string("short"), std::string()}) {
		replace_file(path_, bytes, 0600);
		EXPECT_EQ(read_file(path_), bytes);
	}
	EXPECT_EQ(fs::status(path_).permissions(), fs::perms::owner_read | fs::perms::owner_write);
	EXPECT_FALSE(fs::exists(path_ + ".new"));
}

TEST_F(SmallFile, IgnoresTheDraftOfACrash)
{
	replace_file(path_ + ".new", "half of something longer");
	replace_file(path_, "new");
	EXPECT_EQ(read_file(path_), "new");
}

TEST_F(SmallFile, KeepsItsBytesAfterAFailure)
{
	replace_file(path_, "old");
	fs::create_directory(path_ + ".new");
	EXPECT_THROW(replace_file(path_, "new"), std::system_error);
	EXPECT_EQ(read_file(path_), "old");
}

TEST_F(SmallFile, IsNotWrittenThroughALink)
{
	const std::string other = folder_ + "/other";
	replace_file(other, "theirs");
	fs::create_symlink(other, path_);
	fs::create_symlink(other, path_ + ".new");
	EXPECT_THROW(append_to_file(path_, "ours"), std::system_error);
	replace_file(path_, "ours");
	EXPECT_EQ(read_file(path_), "ours");
	EXPECT_EQ(read_file(other), "theirs");
}

TEST_F(SmallFile, GrowsOnlyIfItExists)
{
	EXPECT_THROW(append_to_file(path_, "b"), std::system_error);
	replace_file(path_, "a");
	append_to_file(path_, "b");
	EXPECT_EQ(read_file(path_), "ab");
}

TEST_F(SmallFile, IsNamedInErrors)
{
	try {
		read_file(folder_);
		FAIL();
	} catch (const std::system_error &error) {
		EXPECT_EQ(error.what(), "cannot read " + folder_ + ": Is a directory");
	}
}

TEST(OwnedDescriptor, IsClosedByItsLastOwner)
{
	int ends[2];
	ASSERT_EQ(pipe2(ends, O_NONBLOCK | O_CLOEXEC), 0);
	const Descriptor reading(ends[0]);
	Descriptor writing;
	writing = Descriptor(ends[1]);
	char byte = 0;
	EXPECT_EQ(::read(reading.get(), &byte, 1), -1) << "it is still open";
	writing = Descriptor();
	EXPECT_EQ(::read(reading.get(), &byte, 1), 0);
}

} /* namespace */

} /* namespace vecext::files */
