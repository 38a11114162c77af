#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/dmap/entry.h"
#include "goakt/cluster/dmap/resp.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// The commands that read or change one entry, apart from where the entry is.
namespace goakt::dmap::internal {

// The expiry time that a command requests for an entry: unchanged, relative to now, or absolute.
struct Expiry {
  enum class Kind : std::uint8_t { keep, after, at };

  Kind kind = Kind::keep;
  // Milliseconds from now, or since 1970. 0: never.
  std::int64_t milliseconds = 0;
};

// Before the name of a command that only the owner of the partition may execute. Other members
// reject it with the error NOTOWNER instead of passing it on.
inline constexpr std::string_view kOwnerPrefix = "goaktd.owner.";

// A parsed and validated command that reads or changes one key of the distributed map. It holds
// views into the arguments of the request from which it was parsed.
struct KeyCommand {
  enum class Kind : std::uint8_t {
    get,
    put,
    remove,
    add,
    expire,
    lock,
    unlock,
    write_version,
    remove_version,
    renew,
  };
  enum class Condition : std::uint8_t { none, if_absent, if_present };

  Kind kind = Kind::get;
  // The name has the kOwnerPrefix.
  bool is_for_owner = false;
  std::string_view map;
  std::string_view key;
  // The new value, or the token of a lock.
  std::string_view value = {};
  Condition condition = Condition::none;
  Expiry expiry = {};
  // Replies with the whole entry instead of its value.
  bool is_raw = false;
  std::int64_t delta = 0;
  // Of write_version and remove_version: the timestamp that the entry must have.
  std::int64_t version = 0;
  // How long `lock` waits.
  Duration wait = Duration::zero();

  // Returns true if only a request between members written in C++ can be meant.
  bool is_private() const noexcept { return kind >= Kind::write_version; }

  bool is_read() const noexcept { return kind == Kind::get; }
};

// Parses a command that concerns one key. Returns nothing if it is another one. Errors have the
// text of the reply.
std::optional<Result<KeyCommand>> parse_key_command(const Arguments& arguments);

// The effect of a KeyCommand on the entry with its key: nothing, storing a new entry, or erasing
// the entry.
struct Change {
  enum class Kind : std::uint8_t { none, store, erase };

  Kind kind = Kind::none;
  // The new entry. Refers to the command, to the previous entry, or to `buffer`.
  Entry entry = {};
};

// Decides what the command does. `current` is the entry, or null if there is none or it has
// expired. `now` is in nanoseconds since 1970. Appends the reply. `buffer` holds new values, and
// must exist as long as the result is used.
Change decide(const KeyCommand& command, const Entry* current, std::int64_t now,
              std::string& buffer, std::string& reply);

}  // namespace goakt::dmap::internal
