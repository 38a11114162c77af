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

  // Is true if the store reports removals. Otherwise it must be polled.
  bool has_watch = false;

  coro::Pending<Result<std::optional<StoreEntry>>> get(std::string key) {
    return request<std::optional<StoreEntry>>(&Store::get, std::move(key));
  }

  coro::Pending<Result<std::vector<StoreEntry>>> list(std::string_view prefix) {
    return request<std::vector<StoreEntry>>(&Store::list, std::string(prefix));
  }

  coro::Pending<Result<StoreWrite>> create(std::string key, std::string value, Duration ttl) {
    return write(&Store::create, std::move(key), std::move(value), ttl);
  }

  coro::Pending<Result<StoreWrite>> create_expiring(std::string key, std::string value,
                                                    Duration ttl) {
    return write(&Store::create_expiring, std::move(key), std::move(value), ttl);
  }

  // Replaces the expected entry, or creates one if the expected version is 0.
  coro::Pending<Result<StoreWrite>> put(std::string key, std::string value, Expected expected) {
    if (expected.version == 0) return create(std::move(key), std::move(value), Duration::zero());
    return write(&Store::replace, std::move(key), std::move(value), std::move(expected));
  }

  coro::Pending<Result<StoreWrite>> remove(std::string key, Expected expected) {
    return request<StoreWrite>(&Store::remove, std::move(key), std::move(expected));
  }

  coro::Pending<Result<bool>> renew(std::string key) {
    return request<bool>(&Store::renew, std::move(key));
  }

 private:
  template <class T, class Operation, class... Arguments>
  coro::Pending<Result<T>> request(Operation operation, Arguments... arguments) {
    return strand_.call<T>([&store = store_, operation,
                            ... arguments = std::move(arguments)](Store::Callback<T> done) mutable {
      std::invoke(operation, store, std::move(arguments)..., std::move(done));
    });
  }

  // A member of the map could report a write without a version, which the callers rely on.
  template <class Operation, class... Arguments>
  coro::Pending<Result<StoreWrite>> write(Operation operation, Arguments... arguments) {
    const auto checked = [operation](Store& store, Arguments... passed,
                                     Store::Callback<StoreWrite> done) {
      (store.*operation)(std::move(passed)..., [done = std::move(done)](Result<StoreWrite> result) {
        if (result && result->entry.version == 0 &&
            (result->applied || !result->entry.value.empty()))
          return done(
              fail(ErrorCode::invalid_response, "the store has an entry without a version"));
        done(std::move(result));
      });
    };
    return request<StoreWrite>(checked, std::move(arguments)...);
  }

  coro::Strand& strand_;
  Store& store_;
};

// Returns the condition that an entry is still exactly what was read.
inline Expected unchanged(const StoreEntry& entry) {
  return Expected(entry.version, entry.value);
}

}  // namespace goakt::cluster
