#include "goakt/remote/reliable/records.h"

#include "goakt/base/names.h"
#include "goakt/remote/wire/durations.h"

#include <climits>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <internal/actor.pb.h>
#include <internal/delivery.pb.h>
#include <utility>

namespace goakt::reliable {

namespace {

int int_of(std::uint32_t number) {
  return static_cast<int>(std::min<std::uint32_t>(number, INT_MAX));
}

}  // namespace

Duration tick_of(const Delivery& delivery) {
  constexpr Duration kShortest = std::chrono::milliseconds(10);
  if (delivery.options.tick > Duration::zero())
    return std::max<Duration>(delivery.options.tick, kShortest);
  return std::chrono::milliseconds(side_of(delivery) == Side::consumer ? 2000 : 500);
}

std::string controller_name(Side side, std::string_view incarnation) {
  return std::string(side == Side::producer ? names::kReliableProducerPrefix
                                            : names::kReliableConsumerPrefix)
      .append(incarnation);
}

void write_delivery(const Delivery& delivery, internalpb::ReliableDeliveryConfig& to) {
  const DeliveryOptions& options = delivery.options;
  if (side_of(delivery) == Side::consumer) {
    internalpb::ReliableConsumerConfig& consumer = *to.mutable_consumer();
    consumer.set_producer_name(delivery.peer);
    consumer.set_flow_control_window(static_cast<std::uint32_t>(options.window));
    consumer.set_max_attempts(static_cast<std::uint32_t>(options.max_attempts));
    return wire::set_duration(*consumer.mutable_resend_interval(), tick_of(delivery));
  }
  internalpb::ReliableProducerConfig& producer = *to.mutable_producer();
  producer.set_consumer_name(delivery.peer);
  producer.set_pattern(delivery.role == Delivery::Role::work_producer
                           ? internalpb::RELIABLE_DELIVERY_PATTERN_WORK_PULLING
                           : internalpb::RELIABLE_DELIVERY_PATTERN_POINT_TO_POINT);
  producer.set_delivery_confirmation(options.confirmations);
  producer.set_max_chunk_bytes(static_cast<std::uint32_t>(options.chunk_bytes));
  wire::set_duration(*producer.mutable_local_retry_interval(), tick_of(delivery));
  if (options.deadline > Duration::zero())
    wire::set_duration(*producer.mutable_deadline(), options.deadline);
  // GoAkt requires these even without a queue. They are its defaults.
  producer.mutable_queue_retry()->set_max_attempts(3);
  wire::set_duration(*producer.mutable_queue_retry()->mutable_initial_backoff(),
                     std::chrono::milliseconds(100));
}

Delivery read_delivery(const internalpb::ReliableDeliveryConfig& from) {
  DeliveryOptions options;
  if (from.has_consumer()) {
    const internalpb::ReliableConsumerConfig& consumer = from.consumer();
    options.window = int_of(consumer.flow_control_window());
    options.max_attempts = int_of(consumer.max_attempts());
    options.tick = wire::to_nanoseconds(consumer.resend_interval());
    return Delivery::from(consumer.producer_name(), std::move(options));
  }
  const internalpb::ReliableProducerConfig& producer = from.producer();
  options.confirmations = producer.delivery_confirmation();
  options.chunk_bytes = producer.max_chunk_bytes();
  options.deadline = wire::to_nanoseconds(producer.deadline());
  options.tick = wire::to_nanoseconds(producer.local_retry_interval());
  if (producer.pattern() == internalpb::RELIABLE_DELIVERY_PATTERN_WORK_PULLING)
    return Delivery::to_workers(std::move(options));
  return Delivery::to(producer.consumer_name(), std::move(options));
}

std::optional<Delivery> delivery_in(const std::string& options) {
  internalpb::Actor record;
  if (!record.ParseFromString(options) || !record.has_reliable_delivery()) return std::nullopt;
  return read_delivery(record.reliable_delivery());
}

std::string options_of_controller(Side side, std::string endpoint, std::string incarnation) {
  internalpb::Actor record;
  internalpb::ReliableCompanionSpec& spec = *record.mutable_reliable_companion();
  spec.set_role(static_cast<internalpb::ReliableControllerRole>(side));
  spec.set_endpoint_name(std::move(endpoint));
  spec.set_endpoint_incarnation_id(std::move(incarnation));
  return record.SerializeAsString();
}

std::optional<std::string> endpoint_in(const std::string& options_of_controller) {
  internalpb::Actor record;
  if (!record.ParseFromString(options_of_controller) || !record.has_reliable_companion())
    return std::nullopt;
  return record.reliable_companion().endpoint_name();
}

}  // namespace goakt::reliable
