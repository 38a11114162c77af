#pragma once

#include "goakt/cluster/dmap/internal/collector.h"
#include "goakt/cluster/dmap/internal/core.h"
#include "goakt/cluster/dmap/internal/key_command.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

namespace goakt::dmap::internal {

// Executes the commands that read or change one entry of the distributed map. Only the member that
// owns the key's partition executes such a command; on other members, this class forwards it to the
// owner.
//
// The owner locks the key, makes sure that it has the latest version of the entry, and computes the
// effect of the command. It writes the result to the backup members first, and then to its own
// copy.
class KeyService {
 public:
  KeyService(Core& core, Collector& collector) : core_(core), collector_(collector) {}

  // Executes the command if no other member has to take part, and appends the reply. Otherwise
  // returns false, and execute() must follow.
  bool try_execute(const KeyCommand& command, std::string& reply);
  // `command` is what `arguments` mean. Both must exist until the end.
  Task<std::string> execute(const KeyCommand& command, const Arguments& arguments);

 private:
  // Returns the reply of the owner, or nothing if another member owns the partition now.
  Task<std::string> forward(const KeyCommand& command, std::uint64_t hash,
                            const Arguments& arguments);
  Task<std::string> forward_to_go_member(const KeyCommand& command, std::uint64_t hash,
                                         std::string owner, const Arguments& arguments);
  // Does what a private command does with commands that members written in Go know. Others may
  // change the entry in between.
  Task<std::string> emulate(const KeyCommand& command, std::string owner);

  // Returns nothing if another member owns the partition now.
  Task<std::string> execute_as_owner(const KeyCommand& command, std::uint64_t hash);
  // Returns the number of copies that have been written, including the own one.
  Task<std::size_t> store_backups(const KeyCommand& command, std::size_t partition,
                                  const std::string& entry);
  Task<bool> erase_others(const KeyCommand& command, std::size_t partition);

  // Returns null if there is no entry, or if it has expired. Otherwise `entry` is the entry.
  const Entry* find(const KeyCommand& command, std::uint64_t hash, std::optional<Entry>& entry);
  // Returns the error if the owner cannot make the change, or else an empty text.
  std::string_view refusal_of(const KeyCommand& command, std::uint64_t hash,
                              const Change& change) const;
  void apply(const KeyCommand& command, std::uint64_t hash, const Change& change);

  Core& core_;
  Collector& collector_;
  // Numbers of commands that were passed on to members written in Go and have no reply yet, by the
  // hash of the key. While the routing tables differ, such a member may pass on the command again.
  std::unordered_map<std::uint64_t, int> forwarded_;
};

}  // namespace goakt::dmap::internal
