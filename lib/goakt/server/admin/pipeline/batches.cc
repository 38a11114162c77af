#include "goakt/server/admin/pipeline/batches.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/formats/counted.h"
#include "goakt/base/mutex.h"
#include "goakt/config/admin_limits.h"
#include "goakt/server/admin/pipeline/request_audit.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::admin {

namespace {

// As for the line of a request that is sent alone.
constexpr std::size_t kMaxBatchedPath = 8 << 10;
// No further request of a batch begins after this time, or when the results have this size.
constexpr Duration kBatchTime = std::chrono::milliseconds(250);
constexpr std::size_t kMaxBatchResults = 2 << 20;

bool is_request_target(std::string_view text) {
  return text.size() <= kMaxBatchedPath &&
         std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

// Other refusals, such as that of an unknown path, become the result of the request alone.
bool is_batchable(const Router& router, Request& request) {
  static_cast<void>(router.match(request));
  return request.route == nullptr || request.route->is_batchable;
}

// `pattern` has the caller and the headers.
OrProblem<Request> batched_request(const Router& router, const Json& item, std::size_t index,
                                   Request pattern) {
  Fields fields(item);
  const auto method = fields.word("method", {"POST", "PUT", "PATCH", "DELETE"});
  if (item.text("method").empty()) fields.add_error("method", "is required");
  const std::string target = fields.required_text("path");
  const std::size_t query = std::min(target.find('?'), target.size());
  pattern.method = method.value_or("");
  pattern.path = target.substr(0, query);
  if (!target.empty() && !target.starts_with('/'))
    fields.add_error("path", "must begin with /");
  else if (!is_request_target(target))
    fields.add_error("path", "must be a percent-encoded path of at most 8 KiB");
  else if (!is_batchable(router, pattern))
    fields.add_error("path",
                     "must not publish or send a message, or begin a trace or a batch; send many "
                     "messages with POST /v1/messages");
  pattern.body = fields.raw("body").value_or("");
  auto errors = fields.finish();
  for (FieldError& error : errors) error.pointer.insert(0, "/requests/" + std::to_string(index));
  if (!errors.empty() || !method) return problem(ProblemDetails::invalid(std::move(errors)));
  if (query < target.size()) add_query(std::string_view(target).substr(query + 1), pattern);
  // In the query, because that is what a request keeps when it is forwarded.
  if (pattern.dry_run) pattern.query["dryRun"] = "true";
  return pattern;
}

// Returns what the requests of a batch inherit from it. The conditions and the idempotency key of
// the batch are not theirs.
Request caller_of_batch(const Request& batch) {
  Request request;
  request.listener = batch.listener;
  request.peer = batch.peer;
  request.caller = batch.caller;
  request.role = batch.role;
  request.validity = batch.validity;
  request.request_id = batch.request_id;
  request.is_relayed = batch.is_relayed;
  request.dry_run = batch.dry_run;
  if (const auto timeout = batch.header("request-timeout"); !timeout.empty())
    request.headers.emplace("request-timeout", timeout);
  return request;
}

OrProblem<std::vector<Request>> requests_of_batch(const Router& router, const Request& batch) {
  if (batch.has_query("node") || batch.is_forwarded)
    return problem(ProblemDetails::invalid("node", "belongs in the paths of the requests"));
  const auto body = Json::parse(batch.body);
  if (!body) return problem(body.error());
  const auto items = body->items("requests");
  if (items.empty())
    return problem(Problem::invalid_argument,
                   "the body needs the member requests, a list of at least one request");
  if (items.size() > config::kMaxBatchRequests)
    return problem(Problem::invalid_argument,
                   "a batch can have at most " + counted(config::kMaxBatchRequests, "request"));
  if (body->members().size() != 1)
    return problem(Problem::invalid_argument, "the body must have only the member requests");
  const Request pattern = caller_of_batch(batch);
  std::vector<Request> requests;
  requests.reserve(items.size());
  for (const Json& item : items) {
    auto request = batched_request(router, item, requests.size(), pattern);
    if (!request) return problem(std::move(request).error());
    requests.push_back(*std::move(request));
  }
  return requests;
}

// Returns true if the caller lacks a role, or if a node is overloaded or unavailable.
bool ends_batch(const Response& response) {
  constexpr std::array kStatuses = {401, 403, 429, 502, 503, 504};
  return std::ranges::count(kStatuses, response.status) != 0;
}

Json batch_result(const Response& response) {
  Json json{{"status", response.status}};
  if (!response.body.empty())
    json.set("contentType", response.content_type).set_raw("body", response.body);
  return json;
}

}  // namespace

// The results of one batch. One thread adds them, and another one waits for them.
class Batches::Run {
 public:
  Run(const RequestAudit& audit, std::vector<Request> requests)
      : audit_(audit), requests_(std::move(requests)) {}

