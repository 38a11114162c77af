#include "goakt/remote/internal/outgoing_ask.h"

#include "goakt/actor/ports/directory.h"
#include "goakt/base/errors.h"
#include "goakt/base/grain_id.h"
#include "goakt/remote/internal/payloads.h"
#include "goakt/remote/internal/response.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/metadata.h"

#include <chrono>
#include <string>
#include <utility>

namespace goakt::remote {

namespace {

// The timeout of asks that have none.
constexpr auto kMaxAskTime = std::chrono::hours(1);
// A larger ask does not keep its payload while it is in flight.
constexpr std::size_t kMaxKeptAsk = 1024;

}  // namespace

Result<OutgoingAsk> OutgoingAsk::of(const RemoteAccess& runtime, const ClientOptions& options,
                                    const Address& to, Message& ask,
                                    RemoteRoute::OnMissing on_missing) {
  GOAKT_TRY(const wire::OutgoingPayload payload, encode(*options.serializers, ask));
  const Envelope& envelope = *ask.get();
  const TimePoint now = runtime.clock().now();
  const auto limit = runtime.ask_limit(envelope);
  OutgoingAsk made;
  made.has_deadline_ = limit.has_value();
  made.deadline_ = limit.value_or(now + kMaxAskTime);
  made.origin_ = envelope.origin;

  const wire::Metadata metadata{wire::headers_of(envelope.context), made.deadline_ - now};
  GOAKT_TRY(const std::size_t metadata_size, metadata.size());
  // Reused by all asks of the thread, to avoid an allocation.
  static thread_local std::string sender;
  sender.clear();
  RemoteHandles::append_path(runtime.sender_of(envelope), sender);
  GOAKT_CHECK(wire::check_ask_size(sender, to.text(), metadata_size, payload.size(),
                                   options.max_frame_size));
  GOAKT_CHECK(wire::check_addresses(sender, to.text()));

  wire::Buffer& bytes = made.bytes_;
  const auto position = [&bytes] { return static_cast<std::uint32_t>(bytes.size()); };
  bytes.reserve(to.text().size() + sender.size() + metadata_size + payload.size());
  bytes.append(to.text());
  made.sender_start_ = position();
  bytes.append(sender);
  made.metadata_start_ = position();
  metadata.write(bytes.extend(metadata_size));
  made.payload_start_ = position();
  payload.write(bytes.extend(payload.size()));

  if (on_missing) {
    made.is_returnable_ = to.qualified_name().starts_with(GrainId::kPathPrefix);
    made.on_missing_ = std::move(on_missing);
    made.kept_ = std::move(ask);
  }
  return made;
}

duplex::Message OutgoingAsk::message() const {
  const std::string_view bytes = bytes_.view();
  return {
      .sender = bytes.substr(sender_start_, metadata_start_ - sender_start_),
      .receiver = receiver(),
      .serializer = is_returnable_ ? duplex::Serializer::returnable : duplex::Serializer::custom,
      .metadata = bytes.substr(metadata_start_, payload_start_ - metadata_start_),
      .payload = bytes.substr(payload_start_)};
}

net::Bytes OutgoingAsk::release_payload() {
  if (bytes_.size() <= kMaxKeptAsk) return {};
  wire::Buffer address;
  address.append(receiver());
  return net::Bytes::own(std::exchange(bytes_, std::move(address)));
}

void OutgoingAsk::set_remaining(Duration remaining) {
  wire::Metadata::set_remaining(bytes_.data() + payload_start_, remaining);
}

void OutgoingAsk::finish(const RemoteAccess& runtime, const wire::Serializers& serializers,
                         const duplex::Message& response) {
  if (response.serializer != duplex::Serializer::internal)
    return RemoteAccess::answer(origin_,
                                decode(serializers, response.payload, wire::UnknownTypes::keep));
  if (reports_missing_actor(response)) return give_back(runtime);
  Error error = error_in(response);
  // The asker notices its own timeout, and records the dead letter as for a local actor.
  if (error.code() == ErrorCode::request_timeout && has_deadline_ &&
      runtime.clock().now() >= deadline_)
    return;
  RemoteAccess::answer(origin_, unexpected(std::move(error)));
}

void OutgoingAsk::fail(Error why) {
  RemoteAccess::answer(origin_, unexpected(errors::remote_send_failure(std::move(why))));
}

void OutgoingAsk::give_back(const RemoteAccess& runtime) {
  if (const auto to = Address::parse(receiver())) {
    if (const auto& directory = runtime.ports().directory)
      directory->forget_name(to->qualified_name());
    if (on_missing_) return on_missing_(*to, std::move(kept_));
  }
  RemoteAccess::answer(origin_, unexpected(errors::actor_not_found(receiver())));
}

}  // namespace goakt::remote
