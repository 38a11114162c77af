#include "goakt/remote/duplex/reassembler.h"

#include "goakt/base/limits.h"
#include "goakt/remote/duplex/internal/cursor.h"

#include <utility>

namespace goakt::duplex {

Result<Reassembler::Outcome> Reassembler::add(const Frame& chunk) {
  Cursor cursor(chunk.body);
  const std::uint64_t index = cursor.varint();
  if (!cursor.is_valid()) return malformed("invalid chunk");
  if ((chunk.flags & kFirstChunk) != 0) {
    const std::uint64_t total = cursor.varint();
    if (total == 0 || index != 0 || groups_.contains(chunk.correlation))
      return malformed("invalid first chunk");
    if (total > max_message_size_) return Outcome{.refusal = "the message is too large"};
    if (at_limit(Limit::large_transfers, groups_.size() >= max_groups_))
      return Outcome{.refusal = "too many large transfers"};
    groups_.emplace(chunk.correlation, Group{.total = total});
  }
  const auto found = groups_.find(chunk.correlation);
  if (found == groups_.end()) return Outcome{};  // the rest of a group that was refused
  Group& group = found->second;
  if (index != group.next_index++) return malformed("a chunk is out of order");
  if (cursor.rest().size() > group.total - group.bytes.size())
    return malformed("chunks exceed their announced length");
  group.bytes.append(cursor.rest());
  if ((chunk.flags & kLastChunk) == 0) return Outcome{};
  Outcome outcome;
  // A sender aborts a group by ending it early.
  if (group.bytes.size() == group.total) outcome.frame = std::move(group.bytes);
  groups_.erase(found);
  return outcome;
}

}  // namespace goakt::duplex
