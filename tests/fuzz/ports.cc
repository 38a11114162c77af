#include "tests/fuzz/ports.h"

#include "goakt/base/text.h"
#include "goakt/config/settings.h"
#include "goakt/node/node.h"
#include "goakt/plugin/plugin.h"
#include "goakt/remote/wire/protobuf_compat.h"
#include "goakt/server/admin/service.h"
#include "goakt/server/api/service.h"
#include "goakt/server/common/auth/tokens.h"
#include "tests/fuzz/amplify.h"
#include "tests/fuzz/budget.h"
#include "tests/fuzz/driver.h"
#include "tests/fuzz/round_trip.h"

#include <google/protobuf/any.pb.h>
#include <google/protobuf/field_mask.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/type.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace fuzz {

namespace {

namespace pb = google::protobuf;

// Replies with its message, so that printing is measured as well as parsing.
class Mirror final : public goakt::Actor {
  template <class T>
  T reflect(const T& message) {
    return message;
  }

 public:
  static constexpr auto handles = goakt::handlers(
      &Mirror::reflect<pb::StringValue>, &Mirror::reflect<pb::FieldMask>, &Mirror::reflect<pb::Any>,
      &Mirror::reflect<pb::Struct>, &Mirror::reflect<pb::Value>, &Mirror::reflect<pb::Type>);
  static constexpr auto exposes =
      goakt::messages<pb::StringValue, pb::FieldMask, pb::Any, pb::Struct, pb::Value, pb::Type>();
};

template <class T>
T required(goakt::Result<T> result) {
  if (!result) std::fprintf(stderr, "%s\n", result.error().message().c_str());
  require(result.has_value());
  return *std::move(result);
}

// The data directory of a node, with its tokens. Each token is the name of its role.
struct NodeFolder {
  NodeFolder() {
    require(::mkdtemp(path.data()) != nullptr);
    std::ofstream tokens(path + "/tokens");
    for (const char* role : {"operator", "viewer", "caller=mirror"})
      tokens << role << ":fuzz:" << goakt::hex_encode(goakt::server::sha256(role)) << '\n';
  }

  ~NodeFolder() { std::filesystem::remove_all(path); }

  std::string path = (std::filesystem::temp_directory_path() / "goakt-fuzz-XXXXXX").string();
};

// A node with both ports, the actor "a" and the kind of grain "mirror".
class ServedNode {
 public:
  ServedNode() {
    goakt::protobuf_compat::silence_log();  // as in goaktd
    goakt::Kinds kinds;
    goakt::Plugin plugin(kinds, "fuzz");
    plugin.actor<Mirror>("echo");
    plugin.grain<Mirror>("mirror", {});
    settings_ =
        required(goakt::config::Settings::load({{"remoting.enabled", "false"},
                                                {"data.dir", folder_.path},
                                                {"admin.socket", ""},
                                                {"admin.listen", "127.0.0.1:0"},
                                                {"admin.loopback-role", "none"},
                                                {"admin.rate", "0"},
                                                {"admin.token-file", folder_.path + "/tokens"},
                                                {"api.listen", "127.0.0.1:0"},
                                                {"api.loopback-role", "none"}},
                                               {}));
    node_ = required(goakt::node::Node::create(settings_, std::move(kinds)));
    require(node_->start().has_value());
    goakt::operations::SpawnRequest spawn;
    spawn.name = "a";
    spawn.kind = "echo";
    required(node_->spawner().spawn(spawn));
    admin_ = required(goakt::admin::Service::listen(settings_, *node_));
    api_ = required(goakt::api::Service::listen(settings_, *node_));
    admin_->open();
    api_->open();
  }

  std::uint16_t number_of(Port port) const {
    const std::string url = port == Port::admin ? admin_->urls().front() : api_->url();
    return static_cast<std::uint16_t>(std::stoi(url.substr(url.rfind(':') + 1)));
  }

 private:
  NodeFolder folder_;
  goakt::config::Settings settings_;
  std::unique_ptr<goakt::node::Node> node_;
  std::unique_ptr<goakt::admin::Service> admin_;
  std::unique_ptr<goakt::api::Service> api_;
};

// Returns "" for a stranger. The role admin is left out, because it can write files and stop the
// process.
std::string_view token_for(char letter) {
  return letter == 'o'   ? "operator"
         : letter == 'v' ? "viewer"
         : letter == 'c' ? "caller=mirror"
                         : "";
}

// `text` has the method and the target, further headers, an empty line and the body.
std::string http_request(std::string_view text, std::string_view token) {
  const auto take_line = [&text] {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    return line;
  };
  std::string request = std::string(take_line()) + " HTTP/1.1\r\nHost: localhost\r\n";
  if (!token.empty()) request.append("Authorization: Bearer ").append(token).append("\r\n");
  for (std::string_view line = take_line(); !line.empty(); line = take_line())
    request.append(line).append("\r\n");
  // Of two headers with one name, the first counts.
  request += "Content-Type: application/json\r\nContent-Length: " + std::to_string(text.size());
  return request.append("\r\n\r\n").append(text);
}

}  // namespace

void fuzz_port(Port port, std::string_view input) {
  if (input.size() < 3) return;
  const std::string_view token = token_for(input[0]);
  const std::size_t size = std::size_t{2000} << (static_cast<unsigned char>(input[1]) + 2) % 10;
  const std::string request = http_request(amplify(input.substr(3), size), token);
  if (request.find("/top") != std::string::npos) return;  // It waits by design.

  // The node is destroyed before the statics that its start has created.
  static std::optional<ServedNode>& node = []() -> std::optional<ServedNode>& {
    const ServedNode first;
    static std::optional<ServedNode> instance;
    return instance;
  }();
  if (!node) node.emplace();
  std::string response;
  // The body of a stranger must cost nothing.
  run_within_budget(token.empty() ? 0 : request.size(),
                    [&] { response = round_trip(node->number_of(port), request); });

  const bool has_changed = response.starts_with("HTTP/1.1 2") &&
                           (request.starts_with("P") || request.starts_with("DELETE"));
  if (response.starts_with("HTTP/1.1 500") || (has_changed && token.empty())) {
    std::fprintf(stderr, "%.2000s\n", response.c_str());
    std::abort();
  }
  // Actors and schedules of earlier inputs must not count against the budget of later ones.
  if (has_changed && port == Port::admin) node.reset();
}

}  // namespace fuzz
