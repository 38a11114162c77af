#pragma once

#include "goakt/base/error_codes.h"
#include "goakt/base/export.h"

#include <atomic>

namespace goakt {

// A cancellation flag that a group of asks shares; see RemoteAccess::ask. Once the actor system
// stops, timeouts no longer fire, so open asks would wait for ever. Closing the group makes them
// fail instead. The group keeps no list of its asks, so an ask joins it without a lock. It must
// outlive its asks. Thread-safe.
class GOAKT_INTERNAL_API AskGroup {
 public:
  explicit AskGroup(ErrorCode why_closed) : why_closed_(why_closed) {}

  // Lets the open asks, and all later ones, fail with that code.
  void close();

  bool is_closed() const { return is_closed_; }

  ErrorCode why_closed() const { return why_closed_; }

 private:
  const ErrorCode why_closed_;
  std::atomic<bool> is_closed_{false};
};

}  // namespace goakt
