#pragma once

#include "goakt/base/export.h"

#include <memory>

namespace goakt {

namespace polling {
class Job;
class Poller;
}  // namespace polling

// Lets a thread that is about to wait for a response send the request itself, which saves waking an
// I/O thread:
//
//   {
//     const SendingScope sending;
//     begin_request();
//   }
//   wait_for_response();
//
// Normally, giving work to an idle event loop wakes another thread to run the loop. Within a
// SendingScope, no thread is woken, and the destructor runs the loop on the calling thread instead.
// Because the work is delayed until then, the code in the scope must not block. The thread may hold
// a lock in the scope only if it could also safely hold that lock while waiting for the response.
// The scope has an effect only on threads with ThreadRole::application, that is, threads on which
// no unrelated work depends.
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
