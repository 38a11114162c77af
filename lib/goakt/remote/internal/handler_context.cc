#include "goakt/remote/internal/handler_context.h"

#include "goakt/actor/grains/grain_directory.h"
#include "goakt/actor/message/context.h"
#include "goakt/base/address.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"

#include <map>

namespace goakt::remote {

namespace {

ServiceOptions complete(ServiceOptions options) {
  if (!options.serializers) options.serializers = std::make_shared<wire::Serializers>();
  return options;
}

// Serves as the route for messages back to a remote sender when ServiceOptions::client is not set.
// Each message becomes a dead letter.
class NoRoute final : public RemoteRoute {
 public:
  explicit NoRoute(const RemoteAccess& runtime) : runtime_(runtime) {}

  Status deliver(const Address& to, Envelope* message) override {
    const Message owned(message);
    runtime_.record_dead_letter({}, to.text(), owned.type_name(),
                                Error(ErrorCode::remoting_disabled));
    return fail(ErrorCode::remoting_disabled);
  }

  void watch(const Address&, const Pid&, std::function<void(Status)> done) override {
    done(fail(ErrorCode::remoting_disabled));
  }

  void unwatch(const Address&, const Pid&) override {}

  void command(const Address&, RemoteCommand, Duration, std::function<void(Status)> done) override {
    if (done) done(fail(ErrorCode::remoting_disabled));
  }

 private:
  const RemoteAccess runtime_;
};

}  // namespace

HandlerContext::HandlerContext(ActorSystem& actor_system, ServiceOptions given)
    : system(actor_system),
      runtime(actor_system),
      options(complete(std::move(given))),
      prefix_(runtime.prefix()),
      host_port_(join_host_port(runtime.options().host, runtime.options().port)) {}

HandlerContext::Receiver HandlerContext::find_receiver(std::string_view address,
                                                       bool is_whole) const {
  if (!address.starts_with(prefix_)) return {};
  const std::string_view path = address.substr(prefix_.size());
  const LocalActors actors = runtime.actors();
  // The root guardian has no entry in the table of names.
  if (path == names::kRootGuardian) return {actors.root_guardian()};
  if (const Pid pid = actors.find(path)) return {pid};
  if (runtime.ports().directory) {
    // In the order in which an actor that arrives passes these states.
    if (const Pid moved = actors.find_moved(path)) return {moved};
    if (const Pid starting = actors.find_starting(path)) return {starting, true};
    if (const Pid started = actors.find(path)) return {started};
    if (const Pid moved = actors.find_moved(path)) return {moved};
    // Members send to the whole paths of descendants without knowing whether these exist.
    if (is_whole) return {};
  }
  const std::size_t slash = path.rfind('/');
  if (slash == std::string_view::npos || slash == 0) return {};
  return {actors.find(path.substr(0, slash), path.substr(slash + 1))};
}

std::optional<GrainId> HandlerContext::forget_grain_at(std::string_view address) const {
  if (!address.starts_with(prefix_)) return std::nullopt;
  auto grain = GrainId::from_path(address.substr(prefix_.size()));
  if (grain && runtime.ports().grains) runtime.ports().grains->forget(*grain);
  return grain;
}

Pid HandlerContext::sender(std::string_view address) {
  if (address.empty()) return {};
  if (const Pid local = find_receiver(address).pid) return local;
  const auto parsed = Address::parse(address);
  if (!parsed) return {};
  if (options.client) return options.client->pid_of(*parsed).value_or(Pid());
  const auto without_route = [&] {
    return RemoteActor{*parsed, std::make_shared<NoRoute>(runtime)};
  };
  return senders_.find_or_add(parsed->text(), without_route).value_or(Pid());
}

TokenHolder HandlerContext::token_holder(const Request& request) const {
  const wire::Header* const header = wire::find_header(request.metadata.headers, "authorization");
  if (header == nullptr || !options.identify_token) return {};
  return options.identify_token(header->value);
}

RequestResult<void> HandlerContext::check_enabled() const {
  if (asks.is_closed() || !system.is_running())
    return reject(RemoteCode::failed_precondition, Error(ErrorCode::remoting_disabled));
  return {};
}

RequestResult<void> HandlerContext::check_host(std::string_view host, std::int32_t port) const {
  return check_address(join_host_port(host, port));
}

RequestResult<void> HandlerContext::check_address(std::string_view host_port) const {
  if (host_port != host_port_)
    return reject(RemoteCode::invalid_argument, Error(ErrorCode::invalid_host));
  return {};
}

RequestResult<ContextRef> HandlerContext::context_of(std::span<const wire::Header> headers,
                                                     bool is_from_goaktd) const {
  if (headers.empty() && !options.extract) return ContextRef();
  // They belong to the message, whichever headers the application wants in its context.
  auto attributes = wire::attributes_of(headers);
  if (!attributes) return reject(RemoteCode::invalid_argument, attributes.error());
  MessageContext::Values values;
  const auto add = [&](std::string_view key, std::string_view value, bool keeps_case) {
    if (!wire::is_attribute_header(key))
      values.insert_or_assign(keeps_case ? std::string(key) : lower_case(key), std::string(value));
  };
  if (!options.extract) {
    for (const wire::Header& header : headers) add(header.key, header.value, is_from_goaktd);
  } else if (const auto extracted = options.extract(headers); !extracted) {
    return reject(RemoteCode::invalid_argument, extracted.error());
  } else if (*extracted) {
    for (const auto& [key, value] : (*extracted)->values) add(key, value, true);
  }
  if (values.empty() && !attributes->has_attributes()) return ContextRef();
  return make_context(std::move(values), *std::move(attributes));
}

}  // namespace goakt::remote
