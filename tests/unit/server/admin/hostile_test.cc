#include "goakt/base/formats/json.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/resources/stream_pump.h"
#include "goakt/server/admin/routes/routes.h"
#include "tests/unit/server/admin/running_node.h"

#include <array>

namespace hostile_test {

using namespace goakt;
using namespace goakt::admin;

namespace {

constexpr std::array kMethods = {"GET",    "HEAD",    "POST", "PUT", "PATCH",
                                 "DELETE", "OPTIONS", "BREW", "get", ""};

// With every parameter of the path replaced.
std::string filled(std::string path, std::string_view value) {
  for (auto at = path.find('{'); at != std::string::npos; at = path.find('{', at + value.size())) {
    path.replace(at, path.find('}', at) - at + 1, value);
  }
  return path;
}

// Known by their work: they would look at every thread a thousand times.
bool takes_its_time(const Route& entry) {
  return entry.path.starts_with("/v1/debug");
}

class Hostile {
 public:
  Hostile() { add_routes(router_, running_.node(), admin_metrics_, pump_); }

  std::vector<Route> entries() const {
    std::vector<Route> entries(router_.routes().begin(), router_.routes().end());
    std::erase_if(entries, takes_its_time);
    REQUIRE(entries.size() > 50);
    return entries;
  }

  // The response is JSON and never an internal error.
  void send(const std::string& method, const std::string& path, const std::string& body,
            StringMap query = {}) {
    Request request;
    request.method = method;
    request.path = path;
    request.role = Role::admin;
    request.body = body;
    request.query = std::move(query);
    request.query.emplace("windowMs", "10");  // of top
    const Response response = router_.dispatch(request);
    INFO(method << " " << path << "\n" << body << "\n" << response.body);
    CHECK((response.status < 500 || response.status == 501));
    if (response.content_type == kProblemType) CHECK(Json::parse(response.body).has_value());
  }

 private:
  Running running_;
  AdminMetrics admin_metrics_{16};
  StreamPump pump_{admin_metrics_.streams};
  Router router_;
};

}  // namespace

TEST_CASE("no route fails on a method that it does not have") {
  Hostile node;
  for (const auto& entry : node.entries())
    for (const char* method : kMethods) node.send(method, filled(entry.path, "a"), "{}");
}

TEST_CASE("no route fails on an unknown name") {
  Hostile node;
  const std::string nul("a\0b", 3);
  const std::string long_one(300, 'x');
  for (const auto& entry : node.entries())
    for (const std::string& value :
         {nul, long_one, std::string(".."), std::string("\xff\xfe"),
          std::string("GoAktUserGuardian"), std::string("a/b"), std::string("-1")})
      node.send(entry.method, filled(entry.path, value), "{}");
}

TEST_CASE("no route fails on an invalid body") {
  Hostile node;
  const std::string deep = std::string(2'000, '[') + std::string(2'000, ']');
  for (const auto& entry : node.entries())
    for (const std::string& body :
         {std::string(), std::string("["), std::string("null"), std::string("[]"),
          std::string("\"x\""), std::string("1e999"), std::string("\xff\xfe\x00", 3), deep,
          std::string(R"({"name":5,"kind":[],"count":-1,"forMs":1e300,"ids":"x","type":{}})"),
          std::string(R"({"type":"google.protobuf.Any","message":{"@type":"x/y"}})"),
          std::string(R"({"to":"a","type":"","raw":"?","meta":[],"descriptors":"AAAA"})")})
      node.send(entry.method, filled(entry.path, "a"), body);
}

TEST_CASE("no route fails on an invalid cursor, number or filter") {
  Hostile node;
  using Query = StringMap;
  for (const auto& entry : node.entries())
    for (const Query& query :
         {Query{{"page", "AAAA"}}, Query{{"page", "%%%"}}, Query{{"page", std::string(5'000, 'A')}},
          Query{{"limit", "-1"}, {"rows", "1e9"}, {"depth", "x"}},
          Query{{"limit", "99999999999999999999"}, {"maxChildren", "0"}},
          Query{{"filter", "name~((((("}, {"sort", "-"}},
          Query{{"filter", ",,,=,"}, {"fields", "...,,a.b.c"}},
          Query{{"since", "never"}, {"type", ",,"}}, Query{{"node", "nowhere:1"}},
          Query{{"node", ""}, {"consistency", "both"}, {"by", "weight"}}})
      node.send(entry.method, filled(entry.path, "a"), "{}", query);
}

}  // namespace hostile_test
