#pragma once

#include "goakt/base/export.h"

#include <memory>

namespace goakt {

namespace polling {
class Job;
class Poller;
}  // namespace polling

// Lets a thread that is going to wait for a response send the request itself, instead of waking
// another thread for that:
//
//   {
//     const SendingScope sending;
//     begin_request();
//   }
//   wait_for_response();
//
// The destructor runs the first loop that the thread has activated meanwhile, so the code in the
// scope must not block, and the thread must hold no lock that it would not hold while it waits.
// Only threads with the role `application` do this; on others the scope has no effect.
class GOAKT_INTERNAL_API SendingScope {
 public:
  SendingScope();
  ~SendingScope();
  SendingScope(const SendingScope&) = delete;
  SendingScope& operator=(const SendingScope&) = delete;

  // Returns true if the calling thread will pass the job to Poller::lend().
  static bool adopt(polling::Poller& poller, const polling::Job& job);

 private:
  SendingScope* const outer_;
  std::shared_ptr<polling::Poller> poller_;
  const polling::Job* job_ = nullptr;  // only compared, because another thread may run and free it
};

}  // namespace goakt
