#include "goakt/cluster/records/roll.h"

#include "goakt/base/async/block_on.h"
#include "goakt/base/mutex.h"
#include "goakt/base/uuid.h"
#include "goakt/cluster/records/records.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/roll/as_operation.h"
#include "goakt/node/roll/machine.h"
#include "goakt/node/roll/stored_rest.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/routes/rolled_cluster.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/fields.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

// The rolling restart. Each request of a client makes one step of roll::advance().
namespace goakt::admin {

namespace {

using records::kRolls;
using records::Roll;
using StoredRoll = records::Record<Roll>;

constexpr std::size_t kMaxStepBytes = 16'384;
constexpr std::chrono::milliseconds kLongestRollTime = std::chrono::hours(24 * 365);

StoredRoll roll_in(const records::Snapshot& all) {
  return all.get(kRolls, Roll::kKey).value_or(StoredRoll());
}

OrProblem<StoredRoll> fetch_roll(const operations::LocalNode& node) {
  const auto all = coro::block_on([&] { return node.records().fetch(); });
  if (!all) return problem(all.error());
  return roll_in(*all);
}

Json roll_failure_json(const roll::RollFailure& failure) {
  return {{"code", failure.code}, {"detail", failure.detail}, {"hint", failure.hint}};
}

Json roll_json(const Roll& roll, records::Revision revision) {
  Json json = {{"kind", "Roll"}, {"revision", revision}};
  if (roll.state == roll::RollState::none) return json;
  json.set("id", roll.id).set("state", to_string(roll.state)).set("run", roll.run);
  json.set("turn", roll.turn).set("result", roll::result_of(roll));
  if (roll.is_unfinished()) json.set("node", roll.node);
  if (roll.command_deadline > SystemClock::instance().wall()) json.set("commandMayRun", true);
  if (!roll.rejection.empty()) json.set("rejection", roll.rejection);
  if (!roll.failure.code.empty()) json.set("failure", roll_failure_json(roll.failure));
  return json;
}

Json step_json(const roll::Step& step, records::Revision revision) {
  Json json = roll_json(step.roll, revision);
  if (!step.refusal.code.empty()) json.set("refusal", roll_failure_json(step.refusal));
  if (!step.waits_for.empty()) json.set("waitsFor", step.waits_for);
  if (!step.targets.empty()) json.set("targets", step.targets);
  return json;
}

// Stores the record, unless another step came first, and then does what the step asks of a node.
HandlerResult carry_out(const RolledCluster& cluster, const StoredRoll& before,
                        const roll::Step& step, const roll::Observation& seen) {
  records::Revision revision = before.revision;
  if (step.roll != before.value) {
    bool is_current = false;
    const records::Records::Change change = [&](records::Transaction& transaction) {
      is_current = roll_in(transaction.base()).revision == before.revision;
      if (is_current) transaction.put(kRolls, Roll::kKey, step.roll);
    };
    const auto stored = coro::block_on([&] { return cluster.node.records().change(change); });
    if (!stored) return problem(stored.error());
    if (!is_current)
      return problem(Problem::version_mismatch, "the roll has changed meanwhile", "try again");
    revision = roll_in(cluster.node.records().cached()).revision;
    if (!step.roll.is_unfinished()) roll::add_ended(step.roll, cluster.operations);
  }
  Json json = step_json(step, revision);
  for (const std::string& name : step.releases) {
    const std::string failure = cluster.release(name);
    const std::string outcome =
        failure.empty() ? " is no longer drained" : " may still be drained: " + failure;
    json["notes"].push_back(name + outcome);
  }
  if (step.share) cluster.give_share(*step.share, seen.members);
  return json_response(json);
}

// Returns true unless the step begins or ends the work of a run.
bool is_inner_step(const Roll& before, const roll::Step& step) {
  return step.refusal.code.empty() && step.roll.run == before.run &&
         step.roll.state < roll::RollState::paused;
}

roll::Input read_roll_input(Fields& fields, const Request& request) {
  const auto time = [&](std::string_view key, Duration usual) {
    const auto given = fields.integer(key, 0, kLongestRollTime.count());
    return given ? Duration(std::chrono::milliseconds(*given)) : usual;
  };
  const auto count = [&](std::string_view key) {
    return static_cast<std::uint32_t>(fields.integer(key, 0, UINT32_MAX).value_or(0));
  };
  const auto flag = [&](std::string_view key) { return fields.flag(key).value_or(false); };
  const auto text = [&](std::string_view key) { return fields.text(key).value_or(""); };
  const roll::Input usual;
  return {.run = fields.required_text("run"),
          .is_first = flag("first"),
          .reported_turn = count("reportedTurn"),
          .report = {text("failureCode"), text("failureDetail"), text("failureHint")},
          .id = std::string(roll::kIdPrefix) + make_ulid(),
          .by = request.caller,
          .command_hash = text("commandHash"),
          .exec_timeout = time("execTimeoutMs", usual.exec_timeout),
          .stable = time("stableMs", usual.stable),
          .wait_timeout = time("waitTimeoutMs", usual.wait_timeout),
          .ignored = fields.texts("ignore").value_or(std::vector<std::string>()),
          .members = count("members"),
          .canaries = count("canaries"),
          .amends = flag("amend"),
          .takes_over = flag("takeOver"),
          .is_forced = flag("force"),
          .verifies = flag("verify"),
          .undoes = flag("undo")};
}

// Reads the database only if the step needs that.
Result<roll::Step> advance_with_store(const Roll& roll, roll::Observation& seen,
                                      const roll::Input& input, const operations::LocalNode& node,
                                      Guarded<roll::StoredSearch>& kept) {
  if (input.is_first && !roll.is_unfinished()) {
    GOAKT_TRY(seen.store, roll::describe_store(node));
  }
  roll::Step step = roll::advance(roll, seen, input);
  if (!step.needs_stored_rest) return step;
  roll::StoredSearch search = kept.get();
  GOAKT_TRY(seen.stored_rest, roll::find_stored_rest(node, roll, search));
  kept.set(std::move(search));
  return roll::advance(roll, seen, input);
}

Prepared step_roll(const RolledCluster& cluster, Guarded<roll::StoredSearch>& search) {
  const auto body = Json::parse(cluster.request.body, Json::Duplicates::refuse);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const roll::Input input = read_roll_input(fields, cluster.request);
  const std::int64_t known = fields.integer("revision", 0, INT64_MAX).value_or(0);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const auto before = fetch_roll(cluster.node);
  if (!before) return problem(before.error());
  // A restarted node has only its own copy until it has found the other members.
  if (std::cmp_less(before->revision, known))
    return problem(Problem::cluster_unavailable, "this node has an old copy of the roll");
  auto seen = cluster.observe(before->value.state);
  if (!seen) return problem(seen.error());
  const auto made = advance_with_store(before->value, *seen, input, cluster.node, search);
  if (!made) return problem(Problem::state_unavailable, made.error().message());
  const roll::Step& step = *made;
  return PlannedChange{"roll.step", "cluster", "would take a step of the roll",
                       [cluster, stored = *before, step, observed = *seen] {
                         HandlerResult result = carry_out(cluster, stored, step, observed);
                         if (result) result->is_continuation = is_inner_step(stored.value, step);
                         return result;
                       },
                       step_json(step, before->revision)};
}

Prepared cancel_roll(const RolledCluster& cluster) {
  const auto before = fetch_roll(cluster.node);
  if (!before) return problem(before.error());
  const auto seen = cluster.observe(roll::RollState::stopped);
  if (!seen) return problem(seen.error());
  const Roll& roll = before->value;
  return PlannedChange{
      "roll.cancel", "cluster",
      roll.is_unfinished() ? "would cancel the roll at " + roll.node : "would cancel nothing",
      [cluster, observed = *seen]() -> HandlerResult {
        // The observation can take seconds, in which a client may have taken a step.
        const auto latest = fetch_roll(cluster.node);
        if (!latest) return problem(latest.error());
        return carry_out(cluster, *latest, roll::cancel(latest->value, observed), observed);
      }};
}

}  // namespace

void add_roll_routes(Router& router, const operations::LocalNode& node,
                     operations::Operations& operations) {
  const auto with = [&](auto prepare) {
    return with_part(node, need_registry,
                     [&router, &node, &operations, prepare](const Request& request,
                                                            const operations::Registry&) {
                       return prepare(RolledCluster{request, router, node, operations});
                     });
  };
  // Viewers may not read the errors of the application.
  router.add("GET", "/v1/cluster/roll", Role::operate,
             with_part(node, need_cluster,
                       [&node](const Request&, const operations::Cluster&) -> HandlerResult {
                         const auto stored = fetch_roll(node);
                         if (!stored) return problem(stored.error());
                         return json_response(roll_json(stored->value, stored->revision));
                       }));
  const auto step = [search = std::make_shared<Guarded<roll::StoredSearch>>(roll::StoredSearch())](
                        const RolledCluster& cluster) { return step_roll(cluster, *search); };
  router.change("POST", "/v1/cluster/roll/step", Role::operate, with(step), kMaxStepBytes);
  router.change("DELETE", "/v1/cluster/roll", Role::operate, with(cancel_roll));
}

}  // namespace goakt::admin
