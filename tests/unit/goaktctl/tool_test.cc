#include "commands/secrets.h"
#include "contexts.h"
#include "output/jq.h"
#include "output/schema.h"
#include "requests/metric_text.h"
#include "requests/query.h"
#include "settings.h"

#include <doctest/doctest.h>

namespace tool_test {

using namespace goaktctl;

TEST_CASE(
    "settings are taken from flag, environment variable, context and default, in this order") {
  Context context;
  context.name = "prod";
  context.values = {{"timeout", {"3s"}}, {"endpoints", {"http://a:1", "http://b:2"}}};
  const auto none = [](const char*) { return std::optional<std::string>(); };
  const auto some = [](const char* name) {
    return std::string_view(name) == "GOAKTCTL_TIMEOUT" ? std::optional<std::string>("2s")
                                                        : std::nullopt;
  };
  using std::chrono::milliseconds;
  CHECK(Settings::resolve({}, none, nullptr).duration("timeout") == milliseconds(10'000));
  CHECK(Settings::resolve({}, none, &context).duration("timeout") == milliseconds(3'000));
  CHECK(Settings::resolve({}, some, &context).duration("timeout") == milliseconds(2'000));
  const Settings given = Settings::resolve({{"timeout", {"1s"}}}, some, &context);
  CHECK(given.duration("timeout") == milliseconds(1'000));
  CHECK(given.at("timeout").origin == Origin::flag);
  CHECK(given.at("endpoints").values.size() == 2);
  CHECK(given.at("endpoints").origin == Origin::context);
  CHECK(!given.error());
}

TEST_CASE("the credentials of a context are used only for its own endpoints") {
  const auto none = [](const char*) { return std::optional<std::string>(); };
  const Context context{
      "prod", {{"endpoints", {"https://a:4258", "https://b:4258"}}, {"token", {"s3cret"}}}};
  const auto token = [&](const GivenFlags& given) {
    return Settings::resolve(given, none, &context).text("token");
  };
  CHECK(token({}) == "s3cret");
  CHECK(token({{"endpoints", {"https://b:4258"}}}) == "s3cret");
  CHECK(token({{"endpoints", {"https://b:4258,https://a:4258"}}}) == "s3cret");
  CHECK(token({{"endpoints", {"http://elsewhere:4258"}}}).empty());
  CHECK(token({{"endpoints", {"https://a:4258,http://elsewhere:4258"}}}).empty());
  CHECK(token({{"endpoints", {"http://elsewhere:4258"}}, {"token", {"other"}}}) == "other");
  const auto variable = [](const char* name) {
    return std::string_view(name) == "GOAKTCTL_ENDPOINTS" ? std::optional<std::string>("http://c")
                                                          : std::nullopt;
  };
  const Settings settings = Settings::resolve({}, variable, &context);
  CHECK(settings.text("token").empty());
  CHECK(settings.dropped_credentials() == std::vector<std::string>{"token"});
}

TEST_CASE("an invalid setting is reported with its source") {
  const auto none = [](const char*) { return std::optional<std::string>(); };
  const auto wrong = [&](const char* key, const char* value) {
    return Settings::resolve({{key, {value}}}, none, nullptr).error().value_or("");
  };
  CHECK(wrong("timeout", "soon").starts_with("--timeout: \"soon\" is not a duration"));
  CHECK(wrong("retries", "-1").starts_with("--retries"));
  CHECK(wrong("color", "red") == "--color: \"red\" must be one of auto, always, never");
  CHECK(wrong("timeout", "5s").empty());
}

TEST_CASE("an actor is identified by name, by the output of -o name, or by address") {
  CHECK(actor_target("order-7") == "/v1/actors/order-7");
  CHECK(actor_target("actor/order-7", "/ask") == "/v1/actors/order-7/ask");
  CHECK(actor_target("orders/order-7") == "/v1/actors/orders%2Forder-7");
  CHECK(actor_target("goakt://sys@10.0.0.3:50052/orders/order-7") ==
        "/v1/actors/%2Forders%2Forder-7?node=10.0.0.3%3A50052");
  // A leading slash requires an exact match.
  CHECK(actor_target("goakt://sys@10.0.0.3:50052/a") == "/v1/actors/%2Fa?node=10.0.0.3%3A50052");
  CHECK(exact_actor_target("actor/a") == "/v1/actors/%2Fa");
  CHECK(exact_actor_target("goakt://sys@h:1/a") == actor_target("goakt://sys@h:1/a"));
  const Json child = {{"name", "a"}, {"parent", "q"}};
  CHECK(id_of(schema_of("actor"), child) == "q/a");
  CHECK(id_of(schema_of("ActorRate"), child) == "q/a");
  CHECK(id_of(schema_of("actor"), {{"name", "a"}}) == "a");
  CHECK(Query("/v1/a?x=1").add("b", "c d").add("empty", "").target() == "/v1/a?x=1&b=c%20d");
}

TEST_CASE("jq returns each result once and reports errors") {
  std::string error;
  const auto jq = Jq::compile(".items[].name", error);
  REQUIRE(jq);
  std::vector<std::string> got;
  const auto take = [&](std::string_view result) { got.emplace_back(result); };
  CHECK(jq->run(R"({"items":[{"name":"a"},{"name":1}]})", take, error));
  CHECK(got == std::vector<std::string>{"a", "1"});
  CHECK(!jq->run("5", take, error));
  CHECK(error.find("index") != std::string::npos);
  CHECK(!Jq::compile(".items[", error));
  CHECK(!error.empty());
  // These crash if the callbacks and the library path are not set.
  for (const char* program : {"input", "debug", "inputs"}) {
    const auto risky = Jq::compile(program, error);
    REQUIRE(risky);
    risky->run("{}", take, error);
  }
  CHECK(!Jq::compile("import \"x\" as x; .", error));
  CHECK(!Jq::compile(R"(include "x" {search: "$ORIGIN/y"}; .)", error));
}

TEST_CASE("jq prints large integers exactly, or not at all") {
  std::string error;
  std::string got;
  const auto take = [&](std::string_view result) { got += result; };
  const auto jq = Jq::compile(".a", error);
  REQUIRE(jq);
  const std::string exact = R"([9007199254740993,-1700000000123456789,"\"9007199254740992",1.5])";
  CHECK(jq->run(R"({"a":)" + exact + "}", take, error));
  CHECK(got == exact);
  got.clear();
  // jq 1.6 has one value for both.
  const bool has_run = jq->run(R"({"a":9007199254740993,"b":9007199254740992})", take, error);
  CHECK(got == (has_run ? "9007199254740993" : ""));
}

// Returns the results of a program, or "failed" if it has reported an error.
std::string filtered(const char* program, std::string_view json) {
  std::string error;
  std::string got;
  const auto jq = Jq::compile(program, error);
  REQUIRE(jq);
  const auto take = [&](std::string_view result) { got += result; };
  const bool has_run = jq->run(json, take, error);
  CHECK(has_run == error.empty());
  return has_run ? got : "failed";
}

TEST_CASE("jq keeps large integers that a program puts into strings") {
  const char* const json =
      R"({"a":9007199254740993,"b":-1700000000123456789,"c":100000000000000001})";
  CHECK(filtered(R"jq("cart-\(.a).\(.a)")jq", json) == "cart-9007199254740993.9007199254740993");
  CHECK(filtered(R"jq("1.\(.a)\u0001\(.a)")jq", json) ==
        "1.9007199254740993\1"
        "9007199254740993");
  CHECK(filtered("[.b, .c] | @tsv", json) == "-1700000000123456789\t100000000000000001");
  CHECK(filtered("{id: (.a | tostring)}", json) == R"({"id":"9007199254740993"})");
  const std::string one =
      filtered(".a | tostring", R"({"a":9007199254740993,"b":9007199254740992})");
  CHECK((one == "9007199254740993" || one == "failed"));
}

TEST_CASE("jq has no further inputs, and an error without a message is an error") {
  CHECK(filtered("[., inputs]", "1") == "[1]");
  CHECK(filtered("error(.)", R"("")") == "failed");
  CHECK(filtered("halt_error", R"("")") == "failed");
}

TEST_CASE("the Prometheus text format is parsed into samples with type, labels and value") {
  const auto samples = read_metrics(
      "# HELP goakt_actors Actors by kind.\n# TYPE goakt_actors gauge\n"
      "goakt_actors{kind=\"demo.echo\"} 3\n"
      "# TYPE h histogram\nh_bucket{le=\"+Inf\"} 2\nh_sum 1.5\nplain 1e3 1700000000\n"
      "quoted{a=\"x\\\"y\\\\z\"} 1\nbad{a=\"x 1\nworse\n");
  REQUIRE(samples.size() == 5);
  CHECK(samples[0].number("value") == 3);
  CHECK(samples[0].text("labels.kind") == "demo.echo");
  CHECK(samples[0].text("type") == "gauge");
  CHECK(samples[1].text("type") == "histogram");
  CHECK(samples[2].number("value") == 1.5);
  CHECK(samples[3].number("value") == 1000);
  CHECK(samples[4].text("labels.a") == "x\"y\\z");
}

TEST_CASE("secrets are masked at every depth and in lists of settings") {
  auto document = Json::parse(R"({
    "items": [{"key": "etcd.password", "value": "hunter2"},
              {"key": "admin.token-file", "value": "hunter2", "default": ""},
              {"key": "discovery.consul.token", "value": "hunter2"},
              {"key": "tls.key", "value": "hunter2"},
              {"key": "log.level", "value": "info"}],
    "nested": {"apiToken": "hunter2", "client-secret": ["hunter2"], "PASSWORD": {"a": "hunter2"}},
    "api_key": "hunter2", "pwd": "hunter2", "Authorization": "hunter2"})");
  REQUIRE(document);
  mask_secrets(*document);
  const std::string text = document->dump();
  CHECK(text.find("hunter2") == std::string::npos);
  CHECK(text.find("\"info\"") != std::string::npos);
  CHECK(text.find("etcd.password") != std::string::npos);
}

}  // namespace tool_test
