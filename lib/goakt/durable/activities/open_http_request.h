#pragma once

#include "goakt/base/export.h"
#include "goakt/durable/activities/error_marks.h"

#include <functional>
#include <memory>

namespace goakt {
class ReceiveContext;
}

namespace goakt::internal {

class Attempt;

// A scope guard that marks an HTTP request of an activity as in progress. If the activity's attempt
// times out while the guard exists, the timeout error gets the details of the request, which the
// function `describe` supplies. That function may be called on any thread.
class GOAKT_INTERNAL_API OpenHttpRequest {
 public:
  OpenHttpRequest(ReceiveContext& handler, std::function<HttpDetails()> describe);
  OpenHttpRequest(const OpenHttpRequest&) = delete;
  OpenHttpRequest& operator=(const OpenHttpRequest&) = delete;
  ~OpenHttpRequest();

 private:
  const std::shared_ptr<Attempt> attempt_;
  const std::function<HttpDetails()> describe_;
};

}  // namespace goakt::internal
