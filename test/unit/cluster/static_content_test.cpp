/*
 * static_content_test.cpp: lookups that stay in their folder, and the pages at /dashboard.
 */
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <random>
#include <thread>

#include "api/http/compression.h"
#include "api/rest/dashboard_routes.h"
#include "dashboard/files.h"
#include "base/files/folder.h"

namespace vecext::api::rest {
namespace {

namespace fs = std::filesystem;
using files::Lookup;

/* The folder `site`, and a file beside it that nobody may get. */
class StaticContent : public testing::Test {
protected:
	void SetUp() override
	{
		std::string pattern = testing::TempDir() + "static-XXXXXX";
		ASSERT_NE(mkdtemp(pattern.data()), nullptr);
		top_ = pattern;
		site_ = top_ / "site";
		fs::create_directories(site_ / "assets/deep");
		put("../secret", "secret");
		put("index.html", "start");
		put("assets/app.js", "script");
		settings_.service.static_content_dir = site_;
		settings_.storage.storage_path = top_ / "storage";
	}

	void TearDown() override { fs::remove_all(top_); }

	void put(const std::string &name, const std::string &text) const { std::ofstream(site_ / name) << text; }
	void link(const std::string &name, const fs::path &target) const { fs::create_symlink(target, site_ / name); }

	/* "-" for no file. */
	std::string text_of(const std::string &name, Lookup lookup) const
	{
		const files::FoundFile found = files::open_beneath(site_, name, lookup);
		EXPECT_EQ(found.problem.empty(), found.file != nullptr) << name;
		return found.file ? files::text_at(*found.file, 0, 100) : "-";
	}

	void expect_text(const std::string &name, const std::string &text) const
	{
		EXPECT_EQ(text_of(name, Lookup::kByKernel), text) << name;
		EXPECT_EQ(text_of(name, Lookup::kStepByStep), text) << name << ", step by step";
	}

	/* The API has a key, which the request lacks. A source is read into the body. */
	http::Response get(const std::string &path,
					   const std::vector<std::pair<std::string, std::string>> &headers = {}) const
	{
		auth::Keys keys;
		keys.api_key = "key";
		http::Request request;
		request.path = path;
		request.headers = headers;
		const Router router(dashboard_routes(settings_), std::make_shared<auth::Authenticator>(keys, nullptr));
		http::Response response = router.handle(request);
		for (std::string block; response.source && response.source->next(&block);)
			response.body += block;
		return response;
	}

	static std::string header_of(const http::Response &response, const std::string &name)
	{
		for (const auto &header : response.headers)
			if (header.first == name)
				return header.second;
		return "";
	}

