// The decisions of the coordinator: which table follows from the previous one.

#include "goakt/cluster/dmap/table_plan.h"
#include "tests/golden/golden.h"

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <vector>

namespace golden_olric_routing_test {

using namespace goakt::dmap;
using golden::Json;

// One table that a coordinator has sent to all members, with their reports.
struct Push {
  std::string run;
  std::string signature;
  std::string coordinator;
  RoutingTable table;
  std::vector<MemberRecord> members;
  std::map<std::uint64_t, LeftOverReport> reports;
};

MemberRecord member_of(const Json& members, const std::string& name) {
  const Json& member = members.at(name);
  return MemberRecord::make(name, member["birthdate"].get<std::int64_t>(), member["meta"]);
}

std::vector<std::uint64_t> partitions_of(const Json& list) {
  return list.is_null() ? std::vector<std::uint64_t>{} : list.get<std::vector<std::uint64_t>>();
}

RoutingTable table_of(const Json& table, const Json& members) {
  RoutingTable result;
  result.routes.resize(table.size());
  for (const auto& [partition, route] : table.items()) {
    Route& to = result.routes[std::stoul(partition)];
    for (const auto& owner : route["owners"]) to.owners.push_back(member_of(members, owner));
    if (route["backups"].is_null()) continue;
    for (const auto& backup : route["backups"]) to.backups.push_back(member_of(members, backup));
  }
  return result;
}

std::vector<Push> load_pushes() {
  std::vector<Push> pushes;
  // Lines with the table of the previous one leave it out.
  Json members;
  RoutingTable table;
  for (const Json& line : golden::load("olric", "routing_updates.jsonl")) {
    if (line["table"].is_object()) {
      members = line["members"];
      table = table_of(line["table"], members);
    }
    if (pushes.empty() || pushes.back().signature != line["signature"].get<std::string>())
      pushes.push_back({line["run"], line["signature"], line["from"], table, {}, {}});
    const MemberRecord to = member_of(members, line["to"]);
    const Json& report = line["left_over_report"];
    pushes.back().members.push_back(to);
    pushes.back().reports[to.id] = {partitions_of(report["Partitions"]),
                                    partitions_of(report["Backups"])};
  }
  return pushes;
}

bool has_entries(const Push& push, const FormerHolder& holder) {
  const LeftOverReport& report = push.reports.at(holder.member.id);
  const auto& partitions = holder.kind == CopyKind::primary ? report.primaries : report.backups;
  return std::find(partitions.begin(), partitions.end(), holder.partition) != partitions.end();
}

TEST_CASE("the next routing table follows from the previous one") {
  golden::Summary summary("routing tables");
  RoutingTable installed;
  const Push* previous = nullptr;
  const std::vector<Push> pushes = load_pushes();
  for (const Push& push : pushes) {
    if (previous == nullptr || previous->run != push.run) installed = {};
    // Only the previous coordinator knew what its members had reported.
    if (previous != nullptr && previous->run == push.run &&
        previous->coordinator != push.coordinator)
      installed = previous->table;
    previous = &push;
    // The samples of the largest run do not have every receiver.
    if (push.table.routes.size() > 23) continue;
    summary.add("table");
    summary.judge(push.run + " " + push.signature, [&] {
      const std::size_t replicas = push.run == "r1" ? 1 : push.run == "r3" ? 3 : 2;
      TablePlan plan = plan_table(installed, push.members, push.table.routes.size(), replicas);
      for (const FormerHolder& holder : plan.former_holders)
        if (!has_entries(push, holder)) remove_holder(plan.table, holder);
      CHECK(plan.table == push.table);
    });
    installed = push.table;
    for (const MemberRecord& member : push.members)
      add_leftovers(installed, member, push.reports.at(member.id));
  }
  CHECK(summary.of("table") > 0);
}

}  // namespace golden_olric_routing_test
