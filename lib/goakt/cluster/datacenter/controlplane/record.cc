#include "goakt/cluster/datacenter/controlplane/record.h"

#include "goakt/base/host_port.h"

#include <algorithm>
#include <chrono>
#include <internal/datacenter.pb.h>
#include <utility>

namespace goakt::controlplane {

namespace {

// WallTime ends in the year 2262.
constexpr std::int64_t kLatestSecond = 9'000'000'000;

}  // namespace

std::string_view to_string(State state) {
  switch (state) {
    case State::registered:
      return "registered";
    case State::active:
      return "active";
    case State::draining:
      return "draining";
    case State::inactive:
      break;
  }
  return "inactive";
}

std::optional<std::string> Record::drain_reason() const {
  const auto label = datacenter.labels.find(kDrainLabel);
  if (state != State::draining || label == datacenter.labels.end()) return std::nullopt;
  return label->second;
}

std::string Record::encode() const {
  internalpb::DataCenterRecord message;
  static_cast<void>(message.ParseFromString(unknown_fields));
  message.set_id(id);
  internalpb::DataCenter& place = *message.mutable_data_center();
  place.set_name(datacenter.name);
  place.set_region(datacenter.region);
  place.set_zone(datacenter.zone);
  for (const auto& [key, value] : datacenter.labels) (*place.mutable_labels())[key] = value;
  for (const std::string& endpoint : endpoints) message.add_endpoints(endpoint);
  message.set_state(static_cast<internalpb::DataCenterState>(state));
  if (lease_expiry != WallTime()) {
    const auto second = std::chrono::floor<std::chrono::seconds>(lease_expiry);
    message.mutable_lease_expiry()->set_seconds(second.time_since_epoch().count());
    message.mutable_lease_expiry()->set_nanos(static_cast<int>((lease_expiry - second).count()));
  }
  message.set_version(version);
  return message.SerializeAsString();
}

Record Record::decode(std::string id, Version version, std::string_view bytes) {
  Record record{.id = std::move(id), .state = State::inactive, .version = version};
  internalpb::DataCenterRecord message;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return record;
  internalpb::DataCenter& place = *message.mutable_data_center();
  record.datacenter = {place.name(), place.region(), place.zone()};
  for (const auto& label : place.labels()) record.datacenter.labels[label.first] = label.second;
  for (const std::string& endpoint : message.endpoints())
    if (const auto address = parse_host_port(endpoint); address && address->port != 0)
      record.endpoints.push_back(join_host_port(address->host, address->port));
  if (!record.endpoints.empty() && message.state() >= internalpb::DATA_CENTER_STATE_REGISTERED &&
      message.state() <= internalpb::DATA_CENTER_STATE_INACTIVE)
    record.state = static_cast<State>(message.state());
  const auto& expiry = message.lease_expiry();
  record.lease_expiry =
      WallTime(std::chrono::seconds(std::clamp<std::int64_t>(expiry.seconds(), 0, kLatestSecond)) +
               Duration(std::clamp(expiry.nanos(), 0, 999'999'999)));

  place.clear_name();
  place.clear_region();
  place.clear_zone();
  place.clear_labels();
  if (place.ByteSizeLong() == 0) message.clear_data_center();
  message.clear_id();
  message.clear_endpoints();
  message.clear_state();
  message.clear_lease_expiry();
  message.clear_version();
  record.unknown_fields = message.SerializeAsString();
  return record;
}

}  // namespace goakt::controlplane
