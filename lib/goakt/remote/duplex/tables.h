#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/buffer.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>

// Tables replace the addresses and type names of messages by numbers. Each direction of a
// connection has its own, and nothing is ever removed from them.
namespace goakt::duplex {

enum class TableKind : std::uint8_t { address, type };

// The number of entries in one table. Further texts are sent with each message.
inline constexpr std::size_t kTableSize = 8192;

// Assigns numeric ids to the strings that this side of a connection sends repeatedly, such as
// addresses and type names. Each string is announced to the peer once, and then sent as its id.
class GOAKT_INTERNAL_API OutboundTables {
 public:
  // Tables that are not enabled have no entries, for peers that lack them.
  OutboundTables(std::uint8_t lane, bool is_enabled) : lane_(lane), is_enabled_(is_enabled) {}

  // Returns the id of the text, or 0 if it gets none. Appends the TABLE frame of a new entry to
  // `out`, which must reach the peer before the id does.
  std::uint64_t id_of(TableKind kind, std::string_view text, wire::Buffer& out);

 private:
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };

  std::uint8_t lane_;
  bool is_enabled_;
  std::array<std::unordered_map<std::string, std::uint64_t, Hash, std::equal_to<>>, 2> ids_;
};

// Maps the numeric ids that the peer has announced back to their strings; see OutboundTables.
class GOAKT_INTERNAL_API InboundTables {
 public:
  struct Entry {
    std::string_view text = {};  // lives as long as the tables
    // Unlike the ids, which the peer chooses, these count from 1 up to at most kTableSize.
    std::uint32_t number = 0;
  };

  // Adds the entry in the body of a TABLE frame. Error: invalid_remote_message.
  [[nodiscard]] Status add(std::string_view body);
  // Returns an empty entry if the id is unknown.
  Entry find(TableKind kind, std::uint64_t id) const;

 private:
  struct Text {
    std::string text;
    std::uint32_t number;
  };

  std::array<std::unordered_map<std::uint64_t, Text>, 2> texts_;
};

}  // namespace goakt::duplex
