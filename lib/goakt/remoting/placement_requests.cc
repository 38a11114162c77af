#include "goakt/remoting/placement_requests.h"

#include "goakt/remoting/client.h"
#include "goakt/remoting/internal/response.h"
#include "goakt/remoting/internal/typed_handlers.h"

#include <algorithm>
#include <future>
#include <internal/placement.pb.h>
#include <utility>

namespace goakt::remoting {

using goaktd::v1::MoveActorsRequest;
using goaktd::v1::MoveActorsResponse;
using goaktd::v1::SingletonReport;
using goaktd::v1::SingletonReportResponse;
using goaktd::v1::SparedActorsRequest;
using goaktd::v1::SparedActorsResponse;
using goaktd::v1::StatusExchange;

namespace {

// Limits the time for which a request occupies the event loop of the receiver.
constexpr int kMaxSparedNames = 2'000;
constexpr std::chrono::milliseconds kStopCheckInterval{250};

RequestResult<SparedActorsResponse> select_spared(const LocalNode& node,
                                                  const SparedActorsRequest& query) {
  if (auto enabled = node.check_enabled(); !enabled) return tl::unexpected(enabled.error());
  if (query.names_size() > kMaxSparedNames)
    return reject(RemoteCode::invalid_argument, Error(ErrorCode::invalid_argument));
  const std::chrono::milliseconds min_age(query.min_age_ms());
  SparedActorsResponse response;
  for (const std::string& name : query.names()) {
    const Pid actor = node.runtime.find({}, name);
    if (actor && (actor.uptime() < min_age || actor.mailbox_depth() > query.max_mailbox_depth()))
      response.add_names(name);
  }
  return response;
}

MoveActorsResponse write_outcomes(const std::vector<Status>& results) {
  MoveActorsResponse response;
  for (const Status& result : results) {
    MoveActorsResponse::Outcome& outcome = *response.add_outcomes();
    if (result) continue;
    outcome.set_error(std::string(error_name(result.error().code())));
    outcome.set_message(result.error().message());
  }
  return response;
}

Status read_outcome(const MoveActorsResponse::Outcome& outcome) {
  if (outcome.error().empty()) return {};
  for (std::size_t i = 0; i < kErrorCodes; ++i)
    if (const auto code = static_cast<ErrorCode>(i); error_name(code) == outcome.error())
      return fail(code, outcome.message());
  return fail(ErrorCode::internal, outcome.message());
}

}  // namespace

std::vector<Result<std::string>> send_status(Client& client, const std::vector<HostPort>& nodes,
                                             const std::string& status, Duration timeout) {
  StatusExchange ours;
  ours.set_status(status);
  // The timeouts of the client are timers of the actor system, which never fire after it has
  // stopped.
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::vector<std::future<Result<std::string>>> pending;
  for (const HostPort& node : nodes)
    pending.push_back(client.send(node.host, node.port, ours, timeout));
  std::vector<Result<std::string>> statuses;
  for (auto& response : pending) {
    StatusExchange theirs;
    if (response.wait_until(deadline) == std::future_status::ready)
      statuses.push_back(
          read_response(response.get(), theirs).map([&] { return theirs.status(); }));
    else
      statuses.emplace_back(fail(ErrorCode::request_timeout));
  }
  return statuses;
}

Result<std::vector<Status>> request_move(Client& client, const HostPort& node,
                                         const MoveRequest& request, Duration timeout,
                                         const std::atomic<bool>& is_stopping) {
  MoveActorsRequest query;
  for (const std::string& name : request.names) query.add_names(name);
  query.set_target(request.target);
  query.set_grace_ms(static_cast<std::uint32_t>(request.grace / std::chrono::milliseconds(1)));
  auto pending = client.send(node.host, node.port, query, timeout);
  while (pending.wait_for(kStopCheckInterval) != std::future_status::ready)
    if (is_stopping)
      return fail(ErrorCode::system_shutting_down,
                  "this node stops, and does not wait for the result");
  MoveActorsResponse response;
  GOAKT_CHECK(read_response(pending.get(), response));
  if (response.outcomes_size() != query.names_size()) return fail(ErrorCode::invalid_response);
  std::vector<Status> results;
  for (const auto& outcome : response.outcomes()) results.push_back(read_outcome(outcome));
  return results;
}

Result<std::vector<std::string>> request_spared(Client& client, const HostPort& node,
                                                const std::vector<std::string>& names,
                                                SpareLimits limits, Duration timeout) {
  std::vector<std::string> spared;
  for (auto name = names.begin(); name != names.end();) {
    SparedActorsRequest query;
    query.set_min_age_ms(limits.min_age_ms);
    query.set_max_mailbox_depth(limits.max_mailbox_depth);
    while (name != names.end() && query.names_size() < kMaxSparedNames) query.add_names(*name++);
    SparedActorsResponse response;
    GOAKT_CHECK(client.call(node.host, node.port, query, response, timeout));
    spared.insert(spared.end(), response.names().begin(), response.names().end());
  }
  return spared;
}

bool is_cordoned(const LocalNode& node) {
  return node.options.placement && !node.options.placement->accepts_actors();
}

void add_placement_requests(Handlers& handlers, LocalNode& node) {
  if (!node.options.placement) return;
  handle<StatusExchange>(handlers, [&node](const StatusExchange& theirs, const Request&) {
    StatusExchange ours;
    ours.set_status(node.options.placement->exchange_status(theirs.status()));
    return RequestResult<StatusExchange>(std::move(ours));
  });
  handle<SingletonReport>(handlers, [&node](const SingletonReport& report, const Request&) {
    node.options.placement->take_singletons(report.SerializeAsString());
    return RequestResult<SingletonReportResponse>();
  });
  handle<SparedActorsRequest>(handlers, [&node](const SparedActorsRequest& query, const Request&) {
    return select_spared(node, query);
  });

  using Work = BlockingWork<MoveActorsResponse>;
  handle_change<MoveActorsRequest, MoveActorsResponse, ThreadPool::placement>(
      handlers, node, "move",
      [&node](const MoveActorsRequest& query, const Request&) -> RequestResult<Work> {
        if (auto enabled = node.check_enabled(); !enabled) return tl::unexpected(enabled.error());
        const MoveRequest request{{query.names().begin(), query.names().end()},
                                  query.target(),
                                  std::chrono::milliseconds(query.grace_ms())};
        if (request.names.size() > MoveRequest::kMaxNames || request.grace > MoveRequest::kMaxGrace)
          return reject(RemoteCode::invalid_argument, Error(ErrorCode::invalid_argument));
        return Work([&node, request] {
          return write_outcomes(node.options.placement->move_away(request));
        });
      });
}

}  // namespace goakt::remoting
