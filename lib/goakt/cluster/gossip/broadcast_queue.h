#pragma once

#include "goakt/base/export.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace goakt::gossip {

// The queue of the messages that a member broadcasts by gossip. It corresponds to
// TransmitLimitedQueue in HashiCorp's memberlist. Each message is transmitted a limited number of
// times. Messages with the fewest transmissions come first, then the longest, then the newest. A
// message about a member replaces the queued one about the same member.
class GOAKT_INTERNAL_API BroadcastQueue {
 public:
  using Finished = std::function<void()>;

  // Urgent messages precede all others, so they are in every packet. memberlist has no priorities.
  enum class Priority : std::uint8_t { urgent, normal };

  struct Item {
    Priority priority = Priority::normal;
    // Number of transmissions.
    unsigned sent = 0;
    std::uint64_t id = 0;
    std::uint64_t order = 0;
    std::string name;
    std::string message;
    Finished finished;
  };

  // Queues a message about the member `name`. `finished` is called once, when the message was
  // transmitted often enough or was replaced.
  void add(std::string name, std::string message, Finished finished = {},
           Priority priority = Priority::normal);

  // Returns messages for one packet of `budget` bytes, of which each message uses its length and
  // `overhead`. Removes messages that were transmitted `limit` times.
  std::vector<std::string> take(std::size_t overhead, std::size_t budget, unsigned limit,
                                std::size_t max_items = SIZE_MAX);

  bool empty() const noexcept { return items_.empty(); }

  std::size_t size() const noexcept { return items_.size(); }

  // Iterates in the order of transmission.
  auto begin() const { return items_.begin(); }

  auto end() const { return items_.end(); }

  // Removes all messages without calling `finished`.
  void clear();

 private:
  // A search key with which the BroadcastQueue finds a message that fits into the remaining space
  // of a packet. It matches the first message that has the given priority, has been transmitted
  // `sent` times, and has at most `size` bytes.
  struct Budget {
    Priority priority;
    unsigned sent;
    std::size_t size;
  };

  struct TransmitOrder {
    using is_transparent = void;
    bool operator()(const Item& a, const Item& b) const noexcept;
    bool operator()(const Item& a, const Budget& b) const noexcept;
    bool operator()(const Budget& a, const Item& b) const noexcept;
  };

  using Items = std::set<Item, TransmitOrder>;

  Items::node_type extract(Items::const_iterator item);
  void insert(Items::node_type item);

  Items items_;
  // The keys point to the names in the items.
  std::unordered_map<std::string_view, const Item*> by_name_;
  std::uint64_t last_id_ = 0;
  std::uint64_t inserted_ = 0;
};

}  // namespace goakt::gossip
