#include "goakt/server/admin/forwarding/stream_relay.h"

#include "goakt/node/operations/local_node.h"
#include "goakt/remote/peer_client.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/ring_source.h"

#include <memory>
#include <string>
#include <utility>

namespace goakt::admin {

namespace {

// This is no route, so only other nodes reach it.
constexpr const char* kRelayedStreamPath = "/members/stream";
constexpr std::chrono::seconds kRelayedBatchTimeout{20};

// Fetches a stream from another member, one batch per request, so that this node can relay the
// stream to its client. The destructor tells that member to close the stream.
class RelayedSource {
 public:
  RelayedSource(remote::Client& client, HostPort member, std::string id)
      : client_(client), member_(std::move(member)), id_(std::move(id)) {}

  ~RelayedSource() { call("DELETE", {}); }

  RelayedSource(const RelayedSource&) = delete;
  RelayedSource& operator=(const RelayedSource&) = delete;

  // See StreamPump::Source.
  Duration fill(StreamBatch& batch) {
    if (!fetching_) fetching_ = call("GET", batch.format);
    if (!fetching_->is_done()) return kSmallRingPause;
    auto response = std::exchange(fetching_, nullptr)->wait();
    // The request is not retried, because its batch may have been lost.
    if (!response || response->status != 200) {
      batch.end = "";
      return Duration::zero();
    }
    batch.text += response->body;
    if (response->headers.contains("end")) batch.end = response->headers["end"];
    return response->body.empty() ? kLargeRingPause : Duration::zero();
  }

 private:
  using Outcome = Completion<remote::AdminResponse>;

  std::shared_ptr<Outcome> call(const char* method, ObjectWriter::Format format) const {
    remote::AdminRequest request{.method = method, .path = kRelayedStreamPath};
    request.query["id"] = id_;
    if (format == ObjectWriter::Format::events) request.query["events"];
    return Outcome::of([&](auto done) {
      client_.call(member_, request, kRelayedBatchTimeout).then(std::move(done));
    });
  }

  remote::Client& client_;
  const HostPort member_;
  const std::string id_;
  std::shared_ptr<Outcome> fetching_;
};

}  // namespace

HandlerResult relay_stream(const Request& request, const cluster::Member& member,
                           const operations::LocalNode& node, StreamPump& pump) {
  Response response = ask_member(request, member, node);
  if (response.status != 200 || request.dry_run) return response;
  return relay_parked_stream(request, response, member.address(), node, pump);
}

StreamPump::Source parked_source(const Response& parked, const HostPort& member,
                                 const operations::LocalNode& node) {
  const auto source = std::make_shared<RelayedSource>(
      *node.client(), member, Json::parse(parked.body).value_or(Json()).text("stream"));
  return std::bind_front(&RelayedSource::fill, source);
}

HandlerResult relay_parked_stream(const Request& request, const Response& parked,
                                  const HostPort& member, const operations::LocalNode& node,
                                  StreamPump& pump) {
  return pump.respond(request, parked_source(parked, member, node));
}

HandlerResult offer_stream(const Request& request, StreamPump::Source source, StreamPump& pump) {
  if (!request.is_forwarded) return pump.respond(request, std::move(source));
  return pump.park(request, std::move(source));
}

bool is_for_relayed_stream(const remote::AdminRequest& request) {
  return request.path == kRelayedStreamPath;
}

remote::AdminResponse serve_relayed_stream(const remote::AdminRequest& request, StreamPump& pump) {
  using Format = ObjectWriter::Format;
  const std::string id(Request::value_of(request.query, "id"));
  if (request.method == "DELETE") pump.drop(id);
  auto batch = pump.poll(id, request.query.contains("events") ? Format::events : Format::lines);
  if (!batch) return {.status = 404};
  if (batch->text.size() > remote::AdminRequest::kMaxBody) return {.status = 413};
  remote::AdminResponse response{.status = 200, .body = std::move(batch->text)};
  if (batch->end) response.headers["end"] = *batch->end;
  return response;
}

}  // namespace goakt::admin
