#include "goakt/server/common/request_pool.h"

#include "goakt/server/common/router.h"

#include <chrono>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::server {

namespace {

constexpr std::size_t kProbeThreads = 8;
// Probes are brief, and a refusal would count as a failure of the node, so their queue is long.
constexpr std::size_t kMaxQueuedProbes = 65'536;
constexpr std::chrono::seconds kMaxWorkerIdle{2};

// Changes count separately, because a caller's asks that wait for a stuck actor must not keep out
// its command that stops this actor.
Claimant claimant_of_thread(const Request& request) {
  Claimant claimant = Claimant::of(request);
  if (request.is_safe() || request.role < Role::operate || request.route == nullptr ||
      request.route->is_call)
    return claimant;
  return {Claimant::Priority::reserved, "changes of " + claimant.name};
}

// In a forwarded request, any field can be large.
std::size_t bytes_of_request(const Request& request) {
  std::size_t bytes = request.method.size() + request.path.size() + request.body.size() +
                      request.caller.size() + request.request_id.size();
  for (const StringMap* fields : {&request.query, &request.headers})
    for (const auto& field : *fields)
      bytes += sizeof field + field.first.size() + field.second.size();
  return bytes;
}

}  // namespace

bool is_local_probe(const Request& request) {
  const std::string_view node = request.query_value("node");
  return request.route != nullptr && request.route->role == Role::none &&
         (node.empty() || node == "self") && !request.has_query("nodes") &&
         !request.has_query("dc");
}

RequestPool::RequestPool(std::size_t threads, std::size_t capacity, std::size_t bytes)
    : requests_(Limit::admin_requests, capacity, bytes),
      probes_(Limit::http_probes, kMaxQueuedProbes, bytes),
      workers_("goakt-http-job", threads, ThreadRole::application, kMaxWorkerIdle),
      probe_workers_("goakt-http-job", kProbeThreads, ThreadRole::application, kMaxWorkerIdle) {}

OrProblem<RequestPool::Permit> RequestPool::admit(Request& request) {
  const bool is_probe = is_local_probe(request);
  if (is_probe) std::string().swap(request.body);
  const std::size_t bytes = bytes_of_request(request);
  Quota::Share place = is_probe ? probes_.take({Claimant::Priority::normal, request.peer}, bytes)
                                : requests_.take(claimant_of_thread(request), bytes);
  if (!place)
    return problem(Problem::rate_limited,
                   "too many requests are in progress on this node, for this caller or in total");
  return Permit{is_probe ? &probe_workers_ : &workers_, std::move(place)};
}

void RequestPool::finish() {
  workers_.finish();
  probe_workers_.finish();
}

}  // namespace goakt::server
