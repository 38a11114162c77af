#include "goakt/remoting/client.h"

#include "goakt/actor/system.h"
#include "goakt/actor/virtual_time.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/base/first_result.h"
#include "goakt/base/pending_call.h"
#include "goakt/remoting/internal/endpoints.h"
#include "goakt/remoting/internal/remote_endpoint.h"
#include "goakt/remoting/internal/response.h"
#include "goakt/wire/metadata.h"

#include <google/protobuf/message_lite.h>

#include <internal/remoting.pb.h>
#include <limits>
#include <utility>

namespace goakt::remoting {

namespace {

ClientOptions complete(ClientOptions options) {
  if (!options.serializers) options.serializers = std::make_shared<wire::Serializers>();
  return options;
}

// The callback of a request. Only the first result counts. If it is destroyed without one, which
// happens to all callbacks when the loops stop, it gets the error system_shutting_down.
// Thread-safe.
class CallbackCall : FirstResult<std::string> {
 public:
  using FirstResult::FirstResult;

  ~CallbackCall() { set(fail(ErrorCode::system_shutting_down)); }

  void set(Result<std::string_view> response) {
    report(std::move(response).map([](std::string_view frame) { return std::string(frame); }));
  }
};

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
    if (const Pid local = runtime_.find(address.parent_name(), address.name())) return local;
    return unexpected(errors::actor_not_found(address.text()));
  }
  return handles_.find_or_add(address.text(), [&] { return remote_actor(address); });
}

Result<RemoteActor> Client::remote_actor(const Address& address) {
  if (address.port() <= 0 || address.port() > std::numeric_limits<std::uint16_t>::max())
    return fail(ErrorCode::invalid_argument, address.text() + " has no valid port");
  auto endpoint = endpoints_->find_or_add(
      std::string(address.host()), static_cast<std::uint16_t>(address.port()), kMaxEndpoints);
  if (!endpoint)
    return fail(ErrorCode::invalid_argument, "cannot address " + address.text() +
                                                 ": this node has handles to the actors of " +
                                                 std::to_string(kMaxEndpoints) + " nodes already");
  return RemoteActor{address, std::move(endpoint)};
}

std::future<Result<std::string>> Client::send(const std::string& host, std::uint16_t port,
                                              const google::protobuf::MessageLite& request,
                                              Duration timeout) {
  return begin_call<std::string>(
      [&](auto done) { send(host, port, request, timeout, std::move(done)); });
}

void Client::send(const std::string& host, std::uint16_t port,
                  const google::protobuf::MessageLite& request, Duration timeout,
                  std::function<void(Result<std::string>)> done, const MessageContext* context) {
  wire::Metadata metadata;
  metadata.headers = wire::headers_of(context);
  metadata.remaining = timeout;
  wire::Buffer bytes;
  Status written = wire::append_frame(bytes, request, &metadata, options_.max_frame_size);
  if (!written) return done(unexpected(std::move(written).error()));
  endpoints_->find_or_add(host, port)
      ->call(net::Bytes::own(std::move(bytes)), time_after(runtime_.clock().now(), timeout),
             [pending = std::make_shared<CallbackCall>(std::move(done))](
                 Result<std::string_view> result) { pending->set(std::move(result)); });
}

void Client::send(const std::string& host, std::uint16_t port,
                  const google::protobuf::MessageLite& request, wire::Header header,
                  Duration timeout, std::function<void(Result<std::string>)> done,
                  Connection connection) {
  wire::Metadata metadata;
  metadata.headers = {header};
  metadata.remaining = timeout;
  wire::Buffer bytes;
  Status written = wire::append_frame(bytes, request, &metadata, options_.max_frame_size);
  if (!written) return done(unexpected(std::move(written).error()));
  const auto pending = std::make_shared<CallbackCall>(std::move(done));
  const TimePoint deadline = time_after(runtime_.clock().now(), timeout);
  runtime_.at(deadline, [weak = std::weak_ptr(pending)] {
    if (const auto late = weak.lock()) late->set(fail(ErrorCode::request_timeout));
  });
  const auto endpoint = endpoints_->find_or_add(host, port);
  auto on_response = [pending](Result<std::string_view> result) {
    pending->set(std::move(result));
  };
  if (connection == Connection::of_tells)
    endpoint->call_with_tells(net::Bytes::own(std::move(bytes)), std::move(on_response));
  else
    endpoint->call(net::Bytes::own(std::move(bytes)), deadline, std::move(on_response));
}

Status Client::call(const std::string& host, std::uint16_t port,
                    const google::protobuf::MessageLite& request,
                    google::protobuf::MessageLite& response, Duration timeout) {
  auto result = send(host, port, request, timeout);
  const auto is_ready = [&] { return result.wait_for(Duration()) == std::future_status::ready; };
  // A seeded system has no other thread that could receive the response.
  if (runtime_.options().seed && !run_until(runtime_.system(), is_ready, timeout))
    return fail(ErrorCode::request_timeout);
  return read_response(result.get(), response);
}

Result<Pid> Client::lookup(const std::string& host, std::uint16_t port, const std::string& name) {
  internalpb::RemoteLookupRequest request;
  request.set_host(host);
  request.set_port(port);
  request.set_name(name);
  internalpb::RemoteLookupResponse response;
  Status found = call(host, port, request, response, options_.call_timeout);
  if (!found) {
    if (found.error().is(ErrorCode::address_not_found)) return Pid();
    return unexpected(std::move(found).error());
  }
  GOAKT_TRY(const Address address, Address::parse(response.address()));
  return pid_of(address);
}

std::uint64_t Client::lost_connections(const std::string& host, std::uint16_t port) {
  return endpoints_->find_or_add(host, port)->lost_connections();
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

void Client::close(Duration timeout) {
  endpoints_->close(timeout);
}

}  // namespace goakt::remoting
