#include "goakt/cluster/go/grain_record.h"

#include "goakt/base/host_port.h"
#include "goakt/cluster/store/actor_record.h"

#include <internal/grain.pb.h>

namespace goakt::cluster {

std::optional<GrainRecord> GrainRecord::decode(const std::string& bytes) {
  internalpb::Grain grain;
  if (!grain.ParseFromString(bytes) || grain.host().empty()) return std::nullopt;
  if (const auto record = ActorRecord::decode(bytes); record && record->owner.is_goaktd())
    return std::nullopt;
  return GrainRecord{.id = grain.grain_id().value(),
                     .node = NodeAddress(join_host_port(grain.host(), grain.port())),
                     .is_eager = grain.eager_relocation() && !grain.disable_relocation(),
                     .is_released = grain.is_released()};
}

std::string GrainRecord::released(const std::string& bytes) {
  internalpb::Grain grain;
  static_cast<void>(grain.ParseFromString(bytes));
  grain.set_is_released(true);
  return grain.SerializeAsString();
}

}  // namespace goakt::cluster
