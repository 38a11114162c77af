// Sends arbitrary requests to the routes of the admin API. The response must not be an internal
// error, and must be valid JSON if its media type says so.
//
// The lines of the input are: the number of a route and the value of its parameter, the query, and
// the body.

#include "goakt/base/formats/json.h"
#include "goakt/node/node.h"
#include "goakt/plugin/plugin.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/resources/stream_pump.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/router.h"
#include "tests/fuzz/driver.h"

#include <google/protobuf/wrappers.pb.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

namespace admin_fuzz {

namespace {

using google::protobuf::StringValue;

class Sink final : public goakt::Actor {
  StringValue take(const StringValue& message) { return message; }

 public:
  static constexpr auto handles = goakt::handlers(&Sink::take);
};

void require(bool holds, const goakt::server::Request& request,
             const goakt::server::Response& response) {
  if (holds) return;
  std::fprintf(stderr, "%s %s: %d %s\n", request.method.c_str(), request.path.c_str(),
               response.status, response.body.c_str());
  std::abort();
}

// The node stores the history of its operations here.
struct DataFolder {
  DataFolder() {
    if (::mkdtemp(path.data()) == nullptr) std::abort();
  }

  ~DataFolder() { std::filesystem::remove_all(path); }

  std::string path = (std::filesystem::temp_directory_path() / "goakt-fuzz-XXXXXX").string();
};

struct Target {
  Target() {
    goakt::Kinds kinds;
    goakt::Plugin plugin(kinds, "fuzz");
    plugin.actor<Sink>("sink");
    const auto settings = goakt::config::Settings::load(
        {{"remoting.enabled", "false"}, {"data.dir", folder.path}}, {});
    if (!settings) std::abort();
    auto made = goakt::node::Node::create(*settings, std::move(kinds));
    if (!made) std::abort();
    node = *std::move(made);
    if (!node->start()) std::abort();
    goakt::admin::add_routes(router, *node, admin_metrics, pump);
    for (const auto& entry : router.routes()) {
      // These requests wait by design.
      if (entry.path.find("/debug") == std::string::npos &&
          entry.path.find("/top") == std::string::npos)
        entries.push_back(entry);
    }
  }

  DataFolder folder;
  std::unique_ptr<goakt::node::Node> node;
  goakt::admin::AdminMetrics admin_metrics{16};
  goakt::admin::StreamPump pump{admin_metrics.streams};
  goakt::server::Router router;
  std::vector<goakt::server::Route> entries;
};

std::string_view take_line(std::string_view& text) {
  const auto feed = text.find('\n');
  const std::string_view line = text.substr(0, feed);
  text.remove_prefix(feed == std::string_view::npos ? text.size() : feed + 1);
  return line;
}

// Parses "a=b&c" without decoding, because decoded text may contain any byte as well.
void read_query(std::string_view text, goakt::server::Request& request) {
  while (!text.empty()) {
    const auto end = text.find('&');
    const std::string_view pair = text.substr(0, end);
    const auto equals = pair.find('=');
    request.query.emplace(
        std::string(pair.substr(0, equals)),
        equals == std::string_view::npos ? std::string() : std::string(pair.substr(equals + 1)));
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
}

}  // namespace

int test_input(const std::uint8_t* data, std::size_t size) {
  static Target target;
  std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::string_view head = take_line(input);
  if (head.empty()) return 0;
  const auto& entry =
      target.entries[static_cast<unsigned char>(head.front()) % target.entries.size()];
  goakt::server::Request request;
  request.method = entry.method;
  request.path = entry.path;
  // The rest of the first line is the value of the parameter in the path.
  for (auto at = request.path.find('{'); at != std::string::npos;
       at = request.path.find('{', at + 1)) {
    const auto end = request.path.find('}', at);
    std::string value(head.substr(1));
    if (value.empty()) value = "a";
    for (char& c : value)
      if (c == '/' || c == '{') c = '-';
    request.path.replace(at, end - at + 1, value);
  }
  request.role = goakt::server::Role::admin;
  read_query(take_line(input), request);
  request.body = input;
  const goakt::server::Response response = target.router.dispatch(request);
  require(response.status < 500 || response.status == 501, request, response);
  if (response.content_type == goakt::server::kJsonType ||
      response.content_type == goakt::server::kProblemType)
    require(goakt::Json::parse(response.body).has_value(), request, response);
  return 0;
}

const fuzz::Registration registration("admin", test_input);

}  // namespace admin_fuzz
