#include "goakt/actor/quarantine/construction.h"

#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/spawn.h"

#include <utility>

namespace goakt {

namespace {

// With this model, a signal handler can read it.
constinit thread_local const Construction* innermost_construction
    __attribute__((tls_model("initial-exec"))) = nullptr;

}  // namespace

Construction::Construction(std::string_view its_name, std::string_view its_kind)
    : name(its_name),
      kind(its_kind),
      outer_(std::exchange(innermost_construction, this)),
      turn_(internal::this_thread.running),
      start_(internal::starting_actor()) {}

Construction::~Construction() {
  innermost_construction = outer_;
}

const Construction* Construction::current() noexcept {
  const Construction* const innermost = innermost_construction;
  if (innermost == nullptr || innermost->turn_ != internal::this_thread.running) return nullptr;
  return innermost->start_ == internal::starting_actor() ? innermost : nullptr;
}

}  // namespace goakt
