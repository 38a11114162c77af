#include "goakt/remote/placement_handler.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/inspection/outcomes.h"
#include "goakt/actor/inspection/work.h"
#include "goakt/actor/message/moving_tree.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/base/problem/text_with_hint.h"
#include "goakt/remote/internal/typed_handlers.h"
#include "goakt/remote/wire/losses.h"

#include <algorithm>
#include <internal/placement.pb.h>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

namespace goakt::remote {

using goaktd::v1::GrainLoadsRequest;
using goaktd::v1::GrainLoadsResponse;
using goaktd::v1::HandOverGrainsRequest;
using goaktd::v1::HandOverGrainsResponse;
using goaktd::v1::MoveActorsRequest;
using goaktd::v1::MoveActorsResponse;
using goaktd::v1::OutcomesRequest;
using goaktd::v1::OutcomesResponse;
using goaktd::v1::SingletonReport;
using goaktd::v1::SingletonReportResponse;
using goaktd::v1::SparedActorsRequest;
using goaktd::v1::SparedActorsResponse;
using goaktd::v1::StatusExchange;

namespace {

using SampleMessage = SparedActorsResponse::Tree::Sample;

void write_sample(const wire::TreeSummary::Sample& sample, SampleMessage& to) {
  to.set_count(sample.count);
  for (const std::string& path : sample.paths) to.add_paths(path);
}

wire::TreeSummary::Sample read_sample(const SampleMessage& from) {
  wire::TreeSummary::Sample sample;
  for (const std::string& path : from.paths())
    if (sample.count < from.count()) sample.add(path);
  sample.count = from.count();
  return sample;
}

// Without duplicates, a request visits each actor of this node at most once.
bool has_acceptable_names(const SparedActorsRequest& query) {
  if (!query.describes_trees())
    return std::cmp_less_equal(query.names_size(), FindExempt::kMaxNames);
  if (std::cmp_greater(query.names_size(), DescribeTrees::kMaxNames)) return false;
  const std::set<std::string_view> distinct(query.names().begin(), query.names().end());
  return std::cmp_equal(distinct.size(), query.names_size());
}

void write_tree_summary(const wire::TreeSummary& tree, SparedActorsResponse::Tree& to) {
  to.set_state(static_cast<std::uint32_t>(tree.state));
  for (const std::string& role : tree.roles) to.add_roles(role);
  write_sample(tree.descendants, *to.mutable_descendants());
  write_sample(tree.without_snapshot, *to.mutable_without_snapshot());
  write_sample(tree.failed, *to.mutable_failed());
  to.set_top_has_failed(tree.has_failed);
  write_sample(tree.from_code, *to.mutable_from_code());
  write_sample(tree.beyond_limits, *to.mutable_beyond_limits());
}

RequestResult<SparedActorsResponse> select_exempt(const HandlerContext& node,
                                                  const SparedActorsRequest& query) {
  if (auto enabled = node.check_enabled(); !enabled) return tl::unexpected(enabled.error());
  if (!has_acceptable_names(query))
    return reject(RemoteCode::invalid_argument, Error(ErrorCode::invalid_argument));
  const std::chrono::milliseconds min_age(query.min_age_ms());
  SparedActorsResponse response;
  for (const std::string& name : query.names()) {
    const Pid actor = node.runtime.actors().find({}, name);
    if (query.describes_trees())
      write_tree_summary(summarize_tree(actor), *response.add_trees());
    else if (actor &&
             (actor.uptime() < min_age || actor.mailbox_depth() > query.max_mailbox_depth()))
      response.add_names(name);
  }
  return response;
}

void write_work(const WorkReport& report, GrainLoadsResponse::Work& to) {
  to.set_load(report.work.load);
  to.set_utilization(report.work.utilization);
  to.set_workers(static_cast<std::uint32_t>(report.workers));
  for (const BusyActor& busy : report.busiest) {
    GrainLoadsResponse::Work::Actor& actor = *to.add_busiest();
    actor.set_name(busy.name);
    actor.set_kind(busy.kind);
    actor.set_is_grain(busy.is_grain);
    actor.set_workers(busy.workers);
  }
}

RequestResult<GrainLoadsResponse> report_grain_loads(const HandlerContext& node,
                                                     const GrainLoadsRequest& query) {
  if (auto enabled = node.check_enabled(); !enabled) return tl::unexpected(enabled.error());
  const GrainAccess grains(node.system);
  GrainLoadsResponse response;
  for (const GrainKindMetric& kind : grains.metrics()) {
    const Rebalancing rebalancing = grains.options_of(kind.kind)->rebalancing;
    GrainLoadsResponse::Load& load = *response.add_loads();
    load.set_kind(kind.kind);
    load.set_active(static_cast<std::uint32_t>(kind.active));
    load.set_is_durable(grains.is_durable(kind.kind));
    const StateInMove state = grains.state_in_move(kind.kind);
    load.set_state(static_cast<std::uint32_t>(state));
    load.set_is_movable(rebalancing != Rebalancing::never);
    load.set_needs_consent(rebalancing == Rebalancing::if_durable && !load.is_durable());
    load.set_is_placed_by_hash(grains.options_of(kind.kind)->placement == Placement::hash);
  }
  if (query.asks_for_work()) write_work(report_work(node.system), *response.mutable_work());
  return response;
}

OutcomesResponse write_kind_outcomes(const Outcomes& outcomes) {
  OutcomesResponse response;
  for (const KindOutcomes& kind : outcomes) {
    OutcomesResponse::Kind& to = *response.add_kinds();
    to.set_kind(kind.kind);
    to.set_type(static_cast<std::uint32_t>(kind.type));
    to.set_handled(kind.counts.handled);
    to.set_failed_messages(kind.counts.failed_messages);
    to.set_failed_starts(kind.counts.failed_starts);
    to.set_failed_restores(kind.counts.failed_restores);
    to.set_restarts(kind.counts.restarts);
    to.set_actors(kind.actors);
    to.set_suspended(kind.suspended);
    to.set_hanging(kind.hanging);
    to.set_waiting(kind.waiting);
    to.set_last_error(kind.last_error);
    for (const std::uint64_t source : kind.sources) to.add_sources(source);
  }
  return response;
}

// The count visits every actor, which would hold up the other connections of this thread.
void serve_outcomes(HandlerContext& node, const Request& request, Responder responder) {
  if (auto enabled = node.check_enabled(); !enabled) return responder.fail(enabled.error());
  Quota::Share share = node.in_requests_pool.take_request(request.body.size());
  if (!share)
    return responder.fail(wire::to_remote_whole(Error(ErrorCode::remote_send_backpressure)));
  node.runtime.tasks().run_in(ThreadPool::requests,
                              [owner = node.shared_from_this(), share = std::move(share),
                               shared = std::make_shared<Responder>(std::move(responder))] {
                                shared->send(write_kind_outcomes(count_outcomes(owner->system)));
                              });
}

void serve_hand_over(const HandlerContext& node, const Request& request, Responder responder) {
  HandOverGrainsRequest query;
  if (!query.ParseFromArray(request.body.data(), static_cast<int>(request.body.size())))
    return responder.abort();
  if (auto enabled = node.check_enabled(); !enabled) return responder.fail(enabled.error());
  const int named = std::min(query.names_size(), int{wire::HandOverGrains::kMaxCount});
  node.options.placement->hand_over_grains(
      {query.kind(),
       query.target(),
       query.count(),
       query.keep(),
       {query.names().begin(), query.names().begin() + named}},
      [shared = std::make_shared<Responder>(std::move(responder))](std::uint64_t moved) {
        HandOverGrainsResponse response;
        response.set_moved(moved);
        shared->send(response);
      });
}

MoveActorsResponse write_outcomes(const std::vector<MoveResult>& results) {
  MoveActorsResponse response;
  for (const auto& [status, losses] : results) {
    MoveActorsResponse::Outcome& outcome = *response.add_outcomes();
    for (const Loss& loss : losses) wire::write_loss(loss, *outcome.add_losses());
    if (status) continue;
    outcome.set_error(std::string(error_name(status.error().code())));
    outcome.set_message(text_with_hint(status.error()));
  }
  return response;
}

Status read_move_status(const MoveActorsResponse::Outcome& outcome) {
  if (outcome.error().empty()) return {};
  for (std::size_t i = 0; i < kErrorCodes; ++i)
    if (const auto code = static_cast<ErrorCode>(i); error_name(code) == outcome.error())
      return fail(code, outcome.message());
  return fail(ErrorCode::internal, outcome.message());
}

MoveResult read_outcome(const MoveActorsResponse::Outcome& outcome) {
  std::vector<Loss> losses;
  for (const auto& loss : outcome.losses()) losses.push_back(wire::read_loss(loss));
  return {read_move_status(outcome), shorten(std::move(losses))};
}

}  // namespace

wire::Encoded<std::vector<MoveResult>> MoveRequest::encode(const HostPort&) const {
  MoveActorsRequest query;
  for (const std::string& name : names) query.add_names(name);
  query.set_target(target);
  query.set_requires_lossless(requires_lossless);
  query.set_accepts_losses(accepts_losses);
  query.set_grace_ms(static_cast<std::uint32_t>(grace / std::chrono::milliseconds(1)));
  return wire::expect<Response, MoveActorsResponse>(
      std::move(query), [this](const MoveActorsResponse& answer) -> Result<Response> {
        Response results;
        for (const auto& outcome : answer.outcomes()) results.push_back(read_outcome(outcome));
        if (results.size() != names.size()) return fail(ErrorCode::invalid_response);
        return results;
      });
}

wire::Encoded<std::vector<std::string>> FindExempt::encode(const HostPort&) const {
  SparedActorsRequest query;
  query.set_min_age_ms(limits.min_age_ms);
  query.set_max_mailbox_depth(limits.max_mailbox_depth);
  for (const std::string& name : names) query.add_names(name);
  return wire::expect<Response, SparedActorsResponse>(std::move(query), [](const auto& answer) {
    return Response(answer.names().begin(), answer.names().end());
  });
}

wire::Encoded<std::vector<wire::TreeSummary>> DescribeTrees::encode(const HostPort&) const {
  SparedActorsRequest query;
  query.set_describes_trees(true);
  for (const std::string& name : names) query.add_names(name);
  return wire::expect<Response, SparedActorsResponse>(
      std::move(query),
      [count = names.size()](const SparedActorsResponse& answer) -> Result<Response> {
        Response trees;
        for (const auto& tree : answer.trees())
          trees.push_back({state_in_move_from(tree.state()), read_sample(tree.descendants()),
                           read_sample(tree.without_snapshot()), read_sample(tree.from_code()),
                           read_sample(tree.beyond_limits()),
                           std::set<std::string>(tree.roles().begin(), tree.roles().end()),
                           read_sample(tree.failed()), tree.top_has_failed()});
        if (trees.size() != count) return fail(ErrorCode::invalid_response);
        return trees;
      });
}

wire::TreeSummary summarize_tree(const Pid& actor) {
  wire::TreeSummary tree;
  if (!actor) return tree;
  std::vector<TreeMember> members = inventory_of(actor);
  // The samples must not depend on the order of the walk. The top-level actor remains the first.
  if (!members.empty())
    std::ranges::sort(members.begin() + 1, members.end(), {}, &TreeMember::path);
  std::size_t sent = 0;
  for (const TreeMember& member : members) {
    if (&member == &members.front()) {
      tree.state = member.state;
      tree.has_failed = member.has_failed;
      continue;
    }
    tree.descendants.add(member.path);
    if (member.state == StateInMove::lost) tree.without_snapshot.add(member.path);
    if (member.state == StateInMove::saved && member.has_failed) tree.failed.add(member.path);
    if (!member.role.empty()) tree.roles.insert(member.role);
    if (!is_descendant_path(member.path, members.front().path) || ++sent > Descendant::kMaxCount)
      tree.beyond_limits.add(member.path);
    else if (!member.is_from_outside)
      tree.from_code.add(member.path);
  }
  return tree;
}

bool is_cordoned(const HandlerContext& node) {
  return node.options.placement && !node.options.placement->accepts_actors();
}

void add_placement_requests(Handlers& handlers, HandlerContext& node) {
  if (node.options.exchange_status)
    handle<StatusExchange>(handlers, [&node](const StatusExchange& theirs, const Request&) {
      StatusExchange ours;
      ours.set_status(node.options.exchange_status(theirs.status()));
      return RequestResult<StatusExchange>(std::move(ours));
    });
  if (!node.options.placement) return;
  handle<SingletonReport>(handlers, [&node](const SingletonReport& report, const Request&) {
    node.options.placement->take_singletons(report.SerializeAsString());
    return RequestResult<SingletonReportResponse>();
  });
  handle<SparedActorsRequest>(handlers, [&node](const SparedActorsRequest& query, const Request&) {
    return select_exempt(node, query);
  });
  handle<GrainLoadsRequest>(handlers, [&node](const GrainLoadsRequest& query, const Request&) {
    return report_grain_loads(node, query);
  });
  handlers.set(OutcomesRequest::descriptor()->full_name(),
               [&node](const Request& request, Responder responder) {
                 serve_outcomes(node, request, std::move(responder));
               });
  handlers.set(HandOverGrainsRequest::descriptor()->full_name(),
               [&node](const Request& request, Responder responder) {
                 serve_hand_over(node, request, std::move(responder));
               });

  using Work = BlockingWork<MoveActorsResponse>;
  handle_change<MoveActorsRequest, MoveActorsResponse, ThreadPool::placement>(
      handlers, node, "move",
      [&node](const MoveActorsRequest& query, const Request&) -> RequestResult<Work> {
        if (auto enabled = node.check_enabled(); !enabled) return tl::unexpected(enabled.error());
        const MoveRequest request{{query.names().begin(), query.names().end()},
                                  query.target(),
                                  std::chrono::milliseconds(query.grace_ms()),
                                  query.requires_lossless(),
                                  query.accepts_losses()};
        if (request.names.size() > MoveRequest::kMaxNames || request.grace > MoveRequest::kMaxGrace)
          return reject(RemoteCode::invalid_argument, Error(ErrorCode::invalid_argument));
        return Work([&node, request] {
          return write_outcomes(node.options.placement->move_away(request));
        });
      });
}

}  // namespace goakt::remote
