/*
 * config_test.cpp: layers, types, bounds and errors of the configuration.
 */
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "config/cpu.h"
#include "config/load.h"

namespace vecext::config {
namespace {

namespace fs = std::filesystem;

/* A working directory of its own, since files are looked up relative to it. */
class Config : public ::testing::Test {
protected:
	Config()
	{
		char name[] = "/tmp/vecext-config-XXXXXX";
		directory_ = mkdtemp(name);
		before_ = fs::current_path();
		fs::current_path(directory_);
		fs::create_directory("config");
	}

	~Config() override
	{
		fs::current_path(before_);
		fs::remove_all(directory_);
	}

	static void write(const std::string &path, const std::string &text) { std::ofstream(path) << text; }

	Loaded loaded(std::vector<const char *> environment = {})
	{
		environment.push_back(nullptr);
		return load(flags_, environment.data());
	}

	Settings settings(std::vector<const char *> environment = {}) { return loaded(std::move(environment)).settings; }

	std::string error(std::vector<const char *> environment = {})
	{
		try {
			loaded(std::move(environment));
		} catch (const ConfigError &error) {
			return error.what();
		}
		return "no error";
	}

	Flags flags_;

private:
	fs::path directory_, before_;
};

TEST_F(Config, HasQdrantsDefaults)
{
	const Settings settings = this->settings();
	EXPECT_EQ(settings.service.http_port, 6333);
	EXPECT_EQ(settings.service.grpc_port, 6334);
	EXPECT_EQ(settings.service.max_request_size_mb, 32u);
	EXPECT_EQ(settings.storage.storage_path, "./storage");
	EXPECT_EQ(settings.storage.collection.hnsw.m, 16u);
	EXPECT_FALSE(settings.service.metrics_port.has_value());
	EXPECT_EQ(settings.tls.cert_ttl.count(), 3600);
}

TEST_F(Config, LaterLayersWin)
{
	write("config/config.yaml", "service: {http_port: 1, host: a, max_workers: 1, metrics_prefix: p, api_key: k}\n");
	write("config/production.yaml", "service: {http_port: 2, host: b, max_workers: 2, metrics_prefix: q}\n");
	write("config/local.yml", "service: {http_port: 3, host: c, max_workers: 3}\n");
	write("other.yaml", "service: {http_port: 4, host: d}\n");
	flags_.config_path = "other";
	const Settings settings = this->settings({"RUN_MODE=production", "QDRANT__SERVICE__HTTP_PORT=5"});
	EXPECT_EQ(settings.service.http_port, 5);
	EXPECT_EQ(settings.service.host, "d");
	EXPECT_EQ(settings.service.max_workers, 3u);
	EXPECT_EQ(settings.service.metrics_prefix, "q");
	EXPECT_EQ(settings.service.api_key, "k");
}

TEST_F(Config, OwnVariablesGoBeforeQdrants)
{
	EXPECT_EQ(settings({"VECEXT__SERVICE__HTTP_PORT=7", "QDRANT__SERVICE__HTTP_PORT=5"}).service.http_port, 7);
}

TEST_F(Config, DevelopmentIsTheRunModeUnlessSet)
{
	write("config/development.yaml", "log_level: DEBUG\n");
	EXPECT_EQ(settings().logger.log_level, "DEBUG");
	EXPECT_EQ(settings({"RUN_MODE=test"}).logger.log_level, "INFO");
}

TEST_F(Config, NullUnsetsWhatMayBeUnset)
{
	write("config/config.yaml", "service: {grpc_port: null, api_key: null}\nstorage: {max_collections: ~}\n");
	const Settings settings = this->settings();
	EXPECT_FALSE(settings.service.grpc_port.has_value());
	EXPECT_EQ(settings.service.api_key, "");
	EXPECT_FALSE(settings.storage.max_collections.has_value());
}

TEST_F(Config, EmptyKeysAreNoKeys)
{
	EXPECT_EQ(settings({"QDRANT__SERVICE__API_KEY="}).service.api_key, "");
}

TEST_F(Config, KeysStayTextsWhateverTheyLookLike)
{
	EXPECT_EQ(settings({"QDRANT__SERVICE__API_KEY=00123"}).service.api_key, "00123");
}

TEST_F(Config, ThresholdsAreSpelledWithAndWithoutTheirUnit)
{
	write("config/config.yaml", "storage: {optimizers: {indexing_threshold_kb: 6, memmap_threshold: 5}}\n");
	const Settings settings = this->settings({"QDRANT__STORAGE__HNSW_INDEX__FULL_SCAN_THRESHOLD=4"});
	EXPECT_EQ(settings.storage.collection.optimizers.indexing_threshold, 6u);
	EXPECT_EQ(settings.storage.collection.optimizers.memmap_threshold, 5u);
	EXPECT_EQ(settings.storage.collection.hnsw.full_scan_threshold, 4u);
}

TEST_F(Config, StrictModesLimitsHaveTheBoundsOfTheApi)
{
	write("config/config.yaml", "storage: {collection: {strict_mode: {upsert_max_batchsize: 0}}}\n");
	EXPECT_EQ(settings().storage.collection.strict_mode->upsert_max_batchsize, 0u);
	write("config/config.yaml", "storage: {collection: {strict_mode: {max_query_limit: 0}}}\n");
	EXPECT_NE(error(), "no error");
}

TEST_F(Config, AMapReplacesAScalarAndTheOtherWayRound)
{
	write("config/config.yaml", "storage: {collection: {quantization: null}}\n");
	write("config/local.yaml", "storage: {collection: {quantization: {scalar: {type: int8, quantile: 0.9}}}}\n");
	const Settings mapped = settings();
	ASSERT_TRUE(mapped.storage.collection.quantization.has_value());
	EXPECT_FLOAT_EQ(*std::get<model::ScalarQuantization>(*mapped.storage.collection.quantization).quantile, 0.9f);
	write("other.yaml", "storage: {collection: {quantization: null}}\n");
	flags_.config_path = "other.yaml";
	EXPECT_FALSE(settings().storage.collection.quantization.has_value());
}

TEST_F(Config, ErrorsNameKeyValueAndPlace)
{
	write("config/config.yaml", "service:\n  http_port: 70000\n");
	EXPECT_EQ(error(), "config/config.yaml line 2: service.http_port: \"70000\" is not an integer from 0 to 65535");
	EXPECT_EQ(error({"QDRANT__SERVICE__HTTP_PORT=x"}),
			  "QDRANT__SERVICE__HTTP_PORT: service.http_port: \"x\" is not an integer from 0 to 65535");
	EXPECT_EQ(error({"QDRANT__SERVICE__HTTP_PORT=1", "QDRANT__SERVICE__ENABLE_CORS=maybe"}),
			  "QDRANT__SERVICE__ENABLE_CORS: service.enable_cors: \"maybe\" is not true or false");
}

TEST_F(Config, ErrorsDoNotShowSecrets)
{
	write("config/config.yaml", "service: {api_key: [secret]}\n");
	EXPECT_EQ(error().find("secret\""), std::string::npos);
	EXPECT_NE(error().find("service.api_key"), std::string::npos);
}

TEST_F(Config, BrokenYamlNamesTheLine)
{
	write("config/config.yaml", "service:\n  http_port: [1\n");
	EXPECT_TRUE(error().starts_with("config/config.yaml line ")) << error();
	write("config/config.yaml", "just text\n");
	EXPECT_EQ(error(), "config/config.yaml: the file must hold a map of settings");
}

TEST_F(Config, ATypoNeverLeavesTheServerOpen)
{
	const std::pair<const char *, const char *> cases[] = {
		{"service:\n  api_key:tulip\n", "line 2: service: a text is not a map"},
		{"service:\n  api_key=tulip\n", "line 2: service: a text is not a map"},
		{"service:\n  - api_key: tulip\n", "line 2: service: a list is not a map"},
		{"service:\n  api_key:tulip\n  host: a\n", "line 2: a space is missing after \"api_key:\""},
		{"service:\n  host: a\n  api_key:tulip\n", "line 3: "},
		{"service:\n  http_port: 1\n    api_key:tulip\n", "line 2: service.http_port: the value is not"},
		{"service: {api_key:tulip}\n", "line 1: service.api_key: a colon and a space"},
		{"service:\n  api_key: {tulip}\n", "line 2: service.api_key: a map is not"},
		{"service:\n  api_key: !tulip\n", "line 2: service.api_key: a value that begins with"},
		{"service:\n  api_key: #tulip\n", "line 2: api_key: a value that begins with"},
		{"service:\n  api_key: &tulip\n", "line 2: api_key: a value that begins with"},
		{"service:\napi_key: tulip\n", "line 2: unknown setting api_key would leave"},
		{"service:\n  API-Key: tulip\n", "line 2: unknown setting service.API-Key would leave"},
		{"log_level: INFO\n---\nservice:\n  api_key: tulip\n", "line 3: a second YAML document"},
		{"service:\n  api_key:\u00A0tulip\n  host: a\n", "line 2: a no-break space (U+00A0) follows api_key"},
		{"service:\n\u00A0 api_key: tulip\n", "line 2: a no-break space (U+00A0) is in the indentation"},
		{"service:\n\thost: a\n\tapi_key: tulip\n", "line 2: a tab is in the indentation"},
		{"# keys\rservice:\r  api_key: tulip\r", "line 1: the line ends in a carriage return"},
		{"```yaml\nservice:\n  api_key: tulip\n```\n", "line 1: remove the Markdown code fence"},
		{"postgres:\n  url:tulip\n", "line 2: postgres: a text is not a map"},
		{"storage:\n  quotas:\n    enabled:true\n", "line 3: storage.quotas: a text is not a map"},
	};
	for (const auto &[text, wanted] : cases) {
		write("config/config.yaml", text);
		const std::string found = error({"QDRANT__SERVICE__HOST=127.0.0.1"});
		EXPECT_TRUE(found.starts_with(std::string("config/config.yaml ") + wanted)) << text << found;
		EXPECT_EQ(found.find("tulip"), found.npos) << found;
	}
}

TEST_F(Config, HarmlessSpellingsKeepTheKey)
{
	write("config/local.yaml", "service:\n  # host: a\n");
	for (const char *text :
		 {"\uFEFFservice:\r\n  api_key: a:b\r\n", "---\n# a\u00A0note\nservice:\n  api_key: a:b\n---\n",
		  "{\n\t\"service\":{\"api_key\":\"a:b\"}\n}"}) {
		write("config/config.yaml", text);
		EXPECT_EQ(settings({"QDRANT__SERVICE="}).service.api_key, "a:b") << text;
	}
}

TEST_F(Config, SettingsThatLoseNothingDoNotEndTheStart)
{
	write("config/config.yaml", "tls: false\nopenai_api_key: k\nservice:\n  api_key: # none\n  host: a\n");
	EXPECT_EQ(settings({"QDRANT__CLUSTER=prod"}).service.host, "a");
	const std::u16string wide = u"\uFEFF# \u540D\u524D\nservice:\n  host: b\n";
	write("config/config.yaml", std::string(reinterpret_cast<const char *>(wide.data()), 2 * wide.size()));
	EXPECT_EQ(settings({}).service.host, "b");
}

TEST_F(Config, ATenantFilterCanBeTheDefault)
{
	write("config/config.yaml", "storage: {collection: {strict_mode: {require_tenant_filter: true}}}\n");
	EXPECT_EQ(settings({}).storage.collection.strict_mode.value_or(model::StrictModeConfig()).require_tenant_filter,
			  true);
}

TEST_F(Config, TheEffortChoosesEfConstructUnlessThatIsSet)
{
	write("config/config.yaml", "storage: {hnsw_index: {indexing_effort: high}}\n");
	EXPECT_EQ(settings({}).storage.collection.hnsw.ef_construct, 200u);
	write("config/config.yaml", "storage: {hnsw_index: {indexing_effort: high, ef_construct: 100}}\n");
	EXPECT_EQ(settings({}).storage.collection.hnsw.ef_construct, 100u);
}

TEST_F(Config, TheReportedVersionHasThreeNumbers)
{
	EXPECT_EQ(settings({}).service.reported_version, "1.20.0");
	write("config/config.yaml", "service: {reported_version: 1.17.1}\n");
	EXPECT_EQ(settings({}).service.reported_version, "1.17.1");
	for (const std::string wrong : {"1.17", "v1.17.1", "1..1", "1.17.", "1.2.3.4"}) {
		write("config/config.yaml", "service: {reported_version: " + wrong + "}\n");
		EXPECT_NE(error().find("\"" + wrong + "\" is not a version of three numbers"), std::string::npos) << wrong;
	}
}

TEST_F(Config, ANamedFileMustExist)
{
	flags_.config_path = "absent.yaml";
	EXPECT_EQ(error(), "absent.yaml: the file cannot be read");
}

TEST_F(Config, UnknownKeysAreWarnedAbout)
{
	write("config/development.yaml", "service: {htp_port: 1}\ngpu: {devices: [1]}\naudit: {enabled: false}\n");
	EXPECT_EQ(loaded().warnings,
			  (std::vector<std::string>{
				  "config/development.yaml line 2: gpu.devices is ignored: this version of vecextd lacks the feature",
				  "config/development.yaml line 1: unknown setting service.htp_port is ignored"}));
}

TEST_F(Config, GpuKeysChooseTheDevicesOfTheEmbeddedServer)
{
	const char *on = "QDRANT__GPU__INDEXING=true";
	write("config/config.yaml", "gpu: {indexing: false, force_half_precision: false, groups_count: 512, devices: null, "
								"device_filter: '', parallel_indexes: 1, allow_emulated: false}\n");
	EXPECT_FALSE(loaded().settings.postgres.settings.contains("vecext.gpu"));
	EXPECT_TRUE(loaded().warnings.empty());
	EXPECT_EQ(loaded({on}).settings.postgres.settings.at("vecext.gpu"), "[discrete], [virtual]");
	EXPECT_EQ(loaded({on, "QDRANT__GPU__ALLOW_EMULATED=true"}).settings.postgres.settings.at("vecext.gpu"),
			  "[discrete], [virtual], [software]");
	EXPECT_EQ(loaded({on, "QDRANT__GPU__ALLOW_INTEGRATED=true"}).settings.postgres.settings.at("vecext.gpu"),
			  "[discrete], [virtual], [integrated]");
	EXPECT_EQ(loaded({on, "QDRANT__GPU__DEVICE_FILTER=rtx 40 ,, amd,"}).settings.postgres.settings.at("vecext.gpu"),
			  "rtx 40 [discrete], rtx 40 [virtual], amd [discrete], amd [virtual]");
}

TEST_F(Config, NoGpuKeyIsIgnoredSilently)
{
	write("config/config.yaml", "gpu: {indexing: true}\n");
	for (const char *variable :
		 {"QDRANT__GPU__DEVICES=0", "QDRANT__GPU__FORCE_HALF_PRECISION=true", "QDRANT__GPU__GROUPS_COUNT=64",
		  "QDRANT__GPU__PARALLEL_INDEXES=2", "QDRANT__GPU__INDEXNG=true", "VECEXT__POSTGRES__URL=dbname=other"})
		EXPECT_EQ(loaded({variable}).warnings.size(), 1U) << variable;
	write("config/local.yaml", "postgres: {settings: {vecext.gpu: auto}}\n");
	EXPECT_EQ(loaded().warnings,
			  std::vector<std::string>{"gpu.indexing is ignored, because postgres.settings has vecext.gpu"});
}

TEST_F(Config, ModelsOfInference)
{
	write("config/config.yaml",
		  "inference: {timeout: null, models: {BAAI/bge-v1.5: {url: 'http://a/embeddings?v=1'}}}");
	const Loaded both = loaded({"QDRANT__INFERENCE__MODELS__M__URL=http://embeddings"});
	EXPECT_TRUE(both.warnings.empty());
	const std::vector<InferenceModel> &models = both.settings.inference.models;
	EXPECT_EQ(models.at(0).remote_name, "BAAI/bge-v1.5");
	EXPECT_EQ(models.at(0).url, "http://a/embeddings?v=1");
	EXPECT_EQ(models.at(1).url, "http://embeddings/embeddings");
	EXPECT_EQ(loaded({"QDRANT__INFERENCE__ADRESS=http://a"}).warnings.size(), 1U);
	for (const auto &wrong : std::map<std::string, std::string>{
			 {"{address: 'a:80'}", "inference.address must be"},
			 {"{models: [a]}", "a list"},
			 {"{models: {m: {ur: 'http://a'}}}", "inference.models.m.url must be"},
			 {"{models: {m: {url: 'http://a', name: BM25}}}", "already has the name BM25"},
			 {"{batch_size: 0}", "inference.batch_size"}}) {
		write("config/config.yaml", "inference: " + wrong.first);
		EXPECT_NE(error().find(wrong.second), std::string::npos) << error();
	}
}

TEST_F(Config, ALimitOnRequestsHoldsForGrpcUnlessThatHasItsOwn)
{
	EXPECT_EQ(settings().service.max_grpc_message_size_mb, 128U);
	write("config/config.yaml", "service: {max_request_size_mb: 2}");
	EXPECT_EQ(settings().service.max_grpc_message_size_mb, 2U);
	EXPECT_EQ(settings({"QDRANT__SERVICE__MAX_GRPC_MESSAGE_SIZE_MB=9"}).service.max_grpc_message_size_mb, 9U);
}

/* Loading settings opens no connection. */
TEST_F(Config, KeysGoBeforeRoles)
{
	const char *container = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI=/a", *web = "AWS_WEB_IDENTITY_TOKEN_FILE=f";
	EXPECT_EQ(settings().snapshots.s3.role.kind, S3Role::kInstance);
	EXPECT_EQ(settings({"AWS_EC2_METADATA_DISABLED=True"}).snapshots.s3.role.kind, S3Role::kNone);
	EXPECT_EQ(settings({container}).snapshots.s3.role.kind, S3Role::kContainer);
	EXPECT_EQ(settings({container, web}).snapshots.s3.role.kind, S3Role::kWebIdentity);
	EXPECT_EQ(settings({container, web, "AWS_ACCESS_KEY_ID=a"}).snapshots.s3.role.kind, S3Role::kNone);
}

TEST_F(Config, EndpointsFollowTheRegionAndTheVariables)
{
	const auto endpoints = [this](std::vector<const char *> variables) {
		variables.push_back("AWS_WEB_IDENTITY_TOKEN_FILE=f");
		const S3Settings s3 = settings(std::move(variables)).snapshots.s3;
		return s3.endpoint_url + " " + s3.role.url;
	};
	EXPECT_EQ(endpoints({}), "https://s3.us-east-1.amazonaws.com https://sts.us-east-1.amazonaws.com");
	EXPECT_EQ(endpoints({"AWS_REGION=cn-north-1"}),
			  "https://s3.cn-north-1.amazonaws.com.cn https://sts.cn-north-1.amazonaws.com.cn");
	EXPECT_EQ(endpoints({"AWS_REGION=eusc-de-east-1"}),
			  "https://s3.eusc-de-east-1.amazonaws.eu https://sts.eusc-de-east-1.amazonaws.eu");
	EXPECT_EQ(endpoints({"AWS_ENDPOINT_URL=all", "AWS_ENDPOINT_URL_S3=s3"}), "s3 all");
	EXPECT_EQ(endpoints({"AWS_ENDPOINT_URL=all", "AWS_ENDPOINT_URL_STS=sts"}), "all sts");
}

TEST_F(Config, AGivenFileWithoutSettingsGetsAWarning)
{
	flags_.config_path = "own";
	for (const char *text : {"", "# api_key: k\n", "{}", "service:\n"}) {
		write("own.yaml", text);
		EXPECT_EQ(loaded().warnings.at(0),
				  "own.yaml: the file of --config-path has no settings, so it sets no API key");
	}
	write("own.yaml", "service: {api_key: k}");
	EXPECT_TRUE(loaded({"QDRANT__SERVICE__API_KEY=other"}).warnings.empty());
}

TEST_F(Config, AmazonsVariablesFillInTheSettingsOfS3)
{
	write("config/config.yaml", "storage: {storage_path: s, temp_path: null, snapshots_config: "
								"{snapshots_storage: S3, s3_config: {bucket: b, secret_key: mine}}}\n");
	const SnapshotSettings snapshots =
		loaded({"AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=other", "AWS_SESSION_TOKEN=t"}).settings.snapshots;
	EXPECT_EQ(snapshots.storage, "s3");
	EXPECT_EQ(snapshots.temp_path, "s/tmp");
	EXPECT_EQ(snapshots.s3.access_key, "id");
	EXPECT_EQ(snapshots.s3.secret_key, "mine");
	EXPECT_EQ(snapshots.s3.session_token, "t");
	EXPECT_EQ(snapshots.s3.region, "us-east-1");
}

TEST_F(Config, NoSettingIsIgnoredSilently)
{
	write("config/config.yaml",
		  "audit: null\ninference: null\ntelemetry_disabled: true\n"
		  "storage: {handle_collection_load_errors: false, optimizers: {deleted_threshold: 0.2}}\n");
	EXPECT_EQ(loaded().warnings, std::vector<std::string>());
	for (const std::string variable :
		 {"QDRANT__STORAGE__OPTIMIZERS_OVERWRITE__MAX_SEGMENT_SIZE_KB=1",
		  "QDRANT__STORAGE__OPTIMIZERS__FLUSH_INTERVAL_SEC=1", "QDRANT__STORAGE__HANDLE_COLLECTION_LOAD_ERRORS=true",
		  "QDRANT__STORAGE__PERFORMANCE__ASYNC_SCORER=true", "QDRANT__STORAGE__PERFORMANCE__MAX_SERCH_THREADS=1",
		  "QDRANT__AUDIT__ENABLE=true", "QDRANT__FEATURE_FLAGS__ALL=true",
		  "QDRANT__CLUSTER__CONSENSUS__COMPACT_WAL_ENTRIES=1", "QDRANT_ALLOW_RECOVERY_MODE=true",
		  "QDRANT_NUM_CPUS=500m"}) {
		const std::vector<std::string> warnings = loaded({variable.c_str()}).warnings;
		ASSERT_EQ(warnings.size(), 1U) << variable;
		EXPECT_TRUE(warnings[0].starts_with(variable.substr(0, variable.find('=')))) << warnings[0];
	}
}

TEST_F(Config, TheBudgetGivesTheThreadsOfABuild)
{
	const auto workers = [&](const std::string &budget) {
		const std::string variable = "QDRANT__STORAGE__PERFORMANCE__OPTIMIZER_CPU_BUDGET=" + budget;
		return maintenance_workers(settings({variable.c_str()}).storage.cpu, 8);
	};
	EXPECT_EQ(workers("0"), std::nullopt);
	EXPECT_EQ(workers("3"), 2);
	EXPECT_EQ(workers("-2"), 5);
	EXPECT_EQ(workers("-20"), 0);
	EXPECT_THROW(workers("half"), ConfigError);
	EXPECT_EQ(
		loaded({"QDRANT__STORAGE__PERFORMANCE__OPTIMIZER_CPU_BUDGET=1", "VECEXT__POSTGRES__URL=x"}).warnings.size(),
		1U);
}

TEST_F(Config, PlacementOfVectorsAndPayloads)
{
	write("config/config.yaml", "storage: {payload: {memory: cold}, collection: {vectors: {memory: cached}}}\n");
	const model::CollectionDefaults defaults = settings().storage.collection;
	EXPECT_EQ(defaults.payload->memory, model::Memory::kCold);
	EXPECT_EQ(defaults.vectors_memory, model::Memory::kCached);
	EXPECT_EQ(error({"QDRANT__STORAGE__PAYLOAD__MEMORY=pinned"}),
			  "QDRANT__STORAGE__PAYLOAD__MEMORY: storage.payload.memory: \"pinned\" is not one of cold, cached");
}

TEST_F(Config, TokensNeedAKeyThatSigns)
{
	EXPECT_EQ(error({"QDRANT__SERVICE__JWT_RBAC=true"}),
			  "service.jwt_rbac needs service.api_key, which signs the tokens");
}

TEST_F(Config, ServersSettingsPassThrough)
{
	write("config/config.yaml", "postgres:\n  settings:\n    work_mem: 64MB\n    hnsw: {ef_search: 100}\n");
	const std::map<std::string, std::string> expected{{"work_mem", "64MB"}, {"hnsw.ef_search", "100"}};
	EXPECT_EQ(settings().postgres.settings, expected);
}

TEST_F(Config, FlagsGoBeforeAllElse)
{
	flags_.postgres_url = "postgresql://flag";
	EXPECT_EQ(settings({"VECEXT__POSTGRES__URL=postgresql://variable"}).postgres.url, "postgresql://flag");
}

TEST_F(Config, AddressesOfPeersHaveOneForm)
{
	for (const char *given : {"node_1", "Node_1:6335", "http://node_1", "HTTP://node_1:6335/", " node_1:6335/\r\n"}) {
		flags_.uri = given;
		EXPECT_EQ(settings().cluster.uri, "http://node_1:6335/") << given;
	}
	flags_.bootstrap = "http://[FD00:0:0::1]:7";
	EXPECT_EQ(settings().cluster.bootstrap, "http://[fd00::1]:7/");
	flags_.uri = "[::1]";
	EXPECT_EQ(settings({"QDRANT__CLUSTER__P2P__PORT=9", "QDRANT__CLUSTER__P2P__ENABLE_TLS=true"}).cluster.uri,
			  "https://[::1]:9/");
}

TEST_F(Config, WrongAddressesAreExplained)
{
	const std::pair<std::string, const char *> cases[] = {
		{"grpc://a:1", "it must begin with http:// or https://"},
		{"https://a:1", "https needs cluster.p2p.enable_tls"},
		{"http://:1", "the host is missing"},
		{"http://.svc:1", "a part of the host name is empty"},
		{"http://$HOST:1", "a host name has only letters, digits, dots, hyphens and underscores"},
		{std::string(255, 'a'), "the host name is too long"},
		{"'http://a:1'", "remove the quotes"},
		{"a:1,b:1", "give one address, without commas or spaces"},
		{"a:1/cluster", "it must not have a path or a query"},
		{"a:", "the port must be a number from 1 to 65535"},
		{"a:0", "the port must be a number from 1 to 65535"},
		{"a:65536", "the port must be a number from 1 to 65535"},
		{"::1", "an IPv6 address needs brackets, as in http://[::1]:6335"},
		{"[::1:1", "the closing bracket is missing"},
		{"[a]:1", "the brackets must hold an IPv6 address"},
		{"[::1]1", "a colon must separate host and port"},
	};
	for (const auto &[given, problem] : cases) {
		flags_.bootstrap = given;
		EXPECT_EQ(error(), "--bootstrap: \"" + given + "\" is not the address of a peer: " + problem);
	}
	flags_.bootstrap = "http://me:secret@a:1";
	EXPECT_EQ(error(), "--bootstrap: the value is not the address of a peer: it must not have a user name or password");
}

TEST_F(Config, FlagsAskForAClusterButTheirVariablesDoNot)
{
	const Loaded single = loaded({"QDRANT_URI=https://client/path", "QDRANT__CLUSTER__P2P__PORT=unused"});
	EXPECT_FALSE(single.settings.cluster.enabled);
	EXPECT_EQ(single.warnings.back(), "QDRANT_URI is ignored without cluster.enabled: this is a single node");
	EXPECT_EQ(settings({"QDRANT_URI=a", "QDRANT__CLUSTER__ENABLED=true"}).cluster.uri, "http://a:6335/");
	flags_.uri = "flag";
	const ClusterSettings cluster = settings({"QDRANT_URI=a", "QDRANT_BOOTSTRAP=b"}).cluster;
	EXPECT_TRUE(cluster.enabled);
	EXPECT_EQ(cluster.uri, "http://flag:6335/");
	EXPECT_EQ(cluster.bootstrap, "http://b:6335/");
	EXPECT_EQ(
		error({"QDRANT__CLUSTER__ENABLED=false"}),
		"QDRANT__CLUSTER__ENABLED: cluster.enabled is false, but --uri asks for a cluster; remove one of the two");
}

TEST_F(Config, ReadsTheKeysOfACluster)
{
	write("config/development.yaml",
		  "cluster:\n  enabled: true\n  peer_id: 1\n  grpc_timeout_ms: 2\n"
		  "  connection_timeout_ms: 3\n  etcd_bin: /e\n  resharding_enabled: false\n"
		  "  p2p: {port: 4, connection_pool_size: 5, tls: true}\n"
		  "  consensus: {tick_period_ms: 6, bootstrap_timeout_sec: 7, compact_wal_entries: 128}\n"
		  "service: {enforce_internal_auth: false}\n");
	const Loaded all = loaded({"QDRANT_URI=a:6333"});
	const ClusterSettings &cluster = all.settings.cluster;
	EXPECT_EQ(cluster.peer_id, 1u);
	EXPECT_EQ(cluster.grpc_timeout.count(), 2);
	EXPECT_EQ(cluster.connection_timeout.count(), 3);
	EXPECT_EQ(cluster.p2p_port, 4);
	EXPECT_EQ(cluster.connection_pool_size, 5u);
	EXPECT_EQ(cluster.tick_period.count(), 6);
	EXPECT_EQ(cluster.bootstrap_timeout.count(), 7);
	EXPECT_EQ(cluster.etcd_bin, "/e");
	EXPECT_FALSE(cluster.enforce_internal_auth);
	EXPECT_EQ(all.warnings,
			  (std::vector<std::string>{
				  "config/development.yaml line 8: unknown setting cluster.p2p.tls is ignored",
				  "QDRANT_URI: other peers will call http://a:6333/, but this peer listens on cluster.p2p.port 4"}));
	EXPECT_EQ(error({"QDRANT__CLUSTER__P2P__PORT=6334"}), "cluster.p2p.port and service.grpc_port are both 6334");
	EXPECT_EQ(error({"QDRANT__CLUSTER__PEER_ID=0"}),
			  "QDRANT__CLUSTER__PEER_ID: cluster.peer_id: \"0\" is not an integer from 1 to 9007199254740991");
}

TEST_F(Config, DrivingReshardingEnablesIt)
{
	flags_.uri = "a";
	EXPECT_FALSE(settings().cluster.resharding_enabled);
	const ClusterSettings enabled = settings({"QDRANT__CLUSTER__RESHARDING_ENABLED=true"}).cluster;
	EXPECT_TRUE(enabled.resharding_enabled && !enabled.drive_resharding);
	const ClusterSettings driven = settings({"QDRANT__CLUSTER__DRIVE_RESHARDING=true"}).cluster;
	EXPECT_TRUE(driven.resharding_enabled && driven.drive_resharding);
}

TEST_F(Config, ReadsTheKeysOfUpkeep)
{
	flags_.uri = "a";
	const ClusterSettings plain = settings({"QDRANT__CLUSTER__ZONE="}).cluster;
	EXPECT_FALSE(plain.auto_rebalance || plain.auto_heal_after.count() > 0 || !plain.zone.empty());
	EXPECT_EQ(settings({"QDRANT__CLUSTER__ZONE=eu-1a"}).cluster.zone, "eu-1a");
	EXPECT_TRUE(error({"QDRANT__CLUSTER__ZONE=eu 1"}).ends_with("at most 63 letters, digits, `-`, `_` and `.`"));
	EXPECT_TRUE(error({"QDRANT__CLUSTER__AUTO_HEAL_AFTER_SEC=1"}).starts_with("cluster.auto_heal_after_sec is 1,"));
}

TEST_F(Config, ReadsTheKeysOfReplicas)
{
	flags_.uri = "a";
	const ClusterSettings plain = settings().cluster;
	EXPECT_FALSE(plain.is_listener || plain.transfer_method);
	EXPECT_EQ(std::pair(plain.incoming_transfers_limit, plain.outgoing_transfers_limit), std::pair(1u, 1u));
	write("config/development.yaml",
		  "storage:\n  node_type: Listener\n  shard_transfer_method: wal_delta\n"
		  "  performance: {incoming_shard_transfers_limit: null, outgoing_shard_transfers_limit: 3}\n");
	const ClusterSettings set = settings().cluster;
	EXPECT_TRUE(set.is_listener);
	EXPECT_EQ(set.transfer_method, model::TransferMethod::kWalDelta);
	EXPECT_EQ(std::pair(set.incoming_transfers_limit, set.outgoing_transfers_limit), std::pair(UINT32_MAX, 3u));
	EXPECT_EQ(loaded().warnings, std::vector<std::string>());
	EXPECT_TRUE(error({"QDRANT__STORAGE__NODE_TYPE=Witness"}).ends_with("is not one of Normal, Listener"));
	EXPECT_TRUE(error({"QDRANT__STORAGE__SHARD_TRANSFER_METHOD=resharding_stream_records"})
					.ends_with("is not one of stream_records, snapshot, wal_delta"));
}

TEST_F(Config, ASingleNodeIsNoListener)
{
	const Loaded single = loaded({"QDRANT__STORAGE__NODE_TYPE=Listener"});
	EXPECT_FALSE(single.settings.cluster.is_listener);
	EXPECT_EQ(single.warnings.back(), "storage.node_type is ignored without cluster.enabled: this is a single node");
}

TEST(Flags, AreQdrants)
{
	std::optional<int> status;
	std::vector<std::string> words{"vecextd",    "--config-path", "a.yaml", "--disable-telemetry", "-f",
								   "--snapshot", "x:y",           "--uri",  "http://a:1",          "--reinit"};
	std::vector<char *> arguments;
	for (std::string &word : words)
		arguments.push_back(word.data());
	const Flags flags = parse_flags(static_cast<int>(arguments.size()), arguments.data(), status);
	EXPECT_FALSE(status.has_value());
	EXPECT_EQ(flags.config_path, "a.yaml");
	EXPECT_EQ(flags.uri, "http://a:1");
	EXPECT_TRUE(flags.reinit);
	EXPECT_TRUE(flags.unsupported.empty());
	ASSERT_EQ(flags.snapshots.collections.size(), 1u);
	EXPECT_EQ(flags.snapshots.collections[0].path, "x");
	EXPECT_EQ(flags.snapshots.collections[0].name, "y");
	EXPECT_TRUE(flags.snapshots.force);
}

} /* namespace */
} /* namespace vecext::config */