  // For the thread that handles them, which must not change one after add().
  std::span<Request> requests() { return requests_; }

  // Returns false if no further request may begin, because the batch has got its response.
  bool begin_next() {
    MutexLock lock(mutex_);
    is_handling_ = !has_responded_;
    return is_handling_;
  }

  void add(const Request& request, const Response& response) {
    Json result = batch_result(response);
    MutexLock lock(mutex_);
    results_.push_back(std::move(result));
    unaudited_.push_back({&request, response.status});
    is_handling_ = false;
  }

  // Audits the requests that have ended since the last call.
  void audit() {
    MutexLock lock(mutex_);
    write_audit();
  }

  void finish() { finished_.finish({}); }

  // Waits for finish(), at most for `timeout`.
  std::vector<Json> take(Duration timeout, const Request& batch) {
    finished_.wait_for(timeout);
    MutexLock lock(mutex_);
    has_responded_ = true;
    // The log names what the client learns, even if a later request never ends.
    write_audit();
    if (is_handling_)
      results_.push_back(batch_result(problem_response(
          ProblemDetails(Problem::node_timeout, "the request has not ended in time, and continues"),
          batch)));
    return std::exchange(results_, {});
  }

 private:
  void write_audit() GOAKT_REQUIRES(mutex_) {
    audit_.record_batch(unaudited_);
    unaudited_.clear();
  }

  const RequestAudit& audit_;
  std::vector<Request> requests_;
  Completion<> finished_;
  Mutex mutex_;
  std::vector<RequestAudit::Batched> unaudited_ GOAKT_GUARDED_BY(mutex_);
  std::vector<Json> results_ GOAKT_GUARDED_BY(mutex_);
  bool is_handling_ GOAKT_GUARDED_BY(mutex_) = false;
  bool has_responded_ GOAKT_GUARDED_BY(mutex_) = false;
};

Batches::Batches(Handle handle, const RequestAudit& audit, std::size_t max_bytes)
    : handle_(std::move(handle)),
      audit_(audit),
      pool_(RequestPool::kMaxRequests, RequestPool::kCapacity, max_bytes) {}

void Batches::add_route(Router& router) {
  const auto plan = [this, &router](const Request& batch) { return prepare(router, batch); };
  router.change("POST", "/v1/batch", Role::operate, plan).never_forwarded().never_batched();
}

Prepared Batches::prepare(const Router& router, const Request& batch) {
  auto requests = requests_of_batch(router, batch);
  if (!requests) return problem(std::move(requests).error());
  PlannedChange change{"batch", "requests", "would handle " + counted(requests->size(), "request"),
                       nullptr};
  if (batch.dry_run) {
    auto plans = execute(batch, *std::move(requests));
    if (!plans) return problem(std::move(plans).error());
    change.detail = *std::move(plans);
    return change;
  }
  // The request outlives the change.
  change.run = [this, &batch, all = *std::move(requests)]() mutable -> HandlerResult {
    return execute(batch, std::move(all)).map([](const Json& list) { return json_response(list); });
  };
  return change;
}

OrProblem<Json> Batches::execute(const Request& batch, std::vector<Request> requests) {
  Request admitted = batch;
  auto permit = pool_.admit(admitted);
  if (!permit) return problem(std::move(permit).error());
  // A request waits this long for another node. If it begins last, it still reports that node
  // before the batch ends, and the batch ends before its client gives up.
  const Duration for_peer = time_for_peer(batch, std::chrono::hours(1));
  const TimePoint last_begin = SystemClock::instance().now() + std::min(kBatchTime, for_peer / 16);
  const auto run = std::make_shared<Run>(audit_, std::move(requests));
  permit->workers->submit([this, run, last_begin, place = std::move(permit->place)]() mutable {
    std::size_t bytes = 0;
    for (Request& request : run->requests()) {
      if (!run->begin_next()) break;
      const Response response = handle_(request);
      run->add(request, response);
      bytes += response.body.size();
      if (ends_batch(response) || bytes >= kMaxBatchResults ||
          SystemClock::instance().now() >= last_begin)
        break;
    }
    run->audit();
    place.reset();  // First, because the caller's next batch may need it.
    run->finish();
  });
  std::vector<Json> results = run->take(for_peer + for_peer / 8, batch);
  if (results.empty()) return problem(Problem::overloaded, "the batch has got no thread in time");
  return list_json(std::move(results));
}

}  // namespace goakt::admin
