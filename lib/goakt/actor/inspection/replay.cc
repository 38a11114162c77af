#include "goakt/actor/inspection/replay.h"

#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/system.h"
#include "goakt/base/grain_id.h"

#include <utility>

namespace goakt::internal {

Status send_again(const ActorSystem& system, const Deadletter& letter) {
  const auto named = [&](std::string_view address) {
    return find_actor(system, address, NameMatch::exact, ActorScope::user).value_or(Pid());
  };
  if (!letter.message || letter.message->is<NoMessage>())
    return fail(ErrorCode::invalid_message, "the message itself is not kept");
  const auto grain = GrainId::from_path(exact_name(letter.receiver));
  const Pid to = named(letter.receiver);
  if (!to && !grain)
    return fail(ErrorCode::actor_not_found, "no actor " + letter.receiver + " now");
  GOAKT_TRY(Message copy, letter.message->copy());
  if (!grain) return send(to, copy.release(), named(letter.sender));

  System& runtime = system.internals();
  if (!runtime.ports.grains && runtime.grains.find_kind(grain->kind()) == nullptr)
    return fail(ErrorCode::grain_not_registered);
  copy.get()->origin = origin_of_actor(named(letter.sender));
  // A message that does not reach the grain becomes a new letter, so this one must not be kept.
  static_cast<void>(runtime.grains.send(*grain, std::move(copy)));
  return {};
}

}  // namespace goakt::internal
