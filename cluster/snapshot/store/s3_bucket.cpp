/*
 * s3_bucket.cpp: see s3_bucket.h.
 */
#include "snapshot/store/s3_bucket.h"

#include <fmt/core.h>
#include <openssl/evp.h>
#include <pugixml.hpp>

#include <array>
#include <utility>

#include "snapshot/refusals.h"
#include "base/http_client/retries.h"

namespace vecext::snapshot {

namespace {

constexpr size_t kMaxAnswerBytes = 32 << 20;
constexpr std::chrono::seconds kAbortTimeout{5}, kS3RetryTime{180};
constexpr unsigned kS3Retries = 10;

pugi::xml_document parse_xml(const std::string &text)
{
	pugi::xml_document document;
	document.load_buffer(text.data(), text.size());
	return document;
}

/* A few calls report a failure in the body of a 200. */
pugi::xml_document failure_in(const http_client::Request &request, const http_client::Response &head,
							  const std::string &body)
{
	return parse_xml(!head.is_success() || request.method == "POST" ? body : "");
}

/* S3 checks the bytes against Content-MD5, and Object Lock demands it. OpenSSL in FIPS mode has no MD5. */
void set_checked_body(files::BytesPtr body, http_client::Request *request)
{
	constexpr size_t kDigestBlockBytes = 256 << 10;
	request->body = std::move(body);
	const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX *)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
	if (!context || EVP_DigestInit_ex(context.get(), EVP_md5(), nullptr) != 1)
		return;
	const std::unique_ptr<files::Source> source = files::source_of(request->body, kDigestBlockBytes);
	for (std::string block; source->next(&block);)
		EVP_DigestUpdate(context.get(), block.data(), block.size());
	std::array<unsigned char, EVP_MAX_MD_SIZE> digest{}, base64{};
	unsigned size = 0;
	EVP_DigestFinal_ex(context.get(), digest.data(), &size);
	const int length = EVP_EncodeBlock(base64.data(), digest.data(), static_cast<int>(size));
	request->headers.push_back("Content-MD5: " + std::string(base64.begin(), base64.begin() + length));
}

bool is_passing_failure(const http_client::Response &head, std::string_view code)
{
	return head.is_success() || http_client::is_passing_status(head.status) || code == "RequestTimeout" ||
		   code == "BadDigest";
}

std::string encoded_key(std::string_view key)
{
	std::string path;
	for (size_t at = 0; at < key.size();) {
		const std::string_view part = key.substr(at, key.find('/', at) - at);
		path += "/" + http_client::percent_encoded(part);
		at += part.size() + 1;
	}
	return path;
}

struct XmlText final : pugi::xml_writer {
	std::string text;

	void write(const void *bytes, size_t count) override { text.append(static_cast<const char *>(bytes), count); }
};

} /* namespace */

S3Bucket::S3Bucket(S3AccountPtr account, const std::atomic<bool> *stop)
	: account_(std::move(account)), settings_(account_->settings()), stop_(stop)
{
}

/* The bucket stands in the path, which every service with this API understands. */
http_client::Request S3Bucket::request_for(const char *method, const std::string &key, const std::string &query) const
{
	std::string endpoint = settings_.endpoint_url;
	endpoint.erase(endpoint.find_last_not_of('/') + 1);
	return {.method = method,
			.url = endpoint + encoded_key(settings_.bucket + "/" + key) + (query.empty() ? "" : "?") + query,
			.headers = {"x-amz-content-sha256: UNSIGNED-PAYLOAD"},
			.stop = stop_};
}

/* A role's keys may change between two attempts. */
S3Bucket::Answer S3Bucket::attempt(http_client::Request request)
{
	const S3Keys keys = account_->keys(stop_);
	request.signer = http_client::AwsSigner{settings_.region, "s3", keys.access_key, keys.secret_key};
	if (!keys.session_token.empty())
		request.headers.push_back("x-amz-security-token: " + keys.session_token);
	Answer answer = client_.ask(request, kMaxAnswerBytes);
	has_answered_ = true;
	return answer;
}

