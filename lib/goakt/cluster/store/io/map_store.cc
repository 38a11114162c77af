#include "goakt/cluster/store/io/map_store.h"

#include "goakt/base/async/strand.h"
#include "goakt/base/formats/big_endian.h"
#include "goakt/cluster/dmap/entry.h"
#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/dmap/member.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/owner_label.h"
#include "goakt/cluster/store/scan.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

namespace goakt::cluster {

namespace {

// GoAkt's with its default timeouts. The lock of a node that has failed blocks a name this long.
constexpr Duration kLockLease = std::chrono::seconds(4);

struct ReplyError {
  std::string_view prefix;
  ErrorCode code;
};

// Nothing was changed by a request with one of these replies, except after OPERATIONTIMEOUT.
constexpr ReplyError kReplyErrors[] = {
    {"KEYTOOLARGE", ErrorCode::invalid_argument},
    {"ENTRYTOOLARGE", ErrorCode::invalid_argument},
    {"INVALIDARGUMENT", ErrorCode::invalid_argument},
    {"WRITEQUORUM", ErrorCode::write_quorum},
    {"READQUORUM", ErrorCode::read_quorum},
    {"CLUSTERQUORUM", ErrorCode::cluster_quorum},
    {"ERR failed to find enough peers to create quorum", ErrorCode::cluster_quorum},
    {"OPERATIONTIMEOUT", ErrorCode::request_timeout},
    {"LOCKNOTACQUIRED", ErrorCode::unreachable},
    {"INCOMPLETE", ErrorCode::unreachable},
    {"NOTOWNER", ErrorCode::unreachable},
    {"SERVERGONE", ErrorCode::unreachable},
    {"ERR too many requests for this key", ErrorCode::unreachable},
};

Error error_of(const dmap::Reply& reply) {
  // To callers, the store is unavailable. The wrapped code says that a prompt retry is useless.
  if (constexpr std::string_view kFull = "INVALIDARGUMENT the distributed map is full";
      reply.text.starts_with(kFull))
    return Error(ErrorCode::write_quorum, "the actor registry accepts no new names")
        .and_also(Error(ErrorCode::invalid_argument, reply.text.substr(kFull.find(' ') + 1)));
  const auto known =
      std::find_if(std::begin(kReplyErrors), std::end(kReplyErrors), [&](const ReplyError& error) {
        return std::string_view(reply.text).starts_with(error.prefix);
      });
  if (known != std::end(kReplyErrors)) return Error(known->code, "distributed map: " + reply.text);
  // The member could not connect to the owner.
  if (reply.text.ends_with("connection refused"))
    return Error(ErrorCode::unreachable, "distributed map: " + reply.text);
  return Error(ErrorCode::internal, "distributed map: " + reply.text);
}

Error invalid_reply() {
  return Error(ErrorCode::invalid_response, "distributed map: invalid reply of a member");
}

// Returns nothing if the bytes are not an entry.
std::optional<StoreEntry> decode_entry(const std::string& bytes) {
  const auto entry = dmap::Entry::decode(bytes);
  if (!entry) return std::nullopt;
  return StoreEntry{std::string(entry->key), std::string(entry->value),
                    static_cast<Version>(entry->timestamp)};
}

// Reads the reply to goaktd.write and goaktd.remove.
Result<StoreWrite> decode_write(const std::string& key, const dmap::Reply& reply) {
  if (reply.items.size() != 2) return unexpected(invalid_reply());
  const bool applied = reply.items[0].integer == 1;
  if (reply.items[1].kind == dmap::Reply::Kind::null) return StoreWrite{applied, {key, {}, 0}};
  auto entry = decode_entry(reply.items[1].text);
  if (!entry) return unexpected(invalid_reply());
  return StoreWrite{applied, *std::move(entry)};
}

// Reads the reply to goaktd.list.
Result<StorePage> decode_list_page(const dmap::Reply& reply, const std::string& after) {
  StorePage page;
  std::size_t bytes = 0;
  for (const dmap::Reply& item : reply.items) {
    auto entry = decode_entry(item.text);
    if (!entry) return unexpected(invalid_reply());
    page.entries.push_back(*std::move(entry));
    bytes += item.text.size();
  }
  page.has_more = bytes >= dmap::kListPageBytes;
  // The list would never end.
  if (page.has_more && page.entries.back().key <= after) return unexpected(invalid_reply());
  return page;
}

std::string milliseconds(Duration time) {
  return std::to_string(std::chrono::ceil<std::chrono::milliseconds>(time).count());
}

// GoAkt 4.6 has no conditional writes. It reads a record and changes it under a lock, and expects
// that nobody else changes it in between. Returns the key of that lock, or "" if there is none.
std::string lock_key(const std::string& key) {
  std::string lock;
  if (key.starts_with(kActorPrefix)) lock = "actor-locks::" + key.substr(kActorPrefix.size());
  if (key.starts_with(kGrainPrefix)) lock = "grain-locks::" + key.substr(kGrainPrefix.size());
  // Nobody can hold the lock of one of the longest names.
  return lock.size() <= dmap::kMaxKey ? lock : std::string();
}

}  // namespace

std::size_t partition_of_key(std::size_t partitions, std::string_view key) {
  return dmap::hash_key(kMapName, key) % partitions;
}

std::optional<dmap::EntryGroup> group_of_record(std::string_view key, std::string_view value) {
  for (const std::string_view prefix : kRecordPrefixes)
    if (key.starts_with(prefix)) return dmap::EntryGroup{prefix, label_of_record(key, value)};
  return std::nullopt;
}

MapStore::MapStore(std::shared_ptr<dmap::MapService> service, MapStoreOptions options)
    : MapStore(std::bind_front(&dmap::MapService::call, std::move(service)), std::move(options)) {}

MapStore::MapStore(Send send, MapStoreOptions options)
    : send_(std::move(send)), options_(std::move(options)) {}

MapStore::~MapStore() = default;

void MapStore::call(std::initializer_list<std::string_view> request, Duration timeout,
                    Callback<dmap::Reply> done) {
  call_encoded(dmap::encode_request(request), timeout, std::move(done));
}

void MapStore::call_encoded(std::string request, Duration timeout, Callback<dmap::Reply> done) {
  if (Status usable = options_.check(); !usable) return done(unexpected(std::move(usable).error()));
  send_(std::move(request), timeout, [done = std::move(done)](Result<dmap::Reply> reply) {
    if (reply && reply->is_error()) return done(unexpected(error_of(*reply)));
    done(std::move(reply));
  });
}

void MapStore::change(const std::string& key, std::initializer_list<std::string_view> request,
                      Callback<dmap::Reply> done) {
  const Duration timeout = options_.write_timeout;
  const std::string lock = options_.goakt_version == GoaktVersion::v4_6 ? lock_key(key) : "";
  if (lock.empty()) return call(request, timeout, std::move(done));

  auto on_locked = [this, timeout, lock, encoded = dmap::encode_request(request),
                    done = std::move(done)](Result<dmap::Reply> token) {
    if (!token) return done(std::move(token));
    call_encoded(encoded, timeout,
                 [this, timeout, lock, token = token->text, done](Result<dmap::Reply> reply) {
                   // If the lock cannot be released, it expires.
                   call({"dm.unlock", kMapName, lock, token}, timeout,
                        [done, kept = std::make_shared<Result<dmap::Reply>>(std::move(reply))](
                            const auto&) { done(std::move(*kept)); });
                 });
  };
  const std::string wait = milliseconds(timeout) + "e-3";  // in seconds
  const std::string lease = milliseconds(kLockLease);
  call({"dm.lock", kMapName, lock, wait, "PX", lease}, 2 * timeout, std::move(on_locked));
}

void MapStore::get(std::string key, Callback<std::optional<StoreEntry>> done) {
  if (Status usable = options_.check(); !usable) return done(unexpected(std::move(usable).error()));
  send_(dmap::encode_request({"dm.get", kMapName, key, "RW"}), options_.read_timeout,
        [done = std::move(done)](Result<dmap::Reply> reply) {
          if (!reply) return done(unexpected(std::move(reply).error()));
          if (reply->is_error("KEYNOTFOUND") || reply->is_error("DMAPNOTFOUND"))
            return done(std::nullopt);
          if (reply->is_error()) return done(unexpected(error_of(*reply)));
          auto entry = decode_entry(reply->text);
          if (!entry) return done(unexpected(invalid_reply()));
          done(std::move(entry));
        });
}

void MapStore::finish_write(const std::string& key, const Callback<StoreWrite>& done,
                            Result<dmap::Reply> reply) {
  if (!reply) return done(unexpected(std::move(reply).error()));
  done(decode_write(key, *reply));
}

void MapStore::create(std::string key, std::string value, Duration ttl, Callback<StoreWrite> done) {
  if (ttl == Duration::zero()) {
    std::string request = dmap::encode_request({"goaktd.write", kMapName, key, "0", value});
    return call_encoded(std::move(request), options_.write_timeout,
                        std::bind_front(&finish_write, std::move(key), std::move(done)));
  }
  const auto on_created = [this, key, ttl, done = std::move(done)](Result<StoreWrite> written) {
    if (written && written->applied) {
      MutexLock lock(mutex_);
      ttls_[key] = ttl;
    }
    done(std::move(written));
  };
  create_expiring(std::move(key), std::move(value), ttl, on_created);
}

void MapStore::create_expiring(std::string key, std::string value, Duration ttl,
                               Callback<StoreWrite> done) {
  call({"goaktd.write", kMapName, key, "0", value, "PX", milliseconds(ttl)}, options_.write_timeout,
       [key, done = std::move(done)](Result<dmap::Reply> reply) {
         finish_write(key, done, std::move(reply));
       });
}

void MapStore::replace(std::string key, std::string value, Expected expected,
                       Callback<StoreWrite> done) {
  change(key, {"goaktd.write", kMapName, key, std::to_string(expected.version), value},
         [key, done = std::move(done)](Result<dmap::Reply> reply) {
           finish_write(key, done, std::move(reply));
         });
}

// A backup expires no later than its entry, and a removal begins with the backups. It skips only
// those of members that count as failed, whose calls MapStoreOptions::check refuses.
void MapStore::put_guarded(std::string key, std::string value, Expected expected, std::string guard,
                           Callback<StoreWrite> done) {
  if (!guard.empty())
    done = [this, request = dmap::encode_request({"dm.getentry", kMapName, guard, "RC"}),
            done = std::move(done)](Result<StoreWrite> written) mutable {
      if (!written || !written->applied) return done(std::move(written));
      call_encoded(std::move(request), options_.read_timeout,
                   [write = *std::move(written),
                    done = std::move(done)](const Result<dmap::Reply>& backup) mutable {
                     if (backup) write.guard = StoreWrite::Guard::present;
                     done(std::move(write));
                   });
    };
  Store::put_guarded(std::move(key), std::move(value), std::move(expected), {}, std::move(done));
}

void MapStore::remove(std::string key, Expected expected, Callback<StoreWrite> done) {
  const auto on_removed = [this, key, done = std::move(done)](Result<StoreWrite> written) {
    if (written && written->applied) {
      MutexLock lock(mutex_);
      ttls_.erase(key);
    }
    done(std::move(written));
  };
  change(key, {"goaktd.remove", kMapName, key, std::to_string(expected.version)},
         [key, on_removed](Result<dmap::Reply> reply) {
           finish_write(key, on_removed, std::move(reply));
         });
}

void MapStore::renew(std::string key, Callback<bool> done) {
  Duration ttl{};
  {
    MutexLock lock(mutex_);
    if (const auto found = ttls_.find(key); found != ttls_.end()) ttl = found->second;
  }
  if (ttl == Duration::zero()) return done(false);
  // A request that is lost must leave time for another one before the actors pause.
  const Duration timeout =
      std::min(options_.write_timeout, std::max<Duration>(ttl / 4, std::chrono::seconds(1)));
  call({"goaktd.renew", kMapName, key, "PX", milliseconds(ttl)}, timeout,
       [this, key, done = std::move(done)](Result<dmap::Reply> reply) {
         if (!reply) return done(unexpected(std::move(reply).error()));
         const bool exists = reply->integer == 1;
         if (!exists) {
           MutexLock lock(mutex_);
           ttls_.erase(key);
         }
         done(exists);
       });
}

void MapStore::list(std::string prefix, Callback<std::vector<StoreEntry>> done) {
  // The replies come from one thread, which runs the listing. Unlike other executors, this one runs
  // a task before it returns, so the coroutines must not use timers: they would deadlock.
  const Executor at_once = [](Duration, const std::function<void()>& task) { task(); };
  std::make_shared<coro::Strand>(SystemClock::instance(), at_once)
      ->serve<std::vector<StoreEntry>>(std::move(done),
                                       [&] { return scan_store(*this, std::move(prefix), {}); });
}

void MapStore::scan(StoreScan request, Callback<StorePage> done) {
  std::string omitted;
  for (const OwnerLabel label : request.omitted) append_big_endian<std::uint64_t>(omitted, label);
  call({"goaktd.list", kMapName, std::to_string(request.partition), request.prefix, request.after,
        omitted},
       options_.read_timeout,
       [after = request.after, done = std::move(done)](Result<dmap::Reply> reply) {
         if (!reply) return done(unexpected(std::move(reply).error()));
         done(decode_list_page(*reply, after));
       });
}

Partitioning MapStore::partitioning() const {
  const auto checksum_of = [](std::string_view key, std::string_view value, Version version) {
    return dmap::Entry{.key = key, .timestamp = static_cast<std::int64_t>(version), .value = value}
        .checksum();
  };
  return {options_.partitions, std::bind_front(&partition_of_key, options_.partitions),
          checksum_of};
}

void MapStore::checksum(std::size_t partition, OwnerLabel owner,
                        Callback<std::optional<std::uint64_t>> done) {
  call({"goaktd.checksum", kMapName, std::to_string(partition), std::to_string(owner)},
       options_.read_timeout, [done = std::move(done)](Result<dmap::Reply> reply) {
         if (!reply) return done(unexpected(std::move(reply).error()));
         const std::string& text = reply->text;
         std::uint64_t sum = 0;
         if (std::from_chars(text.data(), text.data() + text.size(), sum).ec != std::errc())
           return done(std::nullopt);
         done(std::optional(sum));
       });
}

void MapStore::increment(std::string key, Callback<std::uint64_t> done) {
  call({"dm.incr", kMapName, key, "1"}, options_.write_timeout,
       [done = std::move(done)](Result<dmap::Reply> reply) {
         if (!reply) return done(unexpected(std::move(reply).error()));
         done(static_cast<std::uint64_t>(reply->integer));
       });
}

std::unique_ptr<StoreWatch> MapStore::watch(std::string, WatchedChanges,
                                            std::function<void(const StoreChange&)>) {
  return nullptr;
}

}  // namespace goakt::cluster
