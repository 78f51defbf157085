/*
 * dashboard_routes.cpp: see dashboard_routes.h.
 */
#include "api/rest/dashboard_routes.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>

#include "api/http/static_file.h"
#include "dashboard/files.h"
#include "base/files/folder.h"

namespace vecext::api::rest {

namespace {

constexpr char kStartPage[] = "index.html";

/* Qdrant serves this folder unless told otherwise, so configurations that were written for it name it. */
constexpr char kQdrantFolder[] = "./static";

/* Our pages can reach no other host. Those of a folder get no policy, because we do not know what they need. */
constexpr char kContentPolicy[] =
	"default-src 'self'; img-src 'self' data: blob:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

/* ---- which pages ---- */

bool lies_within(const std::string &path, const std::string &folder)
{
	namespace fs = std::filesystem;
	std::error_code ignored; /* what cannot be resolved gives an empty path */
	const fs::path way = fs::relative(fs::absolute(path, ignored), folder, ignored);
	return !way.empty() && *way.begin() != "..";
}

/* "" if the folder can be served. */
std::string folder_problem(const std::string &folder, const config::Settings &settings)
{
	std::error_code error;
	if (!std::filesystem::is_directory(folder, error))
		return error ? error.message() : "it is not a folder";
	const files::FoundFile start = files::open_beneath(folder, kStartPage);
	if (!start.file)
		return std::string("cannot open its ") + kStartPage + ": " + start.problem;
	std::vector<std::pair<const char *, std::string>> secrets = {
		{"storage.storage_path", settings.storage.storage_path},
		{"storage.snapshots_path", settings.snapshots.path},
		{"tls.key", settings.service.enable_tls || settings.cluster.enabled ? settings.tls.key : ""}};
	for (const std::string &file : settings.files)
		secrets.emplace_back("a configuration file", file);
	for (const auto &secret : secrets)
		if (!secret.second.empty() && lies_within(secret.second, folder))
			return std::string("it contains ") + secret.first + ", which anybody could then read";
	return "";
}

/* "" for the built-in pages. A folder that merely lies in the working directory is never published. */
std::string chosen_folder(const config::Settings &settings)
{
	const std::string &folder = settings.service.static_content_dir;
	if (folder.empty()) {
		if (files::open_beneath(kQdrantFolder, kStartPage).file)
			spdlog::info("{} is not served unless service.static_content_dir names it", kQdrantFolder);
		return "";
	}
	const std::string problem = folder_problem(folder, settings);
	if (problem.empty())
		return folder;
	std::error_code error;
	const bool is_leftover = folder == kQdrantFolder && !std::filesystem::exists(folder, error);
	spdlog::log(is_leftover ? spdlog::level::info : spdlog::level::warn,
				"service.static_content_dir {} is not served: {}",
				std::filesystem::absolute(folder, error).lexically_normal().string(), problem);
	return "";
}

/* ---- answers ---- */

/* Names that begin with a dot are "." and "..", or are hidden, like ".git" and ".env". */
bool is_public_name(const std::string &name)
{
	const std::string path = "/" + name;
	return path.find("/.") == std::string::npos && path.find("//") == std::string::npos;
}

class Pages {
public:
	explicit Pages(std::string folder) : folder_(std::move(folder))
	{
		if (!folder_.empty())
			return;
		for (const dashboard::EmbeddedFile &file : dashboard::embedded_files())
			built_in_.push_back({file.name, files::bytes_of(std::string(file.gzipped())),
								 std::to_string(std::hash<std::string_view>()(file.gzipped())), http::Coding::kGzip});
	}

	/* The redirect is relative, so it also holds behind a proxy's prefix. */
	Answer start_page(const http::Request &request) const
	{
		if (request.path == "/dashboard/")
			return secured(response_for(request, kStartPage));
		if (request.path.ends_with('/'))
			return secured({.status = 404});
		http::Response redirect = {.status = 302};
		redirect.headers.emplace_back("Location", "dashboard/");
		return secured(std::move(redirect));
	}

	Answer file(const http::Request &request, const std::string &name) const
	{
		return secured(response_for(request, request.path.ends_with('/') ? name + "/" + kStartPage : name));
	}

private:
	http::Response response_for(const http::Request &request, const std::string &name) const
	{
		if (folder_.empty()) {
			const auto found = std::ranges::find(built_in_, name, &http::StaticFile::name);
			return found == built_in_.end() ? http::Response{.status = 404}
											: http::static_file_response(request, *found);
		}
		const files::FoundFile found = is_public_name(name) ? files::open_beneath(folder_, name) : files::FoundFile();
		return found.file ? http::static_file_response(request, {name, found.file, found.version})
						  : http::Response{.status = 404};
	}

	Answer secured(http::Response response) const
	{
		response.headers.emplace_back("X-Frame-Options", "DENY");
		response.headers.emplace_back("X-Content-Type-Options", "nosniff");
		response.headers.emplace_back("Referrer-Policy", "no-referrer");
		if (folder_.empty())
			response.headers.emplace_back("Content-Security-Policy", kContentPolicy);
		Answer answer;
		answer.file = std::move(response);
		return answer;
	}

	const std::string folder_; /* "" for the built-in pages */
	std::vector<http::StaticFile> built_in_;
};

} /* namespace */

std::vector<Route> dashboard_routes(const config::Settings &settings)
{
	if (!settings.service.enable_static_content)
		return {};
	const std::string folder = chosen_folder(settings);
	spdlog::info("/dashboard serves {}", folder.empty() ? "the built-in dashboard" : "the folder " + folder);
	const auto pages = std::make_shared<const Pages>(folder);
	return {
		{http::Method::kGet, "/dashboard", auth::Need::kNothing,
		 [pages](const Call &call) { return pages->start_page(call.request); }},
		{http::Method::kGet, "/dashboard/{file...}", auth::Need::kNothing,
		 [pages](const Call &call) { return pages->file(call.request, call.path("file")); }},
	};
}

} /* namespace vecext::api::rest */
