#pragma once

#include "goakt/base/strand.h"
#include "goakt/cluster/store/store.h"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::cluster {

// The operations of a Store for the coroutines of a strand, which `co_await` their results.
class StoreClient {
 public:
  // `store` must exist until the strand is closed.
  StoreClient(coro::Strand& strand, Store& store) : strand_(strand), store_(store) {}

  coro::Strand& strand() const { return strand_; }

  coro::Pending<Result<std::optional<StoreEntry>>> get(std::string key) {
    return store_.get(std::move(key));
  }

  auto list(std::string_view prefix) { return store_.list(prefix); }

  auto create(std::string key, std::string value, Duration ttl) {
    return store_.create(std::move(key), std::move(value), ttl);
  }

  auto create_expiring(std::string key, std::string value, Duration ttl) {
    return store_.create_expiring(std::move(key), std::move(value), ttl);
  }

  auto put(std::string key, std::string value, Expected expected) {
    return store_.put(std::move(key), std::move(value), std::move(expected));
  }

  auto remove(std::string key, Expected expected) {
    return store_.remove(std::move(key), std::move(expected));
  }

 private:
  coro::Strand& strand_;
  Store& store_;
};

}  // namespace goakt::cluster
