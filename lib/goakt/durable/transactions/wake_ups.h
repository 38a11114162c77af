#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/storage_client.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

// Tracks the wake-ups that one durable grain has received (docs/internals/storage.md#wake-ups). A
// wake-up is a notification that the grain has due messages in the database. The grain acknowledges
// a wake-up once it has fetched those messages.
//
// After a grain has been woken, the nodes that poll the database skip that grain for some time. If
// the grain stopped before it had handled its due messages, these messages would be delayed until
// that time had passed. This class therefore tracks whether due messages remain. If some do when
// the grain stops, it sends a new wake-up, which activates the grain again.
class WakeUps {
 public:
  // Returns true if the activation has to fetch. There is none during a load.
  bool add(std::uint64_t origin, std::string_view prefetch,
           std::optional<storage::Activation>& activation);

  // All wake-ups so far have reached the grain before its load was sent, so the load shows their
  // messages.
  void precede_load() { is_woken_during_load_ = false; }

  // Corrects the row for the other wake-ups, and acknowledges those that need no fetch.
  void on_load(storage::Loaded& row);
  void on_response(const storage::Activation& activation, bool was_fetch, bool has_fetched_any);
  // The grain has ended. Wakes its next activation if messages are owed.
  void pass_on(Cell& cell, storage::Client& client, const std::string& id);

  bool owes_messages() const { return owes_messages_; }

  // The grain has made one of its own rows due.
  void on_own_row_due() { owes_messages_ = true; }

 private:
  void acknowledge();

  std::vector<std::uint64_t> origins_;  // of those that wait for a fetch
  // One has arrived that may be for a message that was committed after the load had read the
  // queues.
  bool is_woken_during_load_ = false;
  bool owes_messages_ = false;
};

}  // namespace goakt::internal
