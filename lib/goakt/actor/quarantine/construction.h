#pragma once

#include "goakt/actor/quarantine/quarantine.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <string_view>

namespace goakt {

// A scope guard that marks the calling thread as running code of a given top-level actor. If that
// code crashes the process, the crash is attributed to the actor. The guard is needed for code that
// does not run as a handler, such as the actor's constructor or an offloaded task. The strings that
// are passed to the guard's constructor must outlive the guard.
class GOAKT_INTERNAL_API Construction {
 public:
  Construction(std::string_view its_name, std::string_view its_kind);
  ~Construction();
  Construction(const Construction&) = delete;
  Construction& operator=(const Construction&) = delete;

  // Returns null if there is none, or if that code has let another actor start or run.
  // Async-signal-safe.
  static const Construction* current() noexcept;

  const std::string_view name;
  const std::string_view kind;

 private:
  const Construction* const outer_;
  const void* const turn_;   // the actor in whose turn it has begun
  const void* const start_;  // or in whose first start
};

// Returns the Result of `make`, which runs the constructor of that top-level actor, unless the
// actor must not start. Further errors: quarantined, held_off.
template <class Make>
auto construct_actor(const ActorSystem& system, std::string_view name, std::string_view kind,
                     const Make& make) -> decltype(make()) {
  GOAKT_CHECK(quarantine_of(system).admit(name));
  const Construction blamed(name, kind);
  return make();
}

}  // namespace goakt
