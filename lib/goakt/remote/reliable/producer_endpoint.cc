#include "goakt/remote/reliable/producer_endpoint.h"

#include "goakt/actor/system.h"
#include "goakt/base/formats/msgpack.h"
#include "goakt/base/uuid.h"
#include "goakt/remote/wire/serializers.h"

#include <algorithm>
#include <utility>
#include <variant>

namespace goakt::reliable {

namespace {

// Handlers that wait for demand would keep their actor from moving, so they continue until this
// many messages wait, which it takes along.
constexpr std::size_t kMaxPooledWhenForced = 1000;
// Begins a snapshot that has messages. An earlier version of the actor may have been no producer.
constexpr std::string_view kPackedMark = "\xff\xfegoaktd.flow\n";

}  // namespace

ProducerEndpoint::ProducerEndpoint(Place place)
    : Endpoint(std::move(place)), id_prefix_(Uuid::random().to_string() + "-") {
  begin_session();
}

// The new core takes over the messages of the last one.
void ProducerEndpoint::begin_session() {
  std::vector<std::shared_ptr<const Producer::Item>> kept;
  if (core_) kept = core_->unconfirmed();
  const DeliveryOptions& chosen = delivery().options;
  Producer::Options options{.is_work_pulling = delivery().role == Delivery::Role::work_producer};
  if (chosen.chunk_bytes != 0) options.chunk_bytes = chosen.chunk_bytes;
  if (network() != nullptr)
    options.chunk_bytes = std::min(options.chunk_bytes, network()->max_payload());
  if (chosen.deadline > Duration::zero()) options.confirm_deadline = chosen.deadline;
  Producer::Output& output = *this;
  core_.emplace(Uuid::random().to_string(), options, output);
  for (const auto& item : kept) static_cast<void>(core_->produce(item->id, item->frame, now()));
}

// -- The actor's side

Result<std::string> ProducerEndpoint::encode(const Message& message) const {
  GOAKT_TRY(const wire::OutgoingPayload payload, serializers().encode(message));
  return payload.to_string();
}

bool ProducerEndpoint::has_room() const {
  return core_->wants_message() ||
         (phase_ == Phase::forced && core_->pooled() < kMaxPooledWhenForced);
}

std::optional<Status> ProducerEndpoint::try_produce(std::string& id, std::string& frame,
                                                    const Waker& waker) {
  MutexLock lock(mutex_);
  if (phase_ == Phase::created)
    return Status(fail(ErrorCode::invalid_argument,
                       "an actor cannot produce before it has started; use PostStart"));
  if (const auto& failure = core_->failure())
    return Status(fail(ErrorCode::reliable_accept, "the flow has failed: " + failure->message()));
  if (!has_room()) {
    if (waker) waiting_.add(waker);
    return std::nullopt;
  }
  if (id.empty()) id = id_prefix_ + std::to_string(++ids_);
  return core_->produce(std::move(id), std::move(frame), now());
}

void ProducerEndpoint::on_phase() {
  if (phase_ != Phase::running) return;
  if (!std::exchange(status_.failure, {}).empty()) begin_session();
}

// -- Moves

bool ProducerEndpoint::is_settled() const {
  MutexLock lock(mutex_);
  return unconfirmed() == 0;
}

// The mark is followed by MessagePack values: the snapshot or nil, and then the id and the frame of
// each message.
std::optional<std::string> ProducerEndpoint::pack(std::optional<std::string> snapshot) const {
  MutexLock lock(mutex_);
  if (unconfirmed() == 0 && !(snapshot && snapshot->starts_with(kPackedMark))) return snapshot;
  std::string packed(kPackedMark);
  msgpack::Writer writer(packed);
  if (snapshot)
    writer.raw(*snapshot);
  else
    writer.nil();
  for (const auto& item : core_->unconfirmed()) {
    writer.raw(item->id);
    writer.raw(item->frame);
  }
  return packed;
}

Result<std::optional<std::string>> ProducerEndpoint::unpack(std::string packed) {
  constexpr const char* kCorrupt = "the snapshot of the producer is corrupt";
  if (!packed.starts_with(kPackedMark)) return std::optional(std::move(packed));
  MutexLock lock(mutex_);
  msgpack::Reader reader(std::string_view(packed).substr(kPackedMark.size()));
  const auto snapshot = reader.next();
  if (!snapshot) return fail(ErrorCode::invalid_message, kCorrupt);
  // After a move that has failed, the endpoint still has the messages.
  while (phase_ == Phase::created && !reader.rest().empty()) {
    const auto id = reader.next();
    const auto frame = reader.next();
    if (!id || !frame) return fail(ErrorCode::invalid_message, kCorrupt);
    GOAKT_CHECK(core_->produce(std::string(id->bytes), std::string(frame->bytes), now()));
  }
  if (snapshot->type == msgpack::Type::nil) return std::optional<std::string>();
  return std::optional(std::string(snapshot->bytes));
}

// -- The controller's side

void ProducerEndpoint::on_command(ReceiveContext& ctx, const Peer* sender,
                                  wire::DeliveryCommand command) {
  if (sender != nullptr && core_->receive(sender->address, command, now())) return;
  auto* const registration = std::get_if<wire::RegisterConsumer>(&command.body);
  if (registration != nullptr && ctx.sender() && may_search(ctx.sender()))
    tell_controller(Message::of(Search{ctx.sender(), std::move(registration->nonce)}));
}

void ProducerEndpoint::on_searched(ReceiveContext&, const Search& search, const Peer* found) {
  if (found != nullptr) core_->admit(found->address, found->name, search.nonce, now());
}

void ProducerEndpoint::on_tick(ReceiveContext&) {
  core_->tick(now());
}

void ProducerEndpoint::on_terminated(ReceiveContext&, const Peer& peer) {
  core_->on_terminated(peer.address, now());
}

void ProducerEndpoint::proceed(ReceiveContext& ctx) {
  for (const std::string& worker : std::exchange(dismissed_, {})) forget_peer(ctx, worker);
  if (!confirmed_.empty())
    static_cast<void>(runtime().tell(actor(), Message::of(Confirmed{std::exchange(confirmed_, {})}),
                                     controller()));
  if (core_->failure()) report_failure(*core_->failure());
  if (has_room() || core_->failure()) waiting_.wake_all();
}

std::size_t ProducerEndpoint::unconfirmed() const {
  return core_->statistics().unconfirmed;
}

void ProducerEndpoint::send(const Address& to, wire::DeliveryCommand command) {
  send_to_peer(to, std::move(command));
}

void ProducerEndpoint::confirmed(std::string_view id) {
  ++status_.confirmed;
  if (delivery().options.confirmations) confirmed_.emplace_back(id);
}

void ProducerEndpoint::dismissed(std::string_view worker, const Error& reason) {
  runtime().options().logger.warn(
      "the messages of a worker go to other workers",
      {{"actor", name()}, {"worker", std::string(worker)}, {"reason", reason.message()}});
  dismissed_.emplace_back(worker);
}

}  // namespace goakt::reliable

namespace goakt {

Task<Status> ReceiveContext::produce_message(Message message, std::string id) {
  internal::FlowEndpoint* const endpoint = internal::flow_endpoint_of(self_);
  if (endpoint == nullptr || endpoint->delivery().role == Delivery::Role::consumer)
    co_return unexpected(Error(ErrorCode::invalid_argument, self_.name() + " is not a producer")
                             .with_hint("spawn it with Delivery::to or Delivery::to_workers"));
  auto& producer = static_cast<reliable::ProducerEndpoint&>(*endpoint);
  GOAKT_CO_TRY(std::string frame, producer.encode(message));
  std::optional<Status> outcome = producer.try_produce(id, frame, Waker());
  while (!outcome) {
    Wakeup room(*this);
    outcome = producer.try_produce(id, frame, room.waker());
    if (outcome) break;
    GOAKT_CO_CHECK(co_await room);
    outcome = producer.try_produce(id, frame, Waker());
  }
  co_return *std::move(outcome);
}

}  // namespace goakt
