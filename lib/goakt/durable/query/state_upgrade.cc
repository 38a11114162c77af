#include "goakt/durable/query/state_upgrade.h"

#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/quarantine/construction.h"
#include "goakt/base/grain_id.h"
#include "goakt/durable/durable.h"

#include <memory>
#include <string>

namespace goakt::internal {

Result<storage::Value> StateUpgrade::run(System& system, const GrainKind& kind, std::string_view id,
                                         const storage::Value& stored) {
  const auto convert = [&]() -> Result<storage::Value> {
    try {
      // The object may refer to the arguments of its constructor, which the factory keeps.
      const ActorSpec spec = kind.factory.make();
      const std::unique_ptr<Actor> actor = spec.factory->make();
      auto& object = static_cast<DurableActor&>(*actor);
      GOAKT_CHECK(object.convert_state(stored.type, stored.bytes));
      storage::Value upgraded{kind.durable->state->name, {}};
      if (kind.durable->state->codec->serialize(object.state_value(), upgraded.bytes))
        return upgraded;
      return fail(ErrorCode::state_unreadable, "the result of upgrade() cannot be encoded");
    } catch (...) {
      return unexpected(current_exception_error("upgrade"));
    }
  };
  const std::string grain = GrainId(id).text();
  return construct_actor(*system.facade, grain, kind.factory.kind, convert);
}

}  // namespace goakt::internal
