#include "goakt/server/admin/resources/work_json.h"

#include "goakt/base/async/block_on.h"
#include "goakt/cluster/members/member.h"
#include "goakt/cluster/placement/io/placement_service.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace goakt::admin {

namespace {

// block_on() requires a Result.
coro::Task<Result<std::vector<cluster::Host>>> query_work_of(
    const cluster::PlacementService& placement) {
  std::vector<cluster::Host> hosts = co_await placement.query_work();
  co_return std::move(hosts);
}

}  // namespace

double rounded_work(double figure) {
  return std::round(figure * 100) / 100;
}

Json work_json(const NodeWork& work) {
  Json json;
  json.set("load", rounded_work(work.load)).set("utilization", rounded_work(work.utilization));
  return json;
}

Json work_json(const WorkReport& report) {
  Json busiest = Json::array();
  for (std::size_t i = 0; i < std::min(report.busiest.size(), kShownBusiest); ++i) {
    const BusyActor& actor = report.busiest[i];
    // An idle node still has traces of its earlier work.
    if (rounded_work(actor.workers) == 0) continue;
    Json item;
    item.set("name", actor.name).set("kind", actor.kind).set("grain", actor.is_grain);
    item.set("workers", rounded_work(actor.workers));
    busiest.push_back(std::move(item));
  }
  Json json = work_json(report.work);
  json.set("workers", report.workers).set("busiest", std::move(busiest));
  return json;
}

bool has_known_work(const cluster::Member& member) {
  return member.gossip.liveness == cluster::Liveness::alive && member.abilities.reports_status &&
         member.status.has_reported();
}

std::vector<cluster::Host> ask_for_work(const cluster::PlacementService& placement) {
  return coro::block_on([&] { return query_work_of(placement); })
      .value_or(std::vector<cluster::Host>());
}

Json outcome_counts_json(const OutcomeCounts& counts) {
  Json json;
  json.set("handled", counts.handled).set("failures", counts.failures());
  json.set("restarts", counts.restarts);
  if (counts.failures() > 0) json.set("failureRatio", counts.failure_ratio());
  return json;
}

}  // namespace goakt::admin
