#pragma once

#include "goakt/actor/grain.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "tests/simulation/state/scene.h"

#include <optional>

namespace sim::state {

// Spawns the actor that gets the tells, asks and publications of the durable ones.
goakt::Pid spawn_observer(goakt::ActorSystem& system, Scene& scene);

// The first actors each have another kind.
inline constexpr ActorIndex kKinds = 3;

// Registers the kind of the activities that all of them start.
Status register_errand(goakt::ActorSystem& system, Scene& scene);
// Registers the kind of that actor. The seed decides what each handler does.
Status register_durable(goakt::ActorSystem& system, Scene& scene, ActorIndex actor,
                        goakt::Pid observer, const goakt::GrainOptions& options);

// Returns the message for a letter. The handler of some of them waits first.
goakt::Message message_of(Scene& scene, Id letter);
// The reverse. Returns nothing for other messages.
std::optional<Id> letter_in(const goakt::Message& message);
// Returns the run that a reply or a rejection names. Otherwise 0.
Id author_of(const Result<goakt::Message>& result);

}  // namespace sim::state