S3Bucket::Answer S3Bucket::call(const http_client::Request &request, std::string_view tolerated)
{
	/* An address that has never answered is probably wrong, which should be reported soon. */
	scheduling::Retries brief(model::kNoDeadline, http_client::pauses(), stop_);
	scheduling::Retries patient(std::chrono::steady_clock::now() + kS3RetryTime, http_client::pauses(kS3Retries),
								stop_);
	const auto may_repeat = [&] { return request.timeout.count() == 0 && (has_answered_ ? patient : brief).pause(); };
	bool has_renewed = false;
	for (;;) {
		try {
			Answer answer = attempt(request);
			const pugi::xml_document failure = failure_in(request, answer.head, answer.body);
			const std::string_view code = failure.child("Error").child_value("Code");
			if (code.empty() ? answer.head.is_success() : code == tolerated)
				return answer;
			if (code == "ExpiredToken" && !std::exchange(has_renewed, true)) {
				account_->forget_keys();
				continue;
			}
			if (is_passing_failure(answer.head, code) && may_repeat())
				continue;
			throw model::internal(fmt::format("S3 refused {} in bucket {} with status {}: {} {}", request.method,
											  settings_.bucket, answer.head.status, printable(code),
											  printable(failure.child("Error").child_value("Message"))));
		} catch (const http_client::TransferError &) {
			if (!may_repeat())
				throw;
		}
	}
}

std::vector<S3Object> S3Bucket::list(const std::string &prefix)
{
	std::vector<S3Object> objects;
	std::string page;
	do {
		const std::string query = page + "delimiter=%2F&list-type=2&prefix=" + http_client::percent_encoded(prefix);
		const pugi::xml_document document = parse_xml(call(request_for("GET", "", query)).body);
		const pugi::xml_node result = document.child("ListBucketResult");
		if (!result)
			throw model::internal("the answer of " + settings_.endpoint_url + " is not a listing of S3");
		for (const pugi::xml_node object : result.children("Contents"))
			objects.push_back({object.child_value("Key"), object.child("Size").text().as_ullong(),
							   aws_time(object.child_value("LastModified")), object.child_value("ETag")});
		const std::string token = result.child_value("NextContinuationToken");
		page = token.empty() ? "" : "continuation-token=" + http_client::percent_encoded(token) + "&";
	} while (!page.empty());
	return objects;
}

/* HEAD would do, but its failures have no text. */
std::optional<S3Object> S3Bucket::find(const std::string &key)
{
	for (S3Object &object : list(key))
		if (object.key == key)
			return std::move(object);
	return std::nullopt;
}

void S3Bucket::read(const S3Object &object, uint64_t offset, std::span<char> out)
{
	if (out.empty())
		return;
	http_client::Request request = request_for("GET", object.key);
	request.headers.push_back(fmt::format("Range: bytes={}-{}", offset, offset + out.size() - 1));
	if (!object.tag.empty())
		request.headers.push_back("If-Match: " + object.tag);
	const Answer answer = call(request);
	if (answer.body.size() != out.size())
		throw model::internal(fmt::format("S3 sent {} bytes in place of {}", answer.body.size(), out.size()));
	answer.body.copy(out.data(), out.size());
}

void S3Bucket::put(const std::string &key, const std::string &text)
{
	http_client::Request request = request_for("PUT", key);
	set_checked_body(files::bytes_of(text), &request);
	call(request);
}

void S3Bucket::remove(const std::string &key)
{
	call(request_for("DELETE", key), "NoSuchKey");
}

std::string S3Bucket::begin_upload(const std::string &key)
{
	http_client::Request request = request_for("POST", key, "uploads=");
	request.body = files::bytes_of("");
	std::string id = parse_xml(call(request).body).first_child().child_value("UploadId");
	if (id.empty())
		throw model::internal("S3 gave no id for an upload");
	return id;
}

std::string S3Bucket::put_part(const std::string &key, const std::string &upload, size_t number, files::BytesPtr part)
{
	http_client::Request request =
		request_for("PUT", key, fmt::format("partNumber={}&uploadId={}", number, http_client::percent_encoded(upload)));
	set_checked_body(std::move(part), &request);
	return call(request).head.header("etag");
}

/* An attempt whose answer was lost may have ended the upload. The caller looks for the object. */
void S3Bucket::complete_upload(const std::string &key, const std::string &upload, const std::vector<std::string> &tags)
{
	pugi::xml_document document;
	pugi::xml_node parts = document.append_child("CompleteMultipartUpload");
	for (size_t i = 0; i < tags.size(); i++) {
		pugi::xml_node part = parts.append_child("Part");
		part.append_child("PartNumber").text() = i + 1;
		part.append_child("ETag").text() = tags[i].c_str();
	}
	XmlText xml;
	document.save(xml, "", pugi::format_raw);
	http_client::Request request = request_for("POST", key, "uploadId=" + http_client::percent_encoded(upload));
	request.body = files::bytes_of(xml.text);
	call(request, "NoSuchUpload");
}

void S3Bucket::abort_upload(const std::string &key, const std::string &upload)
{
	http_client::Request request = request_for("DELETE", key, "uploadId=" + http_client::percent_encoded(upload));
	request.timeout = kAbortTimeout;
	call(request, "NoSuchUpload");
}

} /* namespace vecext::snapshot */
