/*
 * tracing_test.cpp: trace context, sampling, the recorder, and what its readers make of spans.
 */
#include <gtest/gtest.h>

#include <thread>

#include "api/common/short_body.h"
#include "base/scheduling/parallel.h"
#include "config/tracing.h"
#include "peer/messages.h"
#include "postgres/statement_span.h"
#include "telemetry/traces.h"

namespace vecext::tracing {
namespace {

const std::string kTraceHex = "0af7651916cd43dd8448eb211c80319c", kSpanHex = "b7ad6b7169203331";
const std::string kBothIds = kTraceHex + "-" + kSpanHex, kSampledParent = "00-" + kBothIds + "-01";

TraceRecord ended(Trace &trace)
{
	trace.root().end();
	return trace.recorder().record();
}

TEST(Traceparent, IsReadAndWritten)
{
	const Context context = parse_traceparent(kSampledParent);
	EXPECT_EQ(context, (Context{{0x0af7651916cd43dd, 0x8448eb211c80319c}, 0xb7ad6b7169203331, true}));
	EXPECT_EQ(traceparent_of(context), kSampledParent);
	for (const std::string &same : {" \t" + kSampledParent + "\t ", "00-" + kBothIds + "-03", "cc-" + kBothIds + "-01",
									"cc-" + kBothIds + "-01-more"})
		EXPECT_EQ(parse_traceparent(same), context) << same;
	EXPECT_FALSE(parse_traceparent("00-" + kBothIds + "-02").is_sampled);
}

TEST(Traceparent, MalformedFormsAreIgnored)
{
	const auto with = [](const std::string &version, const std::string &trace, const std::string &span,
						 const std::string &flags) { return version + "-" + trace + "-" + span + "-" + flags; };
	std::vector<std::string> forms{"", "00", kSampledParent + "," + kSampledParent, "cc-" + kBothIds + "-01.more"};
	for (const char *version : {"ff", "0", "000", ".0", "0.", "0A", "+0"})
		forms.push_back(with(version, kTraceHex, kSpanHex, "01"));
	for (const char *flags : {"", "1", "001", ".0", "0.", "0A", "01-", "01-more", "01."})
		forms.push_back(with("00", kTraceHex, kSpanHex, flags));
	const auto spoiled = [](const std::string &id) {
		const std::string rest = id.substr(1);
		return std::vector{
			std::string(id.size(), '0'), rest, id + "0", "." + rest, rest + "g", "A" + rest, '\0' + rest};
	};
	for (const std::string &trace : spoiled(kTraceHex))
		forms.push_back(with("00", trace, kSpanHex, "01"));
	for (const std::string &span : spoiled(kSpanHex))
		forms.push_back(with("00", kTraceHex, span, "01"));
	for (const std::string &form : forms)
		EXPECT_EQ(parse_traceparent(form), Context()) << form;
}

TEST(Tracestate, MustBeWellFormed)
{
	for (const char *state : {"a=1", "a=1 , b@c=x y,,0-_*/=!"})
		EXPECT_TRUE(is_tracestate(state)) << state;
	for (const char *state : {"", ",", "a", "=1", "a=", "A=1", "@a=1", "a=1=2", "a b=1", "a=\xff", "a=1\n"})
		EXPECT_FALSE(is_tracestate(state)) << state;
	std::string many;
	for (int i = 0; i < 32; i++)
		many += "k" + std::to_string(i) + "=1,";
	EXPECT_TRUE(is_tracestate(many));
	EXPECT_FALSE(is_tracestate(many + "z=1"));
	EXPECT_FALSE(is_tracestate("a=" + std::string(257, 'x')));
}

TEST(Sampling, TakesItsShareAndFollowsTheCaller)
{
	const auto taken = [](const Sampler &sampler, const Context &caller) {
		int count = 0;
		for (int i = 0; i < 20'000; i++)
			count += sampler.takes({random_id(), random_id()}, caller);
		return count;
	};
	const Context yes{{1, 1}, 1, true}, no{{1, 1}, 1, false};
	EXPECT_EQ(taken({0}, {}), 0);
	EXPECT_EQ(taken({1}, {}), 20'000);
	EXPECT_NEAR(taken({0.25}, {}), 5000, 500); /* eight standard deviations */
	EXPECT_EQ(taken({0, true}, yes), 20'000);
	EXPECT_EQ(taken({0}, yes), 0);
	EXPECT_EQ(taken({1, true}, no), 20'000);
	EXPECT_EQ(taken({1, true, true}, no), 0);
}

TEST(ValidText, ReplacesAndCutsBetweenCharacters)
{
	EXPECT_EQ(valid_text("aä€😀"), "aä€😀");
	EXPECT_EQ(valid_text("aä€😀", 5), "aä");
	EXPECT_EQ(valid_text("\xc0\x80 \xed\xa0\x80 \xf4\x90\x80\x80 \xe2\x82"), "?? ??? ???? ??");
}

TEST(Spans, DoNothingWithoutATrace)
{
	const Span span("alone");
	span.set_number(kDbRows, 1);
	EXPECT_FALSE(span);
	EXPECT_FALSE(current());
}

TEST(Spans, FollowRunParallelIntoItsThreads)
{
	Trace trace({.traceparent = kSampledParent});
	{
		const Span outer("outer");
		scheduling::run_parallel(40, 8, [](size_t i) {
			const Span piece("piece");
			piece.set_number(kPointsKey, static_cast<int64_t>(i));
			const Span inner("inner");
			std::this_thread::yield();
		});
	}
	const TraceRecord record = ended(trace);
	EXPECT_EQ(hex_of(record.id) + "-" + hex_of(record.caller), kBothIds);
	ASSERT_EQ(record.spans.size(), 82u);
	for (size_t i = 2; i < record.spans.size(); i++) {
		const SpanRecord &span = record.spans[i], &parent = record.spans[span.parent];
		EXPECT_EQ(parent.name, span.name == "inner" ? "piece" : "outer");
		EXPECT_TRUE(parent.start <= span.start && span.end <= parent.end);
	}
}

TEST(Spans, FailByAnExceptionAndAreCountedBeyondTheLimit)
{
	Trace trace({});
	const auto throws = [] {
		const Span span("thrown");
		throw std::runtime_error("no");
	};
	EXPECT_THROW(throws(), std::runtime_error);
	for (int i = 0; i < 300; i++)
		Span("long").set_text(kDbQuery, std::string(5000, 'x'));
	trace.root().set_number(kHttpStatus, 200);
	const TraceRecord record = ended(trace);
	ASSERT_EQ(record.spans.size(), Recorder::kMaxSpans);
	EXPECT_TRUE(record.spans[1].has_failed && !record.spans[2].has_failed);
	EXPECT_EQ(record.spans[100].text_of(kDbQuery).size(), kMaxTextBytes);
	EXPECT_EQ(record.spans.back().text_of(kDbQuery), "");
	EXPECT_NE(record.spans[0].find(kHttpStatus), nullptr);
	EXPECT_EQ(record.spans[0].find(kDroppedKey)->number, 302 - 256);
}

TEST(Spans, OfAPeerWithAnotherClockLieWithinTheirCall)
{
	for (const int64_t start : {INT64_MIN, int64_t(0), INT64_MAX - 100}) {
		std::string outcome = peer::encode_answer("S");
		peer::append_spans(&outcome, {{.start = start, .end = start + 100, .name = "served"},
									  {.parent = 7, .start = start + 10, .end = start + 30, .name = "below"}});
		Trace trace({});
		const SpanRef call = trace.root().begin_child("call");
		std::this_thread::sleep_for(std::chrono::microseconds(1));
		call.end();
		trace.recorder().adopt(call.index, peer::take_spans(&outcome));
		EXPECT_EQ(peer::decode_outcome(outcome), "S");
		const std::vector<SpanRecord> spans = ended(trace).spans;
		ASSERT_EQ(spans.size(), 4u);
		EXPECT_EQ(spans[2].end - spans[2].start, 100);
		EXPECT_EQ(spans[3].start - spans[2].start, 10);
		EXPECT_EQ(spans[3].parent, 2u);
	}
}

TEST(Spans, MayEndWithTheirLastChild)
{
	Trace trace({});
	{
		const Span shard("shard");
		trace.recorder().end_with_children(shard.index);
		shard.begin_child("call").end();
		std::this_thread::sleep_for(std::chrono::microseconds(1));
	}
	const std::vector<SpanRecord> spans = ended(trace).spans;
	EXPECT_EQ(spans[1].end, spans[2].end);
}

TEST(Spans, AreOptionalBetweenPeers)
{
	std::string outcome = peer::encode_answer("of an older peer: S");
	EXPECT_TRUE(peer::take_spans(&outcome).empty());
	EXPECT_EQ(peer::decode_outcome(outcome), "of an older peer: S");
	std::string damaged = "a size beyond the outcome: S";
	EXPECT_THROW(peer::take_spans(&damaged), std::runtime_error);

	peer::Introduction caller;
	caller.peer = 7;
	const std::string plain = peer::encode_introduction(caller);
	EXPECT_EQ(peer::decode_introduction(plain).trace, Context());
	Trace trace({});
	const peer::Introduction traced = peer::decode_introduction(plain + peer::encode_trace_wish(trace.root()));
	EXPECT_EQ(traced.peer, 7u);
	EXPECT_EQ(traced.trace, trace.recorder().context_of(0));
}

/* libcurl refuses this scheme before it opens a socket. */
config::TracingSettings without_collector()
{
	config::TracingSettings settings;
	settings.url = "none://collector";
	settings.delay_ms = 1'000'000;
	settings.sampler.ratio = 0;
	return settings;
}

void finish_request(const Arrival &arrival, bool fails = false)
{
	Trace trace(arrival);
	Span("child").set_flag(kExactKey, true);
	if (fails)
		trace.root().fail();
	trace.finish([] { return Description(); });
}

TEST(Traces, KeepWhatIsSampledFailedOrSlow)
{
	const telemetry::Traces traces(without_collector(), std::chrono::hours(1), "");
	const auto queued = [&] { return traces.export_figures().queued_spans; };
	finish_request({});
	EXPECT_EQ(queued(), 0u);
	finish_request({.traceparent = kSampledParent});
	EXPECT_EQ(queued(), 2u);
	finish_request({}, true);
	EXPECT_EQ(queued(), 4u);
	finish_request({.waits_since = std::chrono::steady_clock::now() - std::chrono::hours(2)});
	EXPECT_EQ(queued(), 7u);
}

TEST(Traces, DropWholeTracesWhenTheQueueIsFull)
{
	config::TracingSettings settings = without_collector();
	settings.queue_spans = 5;
	const telemetry::Traces traces(settings, std::chrono::hours(1), "");
	for (int i = 0; i < 10; i++)
		finish_request({.traceparent = kSampledParent});
	EXPECT_EQ(traces.export_figures().queued_spans, 4u);
	EXPECT_EQ(traces.export_figures().dropped_spans, 16u);
}

TEST(Traces, NameOnlyTheirOwnSessions)
{
	const telemetry::Traces traces(without_collector(), std::chrono::hours(1), "");
	const std::string own = "vecextd node 12345678901234567", traced = own + " " + kTraceHex;
	EXPECT_EQ(postgres::session_name(own, traced), own);
	const Trace trace({.traceparent = kSampledParent});
	EXPECT_EQ(postgres::session_name(own, own), traced);
	EXPECT_EQ(postgres::session_name(own + " and more", own + " and more"), traced);
	EXPECT_EQ(postgres::session_name(own, "vecextd index builds"), "vecextd index builds");
}

telemetry::SlowRequest slow(std::string_view kind, int body, int64_t nanoseconds)
{
	return {kind, std::to_string(body), std::make_shared<TraceRecord>(TraceRecord{{}, 0, "", {{.end = nanoseconds}}})};
}

TEST(SlowRequests, KeepTheLongestOfEachKindAndCountEqualOnes)
{
	telemetry::SlowRequests list;
	for (int i = 1; i <= 40; i++)
		list.add(slow("query", i, i));
	list.add(slow("count", 40, 1));
	list.add(slow("query", 20, 100));
	list.add(slow("query", 20, 2));
	const std::vector<telemetry::SlowRequest> all = list.longest(100, "");
	ASSERT_EQ(all.size(), 33u);
	EXPECT_EQ(std::tuple(all[0].body, all[0].count, all[0].root().end), std::tuple("20", 3u, 100));
	EXPECT_EQ(all[31].body, "9");
	EXPECT_EQ(list.longest(100, "ou").size(), 1u);
	EXPECT_EQ(list.longest(2, "").size(), 2u);
}

TEST(SlowRequests, AreLoggedWithTheSpansThatTookTheTimeThemselves)
{
	constexpr int64_t second = 1'000'000'000;
	const TraceRecord trace{
		{0, 1},
		0,
		"",
		{{.end = 10 * second, .name = "GET", .attributes = {{kRequestIdKey, ValueType::kText, 0, "a\nb"}}},
		 {.end = 9 * second, .name = "stage"},
		 {.parent = 1, .end = 7 * second, .name = "a", .attributes = {{kDbRows, ValueType::kNumber, 3}}},
		 {.parent = 1, .start = 5 * second, .end = 9 * second, .name = "b"}}};
	EXPECT_EQ(telemetry::slow_line(trace), "GET took 10.000 s: trace=" + hex_of(trace.id) +
											   " request_id=a?b rows=3 longest: stage > a 7.000 s; stage > b 4.000 s; "
											   "the request itself 1.000 s");
}

TEST(ShortBody, CutsVectorsTextsAndKeys)
{
	using api::short_body;
	EXPECT_EQ(short_body(R"({"v": [1, -2.5, 3e-1, 4, 5, 6], "m": [[1,2,3,4,5], [1]]})"),
			  R"({"v":[1,-2.5,3e-1,4],"m":[[1,2,3,4],[1]]})");
	EXPECT_EQ(short_body(R"([1,2,3,4,5,"a",true])"), R"([1,2,3,4,5,"a",true])");
	EXPECT_EQ(short_body(R"({"OpenAI-API-Key": "s", "key": "a \" b"})"), R"({"OpenAI-API-Key":"...","key":"a \" b"})");
	const std::string start = '"' + std::string(api::kShownTextBytes - 1, 'x');
	EXPECT_EQ(short_body(start + R"(\ud83d\ude00more")"), start + R"(\ud83d\ude00...")");
	std::string points = R"({"points": [{"id": 0})";
	while (points.size() < 100'000)
		points += R"(, {"id": 1, "vector": [1, 2]})";
	const std::string shown = short_body(points);
	EXPECT_TRUE(shown.starts_with(R"({"points":[{"id":0},)") && shown.size() < api::kShownBodyBytes + 100) << shown;
	for (const char *invalid : {"", "{", "[1,]", "\"\xff\"", "\"\\"})
		EXPECT_EQ(short_body(invalid), "null") << invalid;
}

class OtelSettings : public testing::Test {
protected:
	config::TracingSettings read(std::map<std::string, std::string> given, const std::string &endpoint = "")
	{
		warnings.clear();
		const auto variables = [&](const std::string &name) { return given[name.substr(5)]; };
		return config::tracing_settings(endpoint, variables, warnings);
	}

	std::vector<std::string> warnings;
};

TEST_F(OtelSettings, NameTheEndpoint)
{
	const std::pair<std::string, std::string> general{"EXPORTER_OTLP_ENDPOINT", "http://a:4318/"};
	EXPECT_EQ(read({}).url, "");
	EXPECT_EQ(read({general}).url, "http://a:4318/v1/traces");
	EXPECT_EQ(read({general, {"EXPORTER_OTLP_TRACES_ENDPOINT", "https://b/x"}}).url, "https://b/x");
	EXPECT_EQ(read({general}, "http://c/d?e=f").url, "http://c/d/v1/traces?e=f");
	EXPECT_EQ(read({{"SDK_DISABLED", "TRUE"}}, "http://c").url, "");
	EXPECT_EQ(read({general, {"TRACES_EXPORTER", "none"}}).url, "");
	EXPECT_TRUE(warnings.empty());
	EXPECT_EQ(read({general, {"EXPORTER_OTLP_PROTOCOL", "grpc"}}).url, "");
	EXPECT_EQ(warnings.size(), 1u);
	EXPECT_EQ(read({{"EXPORTER_OTLP_ENDPOINT", "a:4318"}}).url, "");
	EXPECT_EQ(warnings.size(), 1u);
}

TEST_F(OtelSettings, NameTheSampler)
{
	const auto sampler = [&](const char *name, const char *argument) {
		const Sampler found = read({{"TRACES_SAMPLER", name}, {"TRACES_SAMPLER_ARG", argument}}, "http://a").sampler;
		return std::tuple(found.ratio, found.follows_sampled, found.follows_unsampled, warnings.size());
	};
	EXPECT_EQ(sampler("", ""), std::tuple(0.01, true, false, 0u));
	EXPECT_EQ(sampler("always_on", ""), std::tuple(1, false, false, 0u));
	EXPECT_EQ(sampler("parentbased_always_off", ""), std::tuple(0, true, true, 0u));
	EXPECT_EQ(sampler("parentbased_traceidratio", "0.5"), std::tuple(0.5, true, true, 0u));
	EXPECT_EQ(sampler("traceidratio", "nan"), std::tuple(1, false, false, 1u));
	EXPECT_EQ(sampler("xray", ""), std::tuple(0.01, true, false, 1u));
}

TEST_F(OtelSettings, KeepHeadersFromAnotherHost)
{
	const auto headers_for = [this](const char *endpoint) {
		return read({{"EXPORTER_OTLP_HEADERS", "key=secret"}, {"EXPORTER_OTLP_ENDPOINT", "https://vendor:4317"}},
					endpoint)
			.headers.size();
	};
	EXPECT_EQ(headers_for(""), 1u);
	EXPECT_EQ(headers_for("https://vendor:4318/base"), 1u);
	EXPECT_EQ(headers_for("http://localhost:4318"), 0u);
}

TEST_F(OtelSettings, LeaveOutBadHeadersWithoutQuotingThem)
{
	const config::TracingSettings settings =
		read({{"EXPORTER_OTLP_HEADERS", " a = b%20c=,secret,x=secret%0A,se cret=1,y=5%"},
			  {"RESOURCE_ATTRIBUTES", "service.name=a,zone=1"},
			  {"SERVICE_NAME", "b"},
			  {"BSP_MAX_QUEUE_SIZE", "0"}},
			 "http://a");
	EXPECT_EQ(settings.headers, (std::vector<std::string>{"a: b c=", "y: 5%"}));
	EXPECT_EQ(settings.resource, (std::map<std::string, std::string>{{"service.name", "b"}, {"zone", "1"}}));
	EXPECT_EQ(settings.queue_spans, 8192u);
	EXPECT_EQ(warnings.size(), 4u);
	for (const std::string &warning : warnings)
		EXPECT_EQ(warning.find("cret"), std::string::npos) << warning;
}

} /* namespace */
} /* namespace vecext::tracing */
