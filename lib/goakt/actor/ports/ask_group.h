#pragma once

#include "goakt/base/error_codes.h"
#include "goakt/base/export.h"

#include <atomic>

namespace goakt {

// A cancellation flag that several asks share; see RemoteAccess::ask. Calling close() makes all of
// these asks fail. This is needed when the actor system stops, because timeouts then no longer
// fire, and open asks would wait for ever. The group keeps no list of its asks, so adding an ask
// takes no lock. The group must outlive its asks. Thread-safe.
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
