#pragma once

#include "goakt/remote/wire/delivery_commands.h"

#include <optional>
#include <string>
#include <string_view>

// Converts between commands of reliable delivery and serialized internalpb.DeliveryEnvelope. Both
// functions fail for a command that GoAkt would reject.
namespace goakt::wire::internal {

std::optional<DeliveryCommand> parse_delivery_command(std::string_view bytes);
bool append_delivery_command(const DeliveryCommand& command, std::string& bytes);

}  // namespace goakt::wire::internal
