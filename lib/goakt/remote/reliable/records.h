#pragma once

#include "goakt/actor/spawn_options.h"
#include "goakt/base/clock.h"
#include "goakt/remote/reliable/network.h"

#include <optional>
#include <string>
#include <string_view>

namespace internalpb {
class ReliableDeliveryConfig;
}

// Endpoints and controllers as GoAkt describes them in records and requests.
namespace goakt::reliable {

inline Side side_of(const Delivery& delivery) {
  return delivery.role == Delivery::Role::consumer ? Side::consumer : Side::producer;
}

// Returns DeliveryOptions::tick, or the default of that side.
Duration tick_of(const Delivery& delivery);

std::string controller_name(Side side, std::string_view incarnation);

// DeliveryOptions::node is left out, because only endpoints in a cluster travel.
void write_delivery(const Delivery& delivery, internalpb::ReliableDeliveryConfig& to);
// The spawn checks the result.
Delivery read_delivery(const internalpb::ReliableDeliveryConfig& from);

// These use the options of a record (Directory::Record), and return nothing for other actors.
std::optional<Delivery> delivery_in(const std::string& options);
std::string options_of_controller(Side side, std::string endpoint, std::string incarnation);
std::optional<std::string> endpoint_in(const std::string& options_of_controller);

}  // namespace goakt::reliable
