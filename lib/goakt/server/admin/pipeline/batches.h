#pragma once

#include "goakt/server/admin/rest.h"
#include "goakt/server/common/request_pool.h"

#include <cstddef>
#include <functional>
#include <vector>

namespace goakt::admin {

class RequestAudit;

// Serves POST /v1/batch, which makes many changes with one request. It handles them in order, each
// as if its caller had sent it alone.
//
// A batch ends early when it has run for a moment, and after a response on which a client would
// stop or retry. The client sends the rest again, so it shows progress, and an interrupted client
// leaves little work behind. The changes run on another thread, so that one which hangs does not
// hide the results of those before it. Thread-safe.
class Batches {
 public:
  // Authorizes and handles one request of a batch.
  using Handle = std::function<Response(Request&)>;

  // `audit` must outlive this object. `max_bytes` bounds the bodies of the running batches.
  Batches(Handle handle, const RequestAudit& audit, std::size_t max_bytes);

  // Waits for the changes that are running.
  ~Batches() { pool_.finish(); }

  Batches(const Batches&) = delete;
  Batches& operator=(const Batches&) = delete;

  // This object must outlive the requests of the route.
  void add_route(Router& router);

 private:
  class Run;

  Prepared prepare(const Router& router, const Request& batch);
  // Returns the list of the results.
  OrProblem<Json> execute(const Request& batch, std::vector<Request> requests);

  const Handle handle_;
  const RequestAudit& audit_;
  RequestPool pool_;
};

}  // namespace goakt::admin
