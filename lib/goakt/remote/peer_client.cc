#include "goakt/remote/peer_client.h"

#include "goakt/actor/system.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/remote/internal/client_connection.h"
#include "goakt/remote/internal/endpoints.h"
#include "goakt/remote/internal/remote_endpoint.h"
#include "goakt/remote/internal/response.h"
#include "goakt/remote/wire/metadata.h"

#include <google/protobuf/message_lite.h>

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

namespace goakt::remote {

namespace {

ClientOptions complete(ClientOptions options) {
  if (!options.serializers) options.serializers = std::make_shared<wire::Serializers>();
  return options;
}

using CallOutcome = Completion<duplex::Message>;

Result<net::Bytes> request_frame(const google::protobuf::MessageLite& request,
                                 std::vector<wire::Header> headers, Duration timeout,
                                 const ClientOptions& options) {
  const wire::Metadata metadata{std::move(headers), timeout};
  wire::Buffer bytes;
  GOAKT_CHECK(wire::append_frame(bytes, request, &metadata, options.max_frame_size));
  return net::Bytes::own(std::move(bytes));
}

}  // namespace

Client::Client(ActorSystem& system, std::shared_ptr<Dialer> dialer, ClientOptions options)
    : runtime_(system),
      options_(complete(std::move(options))),
      endpoints_(std::make_shared<Endpoints>(runtime_, std::move(dialer), options_)) {}

Client::~Client() {
  close(Duration::zero());
}

Result<Pid> Client::pid_of(const Address& address) {
  if (address.text().starts_with(runtime_.prefix())) {
    const std::string_view path = address.qualified_name();
    const std::size_t parents = address.has_parent() ? path.rfind('/') : 0;
    if (const Pid local = runtime_.actors().find(path.substr(0, parents), address.name()))
      return local;
    return unexpected(errors::actor_not_found(address.text()));
  }
  return endpoints_->handles().find_or_add(address.text(), [&] { return remote_actor(address); });
}

Result<RemoteActor> Client::remote_actor(const Address& address) {
  if (address.port() <= 0 || address.port() > std::numeric_limits<std::uint16_t>::max())
    return fail(ErrorCode::invalid_argument, address.text() + " has no valid port");
  auto endpoint = endpoints_->find_or_add(
      std::string(address.host()), static_cast<std::uint16_t>(address.port()), kMaxEndpoints);
  if (!endpoint)
    return fail(ErrorCode::invalid_argument, "cannot address " + address.text() +
                                                 ": this node is in contact with " +
                                                 std::to_string(kMaxEndpoints) + " nodes already");
  return RemoteActor{address, std::move(endpoint)};
}

void Client::begin(const HostPort& node, std::shared_ptr<wire::AnyCall> call, Duration timeout) {
  auto messages = call->encode(node);
  if (!messages) return call->finish(unexpected(std::move(messages).error()));
  auto frame = request_frame(*messages->request, std::move(messages->headers), timeout, options_);
  if (!frame) return call->finish(unexpected(std::move(frame).error()));
  const auto pending =
      std::make_shared<CallOutcome>([call = std::move(call), response = messages->response](
                                        const Result<duplex::Message>& received) {
        call->finish(read_response(received, *response));
      });
  const TimePoint deadline = time_after(runtime_.clock().now(), timeout);
  const auto endpoint = endpoints_->find_or_add(node.host, node.port);
  if (!messages->follows_tells)
    return endpoint->call(*std::move(frame), deadline, CallOutcome::callback_of(pending));
  // A shorter deadline on that connection would close it.
  runtime_.tasks().at(deadline, [weak = std::weak_ptr(pending)] {
    if (const auto late = weak.lock()) late->finish(fail(ErrorCode::request_timeout));
  });
  endpoint->call_with_tells(*std::move(frame), CallOutcome::callback_of(pending));
}

bool Client::prepare_wait(const std::function<bool()>& is_ready, Duration timeout) {
  return runtime_.tasks().prepare_wait(is_ready, timeout);
}

void Client::send(const std::string& host, std::uint16_t port,
                  const google::protobuf::MessageLite& request, Duration timeout,
                  Callback<duplex::Message> done, const MessageContext* context) {
  auto frame = request_frame(request, wire::headers_of(context), timeout, options_);
  if (!frame) return done(unexpected(std::move(frame).error()));
  endpoints_->find_or_add(host, port)
      ->call(*std::move(frame), time_after(runtime_.clock().now(), timeout),
             CallOutcome::callback_of(std::make_shared<CallOutcome>(std::move(done))));
}

std::uint64_t Client::lost_connections(const std::string& host, std::uint16_t port) {
  return endpoints_->find_or_add(host, port)->lost_connections();
}

void Client::fail_open_calls(const HostPort& node, const Error& why) {
  endpoints_->find_or_add(node.host, node.port)->fail_open_calls(why);
}

ClientStats Client::stats() {
  return endpoints_->stats();
}

std::vector<std::string> Client::congested_actors(Duration wait) {
  const TimePoint since = runtime_.clock().now() - wait;
  std::vector<std::string> actors;
  for (const auto& endpoint : endpoints_->all()) endpoint->add_congested(since, actors);
  return actors;
}

std::function<bool()> Client::mark_tells(const std::string& sender) {
  std::vector<std::function<bool()>> marks;
  for (const auto& endpoint : endpoints_->all())
    if (auto mark = endpoint->mark_tells(sender)) marks.push_back(std::move(mark));
  return [marks = std::move(marks)] {
    return std::ranges::all_of(marks, [](const auto& is_reached) { return is_reached(); });
  };
}

std::function<bool(const Address&)> Client::mark_all_tells() {
  std::map<std::string, std::function<bool(const Address&)>, std::less<>> marks;
  for (const auto& endpoint : endpoints_->all())
    marks.emplace(endpoint->node(), endpoint->mark_all_tells());
  return [marks = std::move(marks)](const Address& receiver) {
    const auto mark = marks.find(receiver.host_port());
    return mark == marks.end() || mark->second(receiver);
  };
}

void Client::close(Duration timeout) {
  endpoints_->close(timeout);
}

}  // namespace goakt::remote
