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
// If the code in the scope makes an event loop ready, the destructor runs that loop on the calling
// thread. The code in the scope must therefore not block, and the thread must hold no lock that it
// would not also hold while it waits. The scope has an effect only on threads whose ThreadRole is
// `application`.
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
