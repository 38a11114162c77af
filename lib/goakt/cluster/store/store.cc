#include "goakt/cluster/store/store.h"

#include "goakt/base/async/strand.h"

namespace goakt::cluster {

namespace {

template <class T, class Begin>
coro::Pending<Result<T>> store_request(Begin begin) {
  return coro::Strand::current().call<T>(std::move(begin));
}

// A member of the map could report a write without a version, which the callers rely on.
Callback<StoreWrite> with_version(Callback<StoreWrite> done) {
  return [done = std::move(done)](Result<StoreWrite> result) {
    if (result && result->entry.version == 0 && (result->applied || !result->entry.value.empty()))
      return done(
          fail(ErrorCode::invalid_response, "the actor registry has an entry without a version"));
    done(std::move(result));
  };
}

}  // namespace

Store::~Store() = default;

void Store::put_guarded(std::string key, std::string value, Expected expected, std::string,
                        Callback<StoreWrite> done) {
  if (expected.version == 0)
    return create(std::move(key), std::move(value), Duration::zero(), std::move(done));
  replace(std::move(key), std::move(value), std::move(expected), std::move(done));
}

void Store::scan(StoreScan request, Callback<StorePage> done) {
  list(std::move(request.prefix),
       [done = std::move(done)](Result<std::vector<StoreEntry>> entries) {
         if (!entries) return done(unexpected(std::move(entries).error()));
         done(StorePage{*std::move(entries)});
       });
}

void Store::checksum(std::size_t, OwnerLabel, Callback<std::optional<std::uint64_t>> done) {
  done(std::nullopt);
}

coro::Pending<Result<std::optional<StoreEntry>>> Store::get(std::string key) {
  return store_request<std::optional<StoreEntry>>(
      [this, key = std::move(key)](auto done) mutable { get(std::move(key), std::move(done)); });
}

coro::Pending<Result<std::vector<StoreEntry>>> Store::list(std::string_view prefix) {
  return store_request<std::vector<StoreEntry>>(
      [this, prefix = std::string(prefix)](auto done) { list(prefix, std::move(done)); });
}

coro::Pending<Result<StorePage>> Store::scan(StoreScan request) {
  return store_request<StorePage>([this, request = std::move(request)](auto done) mutable {
    scan(std::move(request), std::move(done));
  });
}

coro::Pending<Result<std::optional<std::uint64_t>>> Store::checksum(std::size_t partition,
                                                                    OwnerLabel owner) {
  return store_request<std::optional<std::uint64_t>>(
      [this, partition, owner](auto done) { checksum(partition, owner, std::move(done)); });
}

coro::Pending<Result<StoreWrite>> Store::create(std::string key, std::string value, Duration ttl) {
  return store_request<StoreWrite>(
      [this, key = std::move(key), value = std::move(value), ttl](auto done) mutable {
        create(std::move(key), std::move(value), ttl, with_version(std::move(done)));
      });
}

coro::Pending<Result<StoreWrite>> Store::create_expiring(std::string key, std::string value,
                                                         Duration ttl) {
  return store_request<StoreWrite>(
      [this, key = std::move(key), value = std::move(value), ttl](auto done) mutable {
        create_expiring(std::move(key), std::move(value), ttl, with_version(std::move(done)));
      });
}

coro::Pending<Result<StoreWrite>> Store::put(std::string key, std::string value,
                                             Expected expected) {
  if (expected.version == 0) return create(std::move(key), std::move(value), Duration::zero());
  return store_request<StoreWrite>([this, key = std::move(key), value = std::move(value),
                                    expected = std::move(expected)](auto done) mutable {
    replace(std::move(key), std::move(value), std::move(expected), with_version(std::move(done)));
  });
}

coro::Pending<Result<StoreWrite>> Store::put_guarded(std::string key, std::string value,
                                                     Expected expected, std::string guard) {
  return store_request<StoreWrite>([this, key = std::move(key), value = std::move(value),
                                    expected = std::move(expected),
                                    guard = std::move(guard)](auto done) mutable {
    put_guarded(std::move(key), std::move(value), std::move(expected), std::move(guard),
                with_version(std::move(done)));
  });
}

coro::Pending<Result<StoreWrite>> Store::remove(std::string key, Expected expected) {
  return store_request<StoreWrite>(
      [this, key = std::move(key), expected = std::move(expected)](auto done) mutable {
        remove(std::move(key), std::move(expected), std::move(done));
      });
}

coro::Pending<Result<bool>> Store::renew(std::string key) {
  return store_request<bool>(
      [this, key = std::move(key)](auto done) { renew(key, std::move(done)); });
}

coro::Pending<Result<std::uint64_t>> Store::increment(std::string key) {
  return store_request<std::uint64_t>(
      [this, key = std::move(key)](auto done) { increment(key, std::move(done)); });
}

}  // namespace goakt::cluster
