#include "goakt/cluster/records/roll.h"

#include <goakt/cluster/records/records.pb.h>

#include <optional>

namespace goakt::records {

namespace {

std::string encode_roll(const Roll& roll) {
  goaktd::records::v1::Roll stored;
  stored.set_node(roll.node);
  stored.set_birthdate(roll.birthdate);
  stored.set_run(roll.run);
  stored.set_command_deadline_ms(roll.command_deadline_ms);
  stored.set_command_hash(roll.command_hash);
  stored.set_members(roll.members);
  return stored.SerializeAsString();
}

std::optional<Roll> decode_roll(const std::string& bytes) {
  goaktd::records::v1::Roll stored;
  if (!stored.ParseFromString(bytes)) return std::nullopt;
  return Roll{stored.node(),         stored.birthdate(), stored.run(), stored.command_deadline_ms(),
              stored.command_hash(), stored.members()};
}

}  // namespace

const Kind<Roll> kRolls{"roll", &encode_roll, &decode_roll};

}  // namespace goakt::records
