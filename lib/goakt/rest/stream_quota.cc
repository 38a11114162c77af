#include "goakt/rest/stream_quota.h"

#include "goakt/base/mutex.h"

#include <string>
#include <unordered_map>
#include <utility>

namespace goakt::rest {

struct StreamQuota::Users {
  Mutex mutex;
  // Only those who have a stream.
  std::unordered_map<std::string, std::size_t> streams GOAKT_GUARDED_BY(mutex);
};

StreamQuota::StreamQuota(Limit limit, std::size_t capacity, std::size_t per_user)
    : all_(limit, capacity), per_user_(per_user), users_(std::make_shared<Users>()) {}

OrProblem<Quota::Share> StreamQuota::take(const Caller& caller) {
  Quota::Share share = all_.take();
  if (!share)
    return problem(Problem::too_many_streams,
                   "all " + std::to_string(capacity()) + " streams are in use");
  if (per_user_ == 0 || !caller.is_user()) return share;

  const std::string id(caller.id());
  MutexLock lock(users_->mutex);
  std::size_t& open = users_->streams[id];
  if (open == per_user_)
    return problem(ProblemDetails(Problem::too_many_streams,
                                  "this user has " + std::to_string(open) + " open streams")
                       .with_hint("api.jwt.max-streams sets the limit"));
  ++open;
  lock.unlock();
  return Quota::Share(users_.get(), [users = users_, id, share = std::move(share)](void*) {
    MutexLock releasing(users->mutex);
    if (--users->streams[id] == 0) users->streams.erase(id);
  });
}

}  // namespace goakt::rest
