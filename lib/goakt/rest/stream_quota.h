#pragma once

#include "goakt/base/async/quota.h"
#include "goakt/base/limits.h"
#include "goakt/message/caller.h"
#include "goakt/rest/problem_details.h"

#include <cstddef>
#include <memory>

namespace goakt::rest {

// Bounds the open streams of a port, and those of each end user, so that one cannot hold them all.
// Thread-safe.
class StreamQuota {
 public:
  // If `per_user` is 0, end users have no bound of their own.
  StreamQuota(Limit limit, std::size_t capacity, std::size_t per_user = 0);

  // Problem: too_many_streams.
  OrProblem<Quota::Share> take(const Caller& caller);

  std::size_t used() const { return all_.used(); }

  std::size_t capacity() const { return all_.capacity(); }

 private:
  struct Users;

  Quota all_;
  const std::size_t per_user_;
  const std::shared_ptr<Users> users_;  // A share may outlive the quota.
};

}  // namespace goakt::rest
