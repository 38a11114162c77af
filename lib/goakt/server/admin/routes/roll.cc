#include "goakt/cluster/records/roll.h"

#include "goakt/base/async/block_on.h"
#include "goakt/cluster/records/records.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/fields.h"
#include "goakt/server/common/query.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

// The progress of a rolling restart, which `goaktctl cluster roll` drives.
namespace goakt::admin {

namespace {

using records::kRolls;
using records::Roll;

constexpr std::size_t kMaxRollBytes = 4'096;

records::Revision revision_of_roll(const records::Snapshot& all) {
  const auto record = all.get(kRolls, Roll::kKey);
  return record ? record->revision : 0;
}

Response current_roll(const records::Snapshot& all) {
  Json json = {{"kind", "Roll"}, {"revision", revision_of_roll(all)}};
  if (const auto record = all.get(kRolls, Roll::kKey); record && !record->value.node.empty()) {
    const Roll& roll = record->value;
    json.set("node", roll.node).set("birthdate", roll.birthdate).set("run", roll.run);
    json.set("commandDeadlineMs", roll.command_deadline_ms);
    json.set("commandHash", roll.command_hash).set("members", roll.members);
  }
  return json_response(json);
}

tl::unexpected<ProblemDetails> roll_has_changed() {
  return problem(Problem::version_mismatch, "the roll has another revision",
                 "read it again: goaktctl api /v1/cluster/roll");
}

HandlerResult get_roll(const operations::LocalNode& node, const Request&,
                       const operations::Cluster&) {
  const auto all = coro::block_on([&] { return node.records().fetch(); });
  if (!all) return problem(all.error());
  return current_roll(*all);
}

HandlerResult store_roll(const operations::LocalNode& node, const std::optional<Roll>& next,
                         records::Revision expected) {
  bool is_expected = false;
  const records::Records::Change change = [&](records::Transaction& transaction) {
    is_expected = revision_of_roll(transaction.base()) == expected;
    // An empty record keeps the revision, by which clients tell the end from an old copy.
    if (is_expected) transaction.put(kRolls, Roll::kKey, next.value_or(Roll()));
  };
  const auto stored = coro::block_on([&] { return node.records().change(change); });
  if (!stored) return problem(stored.error());
  if (!is_expected) return roll_has_changed();
  return current_roll(node.records().cached());
}

// Without `next`, the roll ends.
Prepared plan_roll(const operations::LocalNode& node, const Request& request,
                   const std::optional<Roll>& next) {
  if (!request.has_query("revision"))
    return problem(Problem::invalid_argument, "revision is required");
  const auto given = query_number(request, "revision", 0, 0, INT64_MAX);
  if (!given) return problem(given.error());
  const auto expected = static_cast<records::Revision>(*given);
  const auto all = coro::block_on([&] { return node.records().fetch(); });
  if (!all) return problem(all.error());
  if (revision_of_roll(*all) != expected) return roll_has_changed();
  return PlannedChange{next ? "roll.update" : "roll.end", next ? next->node : "cluster",
                       next ? "would record the roll at " + next->node : "would end the roll",
                       [&node, next, expected] { return store_roll(node, next, expected); }};
}

Prepared put_roll(const operations::LocalNode& node, const Request& request,
                  const operations::Cluster&) {
  if (request.body.size() > kMaxRollBytes)
    return problem(Problem::body_too_large,
                   "a roll has at most " + std::to_string(kMaxRollBytes) + " bytes");
  const auto body = Json::parse(request.body, Json::Duplicates::refuse);
  if (!body) return problem(body.error());
  server::Fields fields(*body);
  Roll roll;
  roll.node = fields.required_text("node");
  roll.birthdate = fields.required_text("birthdate");
  roll.run = fields.required_text("run");
  roll.command_deadline_ms = fields.integer("commandDeadlineMs", 0, INT64_MAX).value_or(0);
  roll.command_hash = fields.text("commandHash").value_or("");
  roll.members = static_cast<std::uint32_t>(fields.integer("members", 0, UINT32_MAX).value_or(0));
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  return plan_roll(node, request, roll);
}

Prepared delete_roll(const operations::LocalNode& node, const Request& request,
                     const operations::Cluster&) {
  return plan_roll(node, request, std::nullopt);
}

}  // namespace

void add_roll_routes(Router& router, const operations::LocalNode& node) {
  const auto with = [&node](auto handle) {
    return with_part(node, need_cluster, std::bind_front(handle, std::cref(node)));
  };
  // Viewers may not read the hash of the command, which may contain secrets.
  router.add("GET", "/v1/cluster/roll", Role::operate, with(get_roll));
  router.change("PUT", "/v1/cluster/roll", Role::operate, with(put_roll));
  router.change("DELETE", "/v1/cluster/roll", Role::operate, with(delete_roll));
}

}  // namespace goakt::admin
