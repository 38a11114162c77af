#include "goakt/api/remote_kinds.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/io/metered_store.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/node/node.h"

#include <utility>

namespace goakt::api {

std::optional<const Kind*> RemoteKinds::cached(const std::string& name) {
  MutexLock lock(mutex_);
  const auto found = kinds_.find(name);
  if (found == kinds_.end()) return std::nullopt;
  return found->second;
}

void RemoteKinds::read(const std::string& name, std::function<void(Result<const Kind*>)> done) {
  if (name.size() > cluster::Claims::kMaxName) return done(nullptr);
  node_.store()->get(cluster::actor_key(name),
                     [self = shared_from_this(), name, done = std::move(done)](auto entry) {
                       if (!entry) return done(unexpected(std::move(entry).error()));
                       done(self->remember(name, *entry ? (*entry)->value : std::string()));
                     });
}

const Kind* RemoteKinds::remember(const std::string& name, const std::string& record) {
  const auto actor = cluster::ActorRecord::decode(record);
  MutexLock lock(mutex_);
  kinds_.erase(name);
  if (!actor) return nullptr;
  if (at_limit(Limit::remote_kinds, kinds_.size() >= kMaxNames)) kinds_.clear();
  return kinds_[name] = node_.kinds().find(actor->kind);
}

}  // namespace goakt::api
