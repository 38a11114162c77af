#pragma once

#include "goakt/base/error_codes.h"
#include "goakt/base/export.h"

#include <atomic>

namespace goakt {

// A cancellation flag that a group of asks (RemoteAccess::ask) shares. Their timeouts no longer
// fire once the system stops, so closing the group makes them fail instead. The group keeps no list
// of its asks, so joining it takes no lock. It must outlive its asks. Thread-safe.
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
