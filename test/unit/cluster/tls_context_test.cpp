/*
 * tls_context_test.cpp: which files a listener accepts for TLS, and when it reads them again.
 */
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>

#include "api/http/tls.h"

namespace vecext::api::http {
namespace {

class ListenerTls : public ::testing::Test {
protected:
	void SetUp() override { ASSERT_NE(mkdtemp(root.data()), nullptr); }
	void TearDown() override { std::filesystem::remove_all(root); }

	files::TlsFiles self_signed(const std::string &name, const std::string &key = "-nodes -newkey ed25519") const
	{
		files::TlsFiles files = {root + "/" + name + ".pem", root + "/" + name + ".key", ""};
		const std::string command = "openssl req -x509 -days 1 -subj /CN=" + name + " " + key + " -keyout '" +
									files.key + "' -out '" + files.certificate + "' 2>/dev/null";
		EXPECT_EQ(std::system(command.c_str()), 0) << command;
		return files;
	}

	static std::string refusal_of(const files::TlsFiles &files)
	{
		try {
			const TlsContext context(files);
			return "";
		} catch (const std::runtime_error &error) {
			return error.what();
		}
	}

	std::string root = testing::TempDir() + "tls.XXXXXX";
};

TEST_F(ListenerTls, AKeyOfAnotherTypeIsRefused)
{
	files::TlsFiles files = self_signed("server");
	EXPECT_EQ(refusal_of(files), "");
	files.key = self_signed("other", "-nodes -newkey ed448").key;
	EXPECT_TRUE(refusal_of(files).starts_with("TLS private key " + files.key)) << refusal_of(files);
}

TEST_F(ListenerTls, AnEncryptedKeyIsRefusedWithoutAQuestion)
{
	/* Without a callback, OpenSSL would make this test wait at the terminal. */
	ASSERT_NE(SSL_CTX_get_default_passwd_cb(TlsContext(self_signed("plain")).current().get()), nullptr);
	const files::TlsFiles files = self_signed("server", "-passout pass:secret -newkey ed25519");
	EXPECT_TRUE(refusal_of(files).starts_with("TLS private key " + files.key)) << refusal_of(files);
}

TEST_F(ListenerTls, ClientsLearnWhichAuthorityCounts)
{
	files::TlsFiles files = self_signed("server");
	files.client_ca = self_signed("authority").certificate;
	const TlsContext context(files);
	const STACK_OF(X509_NAME) *names = SSL_CTX_get_client_CA_list(context.current().get());
	ASSERT_EQ(sk_X509_NAME_num(names), 1);
	char name[64];
	EXPECT_STREQ(X509_NAME_oneline(sk_X509_NAME_value(names, 0), name, sizeof(name)), "/CN=authority");
}

TEST_F(ListenerTls, AHalfRenewedPairIsReadAgainSoon)
{
	const files::TlsFiles files = self_signed("server"), renewed = self_signed("renewed");
	TlsContext context(files);
	const TlsContext::Context old = context.current();
	const auto due = std::chrono::steady_clock::now() + files.reload_every;
	std::filesystem::rename(renewed.certificate, files.certificate);
	context.reload_if_due(due);
	EXPECT_EQ(context.current(), old);
	std::filesystem::rename(renewed.key, files.key);
	context.reload_if_due(due + std::chrono::seconds(9));
	EXPECT_EQ(context.current(), old);
	context.reload_if_due(due + std::chrono::seconds(10));
	EXPECT_NE(context.current(), old);
}

} /* namespace */
} /* namespace vecext::api::http */