	fs::path top_, site_;
	config::Settings settings_;
};

TEST_F(StaticContent, OpensOnlyRegularFiles)
{
	ASSERT_EQ(mkfifo((site_ / "pipe").c_str(), 0600), 0);
	expect_text("assets/app.js", "script");
	for (const char *name : {"", ".", "assets", "assets/", "assets/..", "pipe", "pipe/x", "none", "index.html/"})
		expect_text(name, "-");
	expect_text(std::string("index.html\0.js", 14), "-");
	expect_text(std::string(5000, 'a'), "-");
}

TEST_F(StaticContent, DotsDoNotLeaveTheFolder)
{
	expect_text("assets/deep/../.././index.html", "start");
	for (const char *name : {"../secret", "assets/../../secret", "../site/index.html"})
		expect_text(name, "-");
	expect_text(top_ / "secret", "-");
}

TEST_F(StaticContent, FollowsOnlyLinksThatStayInside)
{
	link("..data", "assets"); /* as in a ConfigMap */
	link("mapped.js", "..data/app.js");
	link("assets/deep/up", "../../index.html");
	link("out", "../secret");
	link("parent", "..");
	link("absolute", site_ / "index.html");
	link("loop", "loop");
	link("dangling", "none");
	expect_text("mapped.js", "script");
	expect_text("..data/deep/up", "start");
	for (const char *name : {"out", "parent/secret", "parent/site/index.html", "absolute", "loop", "dangling"})
		expect_text(name, "-");
}

TEST_F(StaticContent, BothLookupsAgreeOnRandomNames)
{
	link("down", "assets/deep/");
	link("assets/deep/up", "./..");
	link("assets/deep/out", "../../..");
	const std::string parts[] = {"assets", "deep", "down", "up", "out", "..", ".", "", "site"};
	const std::string ends[] = {"index.html", "app.js", "secret"};
	std::mt19937 random(46);
	int found = 0;
	for (int i = 0; i < 5000; i++) {
		std::string name;
		for (size_t depth = random() % 5; depth > 0; depth--)
			name += parts[random() % std::size(parts)] + "/";
		name += ends[random() % std::size(ends)];
		const std::string text = text_of(name, Lookup::kStepByStep);
		ASSERT_NE(text, "secret") << name;
		ASSERT_EQ(text_of(name, Lookup::kByKernel), text) << name;
		found += text != "-";
	}
	EXPECT_GT(found, 300);
}

TEST_F(StaticContent, StaysInsideWhileAFolderBecomesALink)
{
	put("assets/secret", "harmless");
	link("way_out", "..");
	const std::string one = site_ / "assets", other = site_ / "way_out";
	std::atomic<int> swaps = 0;
	const std::jthread swapper([&](const std::stop_token &stop) {
		while (!stop.stop_requested() &&
			   renameat2(AT_FDCWD, one.c_str(), AT_FDCWD, other.c_str(), RENAME_EXCHANGE) == 0)
			swaps++;
		swaps = INT_MAX;
	});
	for (int i = 0; i < 2000 || swaps < 2000; i++)
		ASSERT_NE(text_of("assets/secret", i % 2 ? Lookup::kByKernel : Lookup::kStepByStep), "secret");
	EXPECT_LT(swaps, INT_MAX) << "the file system cannot exchange names";
}

TEST_F(StaticContent, ServesAFolderWithoutAKey)
{
	put("assets/deep/index.html", "inner");
	put("a b.PNG", "picture");
	EXPECT_EQ(get("/dashboard/").body, "start");
	EXPECT_EQ(get("/dashboard/assets/deep/").body, "inner");
	EXPECT_EQ(get("/dashboard/a%20b.PNG").content_type, "image/png");
	const http::Response script = get("/dashboard/assets/app.js");
	EXPECT_EQ(script.body, "script");
	EXPECT_EQ(script.content_type, "text/javascript; charset=utf-8");
	EXPECT_EQ(script.endpoint, "/dashboard/{file...}");
	EXPECT_EQ(header_of(script, "X-Frame-Options"), "DENY");
	EXPECT_EQ(header_of(script, "X-Content-Type-Options"), "nosniff");
	EXPECT_EQ(header_of(script, "Content-Security-Policy"), "");
	EXPECT_EQ(get("/dashboard").status, 302u);
	EXPECT_EQ(header_of(get("/dashboard"), "Location"), "dashboard/");
	EXPECT_EQ(get("/dashboards/index.html").status, 401u);
}

TEST_F(StaticContent, RefusesDotsHoweverTheyAreSpelled)
{
	put(".env", "hidden");
	for (const std::string name :
		 {"../secret", "%2e%2e/secret", "..%2Fsecret", "assets%2f..%2f..%2fsecret", "%252e%252e/secret", "..%5Csecret",
		  "assets/../index.html", ".env", "%2Eenv", "assets//app.js", "index.html%00.js", "index.html/", "assets", "/"})
		EXPECT_EQ(get("/dashboard/" + name).status, 404u) << name;
	EXPECT_EQ(get("/dashboard/%2F" + (top_ / "secret").string().substr(1)).status, 404u);
}

TEST_F(StaticContent, AnswersNotModifiedUntilTheFileChanges)
{
	const std::string tag = header_of(get("/dashboard/"), "ETag");
	const http::Response same = get("/dashboard/", {{"if-none-match", "\"other\", " + tag}});
	EXPECT_EQ(same.status, 304u);
	EXPECT_EQ(same.body, "");
	EXPECT_EQ(header_of(same, "Cache-Control"), "no-cache");
	put("next", "again"); /* of the same size and time, as an archive could leave it */
	fs::last_write_time(site_ / "next", fs::last_write_time(site_ / "index.html"));
	fs::rename(site_ / "next", site_ / "index.html");
	EXPECT_EQ(get("/dashboard/", {{"if-none-match", tag}}).body, "again");
}

TEST_F(StaticContent, StreamsALargeFile)
{
	const std::string large(2'500'000, 'w');
	put("large.wasm", large);
	const http::Response response = get("/dashboard/large.wasm");
	EXPECT_EQ(response.source_length, large.size());
	EXPECT_TRUE(response.body == large);
}

TEST_F(StaticContent, ServesEachBuiltInFilePlainAndCompressed)
{
	settings_.service.static_content_dir.clear();
	EXPECT_NE(get("/dashboard/").body.find("dashboard.js"), std::string::npos);
	for (const dashboard::EmbeddedFile &file : dashboard::embedded_files()) {
		const std::string path = std::string("/dashboard/") + file.name;
		const http::Response plain = get(path), packed = get(path, {{"accept-encoding", "gzip, br"}});
		std::string unpacked;
		ASSERT_EQ(http::decompress(packed.body, http::Coding::kGzip, UINT64_MAX, unpacked), http::Inflate::kDone);
		EXPECT_TRUE(unpacked == plain.body) << path;
		EXPECT_EQ(header_of(packed, "Content-Encoding"), "gzip");
		EXPECT_EQ(header_of(plain, "Content-Encoding"), "");
		EXPECT_NE(plain.content_type, "application/octet-stream") << path;
		EXPECT_TRUE(header_of(plain, "Content-Security-Policy").starts_with("default-src 'self';"));
	}
	EXPECT_EQ(get("/dashboard/assets/app.js").status, 404u);
}

TEST_F(StaticContent, DoesNotPublishAFolderWithSecrets)
{
	const auto is_served = [this] { return get("/dashboard/assets/app.js").status == 200; };
	settings_.storage.storage_path = site_.string() + "-storage";
	settings_.tls.key = site_ / "key.pem";
	EXPECT_TRUE(is_served());
	settings_.service.enable_tls = true;
	EXPECT_FALSE(is_served());
	settings_.service.enable_tls = false;
	fs::create_directory_symlink(site_, top_ / "other_name");
	settings_.snapshots.path = top_ / "other_name/snapshots";
	EXPECT_FALSE(is_served());
}

TEST_F(StaticContent, CanBeTurnedOff)
{
	settings_.service.enable_static_content = false;
	EXPECT_TRUE(dashboard_routes(settings_).empty());
}

} /* namespace */
} /* namespace vecext::api::rest */
