#include "goakt/cluster/core/registry.h"

#include <utility>

// The part of the registry that asks the split-brain resolver where the store cannot be trusted.

namespace goakt::cluster {

NameUse Registry::use_of(const std::string& name) {
  MutexLock lock(mutex_);
  const auto found = names_.find(name);
  if (found == names_.end() || found->second.is_released) return NameUse::none;
  return found->second.phase == Phase::claiming ? NameUse::claiming : NameUse::held;
}

void Registry::admit(const ClaimPtr& claim, Version replaced, bool asks_all) {
  if (!options_.admit) return write(claim, replaced);
  calls_.add([self = shared_from_this(), claim, replaced, asks_all] {
    self->options_.admit(claim->name, asks_all || ActorRecord::is_of_singleton(claim->value),
                         [self, claim, replaced](Status admitted) {
                           const StateChange change(self->mutex_, self->calls_);
                           if (!admitted) return self->reject(claim, std::move(admitted).error());
                           self->write(claim, replaced);
                         });
  });
}

void Registry::ask_for_rival(const std::string& name, Version other) {
  calls_.add([self = shared_from_this(), name, transfer = transfer_, other] {
    self->options_.admit(name, true, [self, name, transfer, other](const Status& admitted) {
      const StateChange change(self->mutex_, self->calls_);
      const bool is_used = !admitted && admitted.error().is(ErrorCode::actor_already_exists);
      if (is_used) return self->lose(name);
      if (!admitted || transfer != self->transfer_) return self->failed_.push_back(name);
      self->names_.at(name).version = other;
      self->confirm(name);
    });
  });
}

}  // namespace goakt::cluster
