#include "tests/simulation/goaktd/servers/etcd_server.h"

#include "goakt/base/text.h"
#include "tests/simulation/goaktd/os/network.h"

#include <chrono>
#include <netinet/in.h>
#include <optional>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

namespace sim::goaktd {

namespace {

namespace etcd = goakt::etcd;
using goakt::Json;

constexpr std::uint16_t kEtcdPort = 2379;

struct HttpRequest {
  std::string path;
  Json body;
};

// A client sends its next request only after the response.
std::optional<HttpRequest> read_request(int connection) {
  for (std::string text;;) {
    char buffer[4096];
    const auto size = ::read(connection, buffer, sizeof buffer);
    if (size <= 0) return std::nullopt;
    text.append(buffer, static_cast<std::size_t>(size));
    const std::size_t body = text.find("\r\n\r\n");
    if (body == std::string::npos) continue;
    if (auto json = Json::parse(std::string_view(text).substr(body))) {
      const std::size_t path = text.find('/');
      return HttpRequest{text.substr(path, text.find(' ', path) - path), *std::move(json)};
    }
  }
}

bool write_text(int connection, const std::string& text) {
  return ::write(connection, text.data(), text.size()) >= 0;
}

std::string bytes_at(const Json& json, std::string_view path) {
  return goakt::base64_decode(json.text(path)).value_or("");
}

std::int64_t number_at(const Json& json, std::string_view path) {
  return std::stoll(json.text(path, "0"));
}

// The clients ask only for ranges of keys that have one prefix.
std::string prefix_of(const Json& range) {
  std::string prefix = bytes_at(range, "range_end");
  --prefix.back();
  return prefix;
}

Json to_json(const etcd::KeyValue& entry) {
  return {{"key", goakt::base64_encode(entry.key)},
          {"value", goakt::base64_encode(entry.value)},
          {"mod_revision", std::to_string(entry.revision)},
          {"lease", std::to_string(entry.lease)}};
}

etcd::Condition condition_of(const Json& compare) {
  const bool is_any = compare.text("result") == "GREATER" || compare.text("target") == "VALUE";
  return {bytes_at(compare, "key"),
          is_any ? etcd::Condition::kAnyRevision : number_at(compare, "mod_revision"),
          bytes_at(compare, "value")};
}

etcd::Write write_of(const Json& operation) {
  const Json* const put = operation.find("request_put");
  if (put == nullptr) return {bytes_at(operation, "request_delete_range.key")};
  return {bytes_at(*put, "key"), bytes_at(*put, "value"), number_at(*put, "lease"),
          put->is_true("ignore_lease")};
}

}  // namespace

EtcdServer::EtcdServer(os::Host& host) : host_(host) {
  model_.on_revision = [this] { os::wake(&model_); };
  start();
}

std::string EtcdServer::url() const {
  return "http://" + os::address_text(host_) + ":" + std::to_string(kEtcdPort);
}

void EtcdServer::start() {
  model_.back_up()();  // The leases begin again.
  process_ = &os::start_process(host_, [this]() -> int {
    os::start_thread(os::this_process(), [this] {
      for (;; os::sleep(std::chrono::milliseconds(500))) model_.expire();
    });
    const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
    const sockaddr_in address{AF_INET, htons(kEtcdPort), {}, {}};
    if (::bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
      return 1;
    ::listen(listener, 0);
    for (;;)
      os::start_thread(os::this_process(),
                       [this, connection = ::accept4(listener, nullptr, nullptr, 0)] {
                         serve(connection);
                         ::close(connection);
                       });
  });
}

void EtcdServer::serve(int connection) {
  while (const auto request = read_request(connection)) {
    if (request->path == "/v3/watch")
      return stream_changes(connection, *request->body.find("create_request"));
    const auto response = respond(request->path, request->body);
    const bool is_missing = !response && response.error().is(goakt::ErrorCode::address_not_found);
    const std::string body =
        response ? response->dump()
                 : Json{{"code", is_missing ? "5" : "3"}, {"message", response.error().message()}}
                       .dump();
    write_text(connection, std::string("HTTP/1.1 ") + (response ? "200 OK" : "400 Bad Request") +
                               "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
                               body);
  }
}

Json EtcdServer::header() const {
  return {{"revision", std::to_string(model_.revision())}};
}

goakt::Result<Json> EtcdServer::respond(const std::string& path, const Json& request) {
  if (path == "/v3/kv/txn") return run_transaction(request);
  if (path == "/v3/kv/range") return read_range(request);
  if (path == "/v3/lease/grant")
    return Json{
        {"ID", std::to_string(model_.grant(std::chrono::seconds(number_at(request, "TTL"))))}};
  const etcd::LeaseId lease = number_at(request, "ID");
  if (path == "/v3/lease/keepalive")
    return Json{
        {"result", {{"ID", std::to_string(lease)}, {"TTL", model_.keep_alive(lease) ? "1" : "0"}}}};
  GOAKT_CHECK(model_.revoke(lease));
  return Json::object();
}

// It is a batch of reads, or of transactions whose writes share one revision.
goakt::Result<Json> EtcdServer::run_transaction(const Json& request) {
  Json responses = Json::array();
  etcd::Transaction all;
  for (const Json& operation : request.items("success")) {
    if (const Json* const range = operation.find("request_range")) {
      responses.push_back({{"response_range", read_range(*range)}});
      continue;
    }
    etcd::Transaction test;
    for (const Json& compare : operation.items("request_txn.compare"))
      test.conditions.push_back(condition_of(compare));
    const bool succeeds = model_.commit(test)->succeeded;
    Json reads = Json::array();
    for (const Json& step :
         operation.items(succeeds ? "request_txn.success" : "request_txn.failure"))
      if (succeeds)
        all.writes.push_back(write_of(step));
      else
        reads.push_back({{"response_range", read_range(*step.find("request_range"))}});
    responses.push_back({{"response_txn", {{"succeeded", succeeds}, {"responses", reads}}}});
  }
  GOAKT_CHECK(model_.commit(all));
  return Json{{"header", header()}, {"responses", responses}};
}

Json EtcdServer::read_range(const Json& request) const {
  const std::string first = bytes_at(request, "key");
  const bool is_single = request.find("range_end") == nullptr;
  const auto limit = static_cast<std::size_t>(number_at(request, "limit"));
  std::vector<Json> entries;
  for (const etcd::KeyValue& entry : model_.list(is_single ? first : prefix_of(request)))
    if (is_single ? entry.key == first : entry.key >= first) entries.push_back(to_json(entry));
  const bool has_more = !is_single && entries.size() > limit;
  if (has_more) entries.resize(limit);
  return {{"header", header()}, {"kvs", std::move(entries)}, {"more", has_more}};
}

void EtcdServer::stream_changes(int connection, const Json& request) {
  const auto send = [&](Json result) {
    return write_text(connection, Json{{"result", result.set("header", header())}}.dump() + "\n");
  };
  write_text(connection, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n");
  send({{"created", true}});
  etcd::Revision next = number_at(request, "start_revision");
  for (next = next == 0 ? model_.revision() + 1 : next;; os::wait(&model_)) {
    const bool only_deletions = !request.items("filters").empty();
    const etcd::WatchResponse changes = model_.changes(next, prefix_of(request), only_deletions);
    std::vector<Json> events;
    for (const etcd::Event& event : changes.events)
      events.push_back({{"type", event.deleted ? "DELETE" : "PUT"}, {"kv", to_json(event.entry)}});
    if (!events.empty() && !send({{"events", std::move(events)}})) return;
    next = std::max(next, model_.revision() + 1);
  }
}

}  // namespace sim::goaktd
