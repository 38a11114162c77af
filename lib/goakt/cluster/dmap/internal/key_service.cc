#include "goakt/cluster/dmap/internal/key_service.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/internal/replies.h"

#include <chrono>
#include <utility>
#include <vector>

namespace goakt::dmap::internal {

namespace {

using Kind = KeyCommand::Kind;

constexpr int kMaxForwarded = 1000;
constexpr Duration kRetryInterval = std::chrono::milliseconds(10);
// Olric stores entries in tables of this size.
constexpr std::size_t kMaxEntry = std::size_t{4} * 1024 * 1024;

std::string error_reply(std::string_view text) {
  std::string reply;
  append_error(reply, text);
  return reply;
}

// Returns the error that a client gets if the owner did not respond.
std::string network_error(const Error& error, const std::string& address) {
  // GoAkt tries again if a text ends with "connection refused".
  if (error.is(ErrorCode::unreachable))
    return error_reply("ERR dial tcp " + address + ": connect: connection refused");
  return error_reply("OPERATIONTIMEOUT operation timeout");
}

bool is_ok(const Result<Reply>& reply) {
  return reply && !reply->is_error();
}

// A member written in Go replies with whichever entry has the hash of the key. Returns true if
// `reply`, to a request for the whole entry, is that of another key.
bool is_of_other_key(const Reply& reply, std::string_view key) {
  const auto entry = reply.kind == Reply::Kind::bulk ? Entry::decode(reply.text) : std::nullopt;
  return entry && entry->key != key;
}

}  // namespace

const Entry* KeyService::find(const KeyCommand& command, std::uint64_t hash,
                              std::optional<Entry>& entry) {
  const auto& maps = core_.partitions[hash % core_.config.partitions].primary;
  const auto map = maps.find(command.map);
  if (map == maps.end()) return nullptr;
  entry = map->second.find(hash, command.key);
  return entry && !entry->is_expired(core_.map_clock.wall()) ? &*entry : nullptr;
}

std::string_view KeyService::refusal_of(const KeyCommand& command, std::uint64_t hash,
                                        const Change& change) const {
  if (change.kind != Change::Kind::store) return {};
  if (change.entry.size() >= kMaxEntry)
    return "ENTRYTOOLARGE entry too large for the configured table size";
  const auto& maps = core_.partitions[hash % core_.config.partitions].primary;
  if (!core_.has_room(maps, command.map, hash, change.entry, Writer::client)) return kMapFull;
  return {};
}

void KeyService::apply(const KeyCommand& command, std::uint64_t hash, const Change& change) {
  auto& maps = core_.partitions[hash % core_.config.partitions].primary;
  if (change.kind == Change::Kind::store) {
    core_.fragment(maps, command.map).put(hash, change.entry);
  } else if (const auto map = maps.find(command.map);
             change.kind == Change::Kind::erase && map != maps.end()) {
    map->second.erase(hash, command.key);
  }
}

bool KeyService::try_execute(const KeyCommand& command, std::string& reply) {
  const std::uint64_t hash = hash_key(command.map, command.key);
  const std::size_t partition = hash % core_.config.partitions;
  if (!core_.owns(partition) || !collector_.is_current(partition) || command.kind == Kind::lock)
    return false;
  if (!command.is_read()) {
    const Route& route = core_.route(partition);
    if (core_.config.write_quorum > 1 || core_.has_others(route.owners) ||
        core_.has_others(route.backups) || !core_.key_locks.is_free(hash) ||
        !core_.transfer_locks.is_free(partition))
      return false;
  }
  std::optional<Entry> entry;
  std::string buffer;
  const std::size_t start = reply.size();
  const Change change = decide(command, find(command, hash, entry), core_.now(), buffer, reply);
  if (const std::string_view refusal = refusal_of(command, hash, change); !refusal.empty()) {
    reply.resize(start);
    append_error(reply, refusal);
    return true;
  }
  apply(command, hash, change);
  return true;
}

Task<std::string> KeyService::execute(const KeyCommand& command, const Arguments& arguments) {
  const std::uint64_t hash = hash_key(command.map, command.key);
  const std::size_t partition = hash % core_.config.partitions;
  const TimePoint start = core_.clock.now();
  for (;;) {
    std::string reply;
    if (core_.owns(partition))
      reply = co_await execute_as_owner(command, hash);
    else if (!command.is_for_owner)
      reply = co_await forward(command, hash, arguments);

    const Duration elapsed = core_.clock.now() - start;
    if (reply.empty()) {
      if (command.is_for_owner) co_return error_reply(kNotOwner);
      // For a moment, members have different routing tables.
      if (elapsed >= core_.config.bootstrap_timeout)
        co_return error_reply("OPERATIONTIMEOUT operation timeout");
    } else {
      const bool is_locked = command.kind == Kind::lock && reply.starts_with("-LOCKNOTACQUIRED");
      // The member that has received the command from a client tries again.
      if (!is_locked || command.is_for_owner || elapsed >= command.wait) co_return reply;
    }
    co_await core_.scope->sleep(kRetryInterval);
  }
}

Task<std::string> KeyService::execute_as_owner(const KeyCommand& command, std::uint64_t hash) {
  const std::size_t partition = hash % core_.config.partitions;
  const auto lock = co_await core_.key_locks.acquire(hash, Locks::Mode::exclusive);
  for (bool is_current = false; !is_current;) {
    if (!core_.owns(partition)) co_return std::string();
    if (collector_.is_current(partition)) break;
    const auto table = core_.table;
    is_current = co_await collector_.load(std::string(command.map), std::string(command.key), hash);
    // Another member may have owned the partition in the meantime.
    if (core_.table != table)
      is_current = false;
    else if (!is_current)
      co_return error_reply("READQUORUM read quorum cannot be reached");
  }
  // Later owners wait for its end (goaktd.epoch).
  const auto operation = core_.operations;

  std::optional<Entry> entry;
  std::string buffer;
  std::string reply;
  Change change = decide(command, find(command, hash, entry), core_.now(), buffer, reply);
  if (const std::string_view refusal = refusal_of(command, hash, change); !refusal.empty())
    co_return error_reply(refusal);
  if (change.kind == Change::Kind::store) {
    // The new entry may refer to the previous one, which may move while this waits.
    const std::string bytes = change.entry.encode();
    const std::size_t copies = co_await store_backups(command, partition, bytes);
    if (copies < core_.config.write_quorum)
      co_return error_reply("WRITEQUORUM write quorum cannot be reached");
    change.entry = *Entry::decode(bytes);
    apply(command, hash, change);
  } else if (change.kind == Change::Kind::erase) {
    const auto transfer = co_await core_.transfer_locks.acquire(partition, Locks::Mode::shared);
    if (!co_await erase_others(command, partition))
      co_return error_reply("OPERATIONTIMEOUT operation timeout");
    // An old backup may have arrived.
    if (core_.owns(partition)) core_.promote(partition);
    apply(command, hash, change);
  }
  co_return reply;
}

Task<std::size_t> KeyService::store_backups(const KeyCommand& command, std::size_t partition,
                                            const std::string& entry) {
  const auto table = core_.table;
  const Route& route = table->routes[partition];
  std::vector<Pending<Result<Reply>>> calls;
  calls.reserve(route.backups.size());
  for (const MemberRecord& backup : route.backups) {
    // A backup that is considered dead may return without the entry.
    if (!core_.is_alive(backup))
      core_.partitions[partition].needs_backup = true;
    else if (!core_.is_self(backup))
      calls.push_back(core_.ask(backup.name, "dm.putentry", command.map, command.key, entry));
  }
  std::size_t copies = 1;
  for (auto& call : calls) {
    const auto reply = co_await call;
    if (is_ok(reply)) ++copies;
  }
  if (copies <= calls.size() || core_.table != table)
    core_.partitions[partition].needs_backup = true;
  co_return copies;
}

Task<bool> KeyService::erase_others(const KeyCommand& command, std::size_t partition) {
  const auto table = core_.table;
  const Route& route = table->routes[partition];
  // A backup that is considered dead may return with the entry.
  if (!core_.are_alive(route.backups)) core_.partitions[partition].needs_backup = true;
  // One after the other: former holders, which come first, may be sending the entry to later ones.
  bool are_erased = true;
  for (const MemberRecord& owner : core_.holders(route, CopyKind::primary)) {
    const auto reply = co_await core_.ask(owner.name, "dm.delentry", command.map, command.key);
    are_erased = are_erased && is_ok(reply);
  }
  for (const MemberRecord& backup : core_.holders(route, CopyKind::backup)) {
    const auto reply =
        co_await core_.ask(backup.name, "dm.delentry", command.map, command.key, "RC");
    are_erased = are_erased && is_ok(reply);
  }
  if (!are_erased) core_.partitions[partition].needs_backup = true;
  co_return are_erased;
}

Task<std::string> KeyService::forward(const KeyCommand& command, std::uint64_t hash,
                                      const Arguments& arguments) {
  const auto table = core_.table;
  const MemberRecord& owner = table->routes[hash % core_.config.partitions].owner();
  if (!co_await collector_.is_native(owner))
    co_return co_await forward_to_go_member(command, hash, owner.name, arguments);
  const std::string name = std::string(kOwnerPrefix).append(arguments[0]);
  Arguments request = arguments;
  request[0] = name;
  std::string bytes;
  append_request(bytes, request);
  const auto reply = co_await core_.call(owner.name, std::move(bytes), core_.config.call_timeout);
  if (!reply) co_return network_error(reply.error(), owner.name);
  std::string result;
  // A member whose kind could not be found out may be written in Go.
  if (!reply->is_error(kNotOwner) && !is_unknown_command(*reply)) append_reply(result, *reply);
  co_return result;
}

Task<std::string> KeyService::forward_to_go_member(const KeyCommand& command, std::uint64_t hash,
                                                   std::string owner, const Arguments& arguments) {
  struct Counted {
    Counted(std::unordered_map<std::uint64_t, int>& counts, std::uint64_t key)
        : all(counts), hash(key), count(++counts[key]) {}

    ~Counted() {
      if (--all[hash] == 0) all.erase(hash);
    }

    std::unordered_map<std::uint64_t, int>& all;
    const std::uint64_t hash;
    const int count;
  };

  const Counted counted(forwarded_, hash);
  if (at_limit(Limit::map_key_requests, counted.count > kMaxForwarded))
    co_return error_reply("ERR too many requests for this key wait for the owner of its partition");
  const bool depends_on_entry = command.is_private() || command.kind == Kind::remove ||
                                command.condition != KeyCommand::Condition::none;
  if (depends_on_entry) {
    // Reading lets the owner get a version that only other members have (read repair).
    const auto read = co_await core_.ask(owner, "dm.get", command.map, command.key);
    if (!read) co_return network_error(read.error(), owner);
    if (command.is_private()) co_return co_await emulate(command, owner);
  }
  std::string request;
  append_request(request, arguments);
  const auto reply =
      co_await core_.call(owner, std::move(request), core_.config.call_timeout + command.wait);
  if (!reply) co_return network_error(reply.error(), owner);
  if (command.is_read() && command.is_raw && is_of_other_key(*reply, command.key))
    co_return error_reply("KEYNOTFOUND key not found");
  std::string bytes;
  append_reply(bytes, *reply);
  co_return bytes;
}

Task<std::string> KeyService::emulate(const KeyCommand& command, std::string owner) {
  // The write is unconditional, so it must follow before the caller's lock of the key expires.
  std::string read = encode_request({"dm.get", command.map, command.key, "RW"});
  const Duration timeout = std::min(core_.config.call_timeout, kPromptTimeout);
  const auto before = co_await core_.call(owner, std::move(read), timeout);
  if (!before) co_return network_error(before.error(), owner);
  const bool is_hash_taken = is_of_other_key(*before, command.key);
  std::optional<Entry> entry;
  if (before->kind == Reply::Kind::bulk && !is_hash_taken) entry = Entry::decode(before->text);
  std::string buffer;
  std::string reply;
  const Change change = decide(command, entry ? &*entry : nullptr, core_.now(), buffer, reply);
  if (change.kind == Change::Kind::none) co_return reply;
  if (change.kind == Change::Kind::erase) {
    const auto removed = co_await core_.ask(owner, "dm.del", command.map, command.key);
    if (!removed) co_return network_error(removed.error(), owner);
    co_return reply;
  }
  if (is_hash_taken)
    co_return error_reply("INVALIDARGUMENT another key has the same hash, and " + owner +
                          ", which is written in Go, cannot store both; use another name");

  const std::string expiry = std::to_string(change.entry.expiry);
  Arguments write{"dm.put", command.map, command.key, change.entry.value};
  if (!entry) write.emplace_back("NX");
  if (change.entry.expiry != 0) {
    write.emplace_back("PXAT");
    write.emplace_back(expiry);
  }
  std::string bytes;
  append_request(bytes, write);
  const auto written = co_await core_.call(owner, std::move(bytes), core_.config.call_timeout);
  if (!written) co_return network_error(written.error(), owner);
  if (command.kind == Kind::renew) co_return reply;
  // The owner has chosen the version.
  const auto after = co_await core_.ask(owner, "dm.get", command.map, command.key, "RW");
  if (!after) co_return network_error(after.error(), owner);
  reply.clear();
  append_array(reply, 2);
  append_integer(reply, written->is_error() ? 0 : 1);
  if (after->kind == Reply::Kind::bulk && !is_of_other_key(*after, command.key))
    append_bulk(reply, after->text);
  else
    append_null(reply);
  co_return reply;
}

}  // namespace goakt::dmap::internal
