#include "goakt/base/async/sending_scope.h"

#include "goakt/base/async/poller.h"
#include "goakt/base/thread_role.h"

#include <utility>

namespace goakt {

namespace {

constinit thread_local SendingScope* innermost_sending = nullptr;

}  // namespace

SendingScope::SendingScope()
    : outer_(std::exchange(innermost_sending,
                           thread_role == ThreadRole::application ? this : nullptr)) {}

SendingScope::~SendingScope() {
  innermost_sending = nullptr;
  if (job_ != nullptr) poller_->lend(job_);
  innermost_sending = outer_;
}

bool SendingScope::adopt(polling::Poller& poller, const polling::Job& job) {
  SendingScope* const scope = innermost_sending;
  if (scope == nullptr) return false;
  if (scope->job_ != nullptr) return scope->job_ == &job && scope->poller_.get() == &poller;
  scope->poller_ = poller.shared_from_this();
  scope->job_ = &job;
  return true;
}

}  // namespace goakt
