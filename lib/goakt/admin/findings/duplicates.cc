#include "goakt/admin/findings/duplicates.h"

#include "goakt/actor/move.h"
#include "goakt/admin/api/member_request.h"
#include "goakt/admin/api/query_values.h"
#include "goakt/node/node.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

namespace goakt::admin {

namespace {

// So many names of the maximum length fit into a response to another member.
constexpr std::size_t kNamesPerPage = 20'000;

// The names that several members have, with the ids of those.
using SharedNames = std::map<std::string, std::set<std::string>>;

// Adds a finding to `failures` for each member that does not list its names.
SharedNames find_shared_names(Request request, const std::vector<cluster::MemberInfo>& members,
                              const Router& here, node::Node& node, Findings& failures) {
  request.path = "/v1/cluster/names";
  std::unordered_map<std::string, const cluster::MemberInfo*> hosts;
  SharedNames shared;
  for (const cluster::MemberInfo& member : members) {
    for (std::string cursor = "0"; !cursor.empty();) {
      request.query = {{"cursor", cursor}};
      const Response response =
          member.self ? here.dispatch(request) : ask_member(request, member, node);
      const Json page = Json::parse(response.body).value_or(Json());
      if (response.status != 200)
        failures.push_back({FindingKind::responds, member.id,
                            member.id + " does not list its actors: " + page.text("detail")});
      for (const Json& name : page.items("items")) {
        const auto& [known, host] = *hosts.try_emplace(name.text(), &member).first;
        if (host != &member) shared[known].insert({host->id, member.id});
      }
      cursor = page.text("next");
    }
  }
  return shared;
}

}  // namespace

HandlerResult list_running_names(const Request& request, node::Node& node) {
  const auto cursor = query_number(request, "cursor", 0, 0, INT64_MAX);
  if (!cursor) return problem(cursor.error());
  Json names = Json::array();
  // A paused actor may have a successor. It is stopped before its node resumes.
  if (node.is_paused()) return json_response(list_json(std::move(names)));
  const auto page = node.system().scan_actors(static_cast<std::uint64_t>(*cursor), kNamesPerPage);
  const Pid guardian = node.system().user_guardian();
  for (const Pid& actor : page.actors)
    if (actor.parent() == guardian && !actor.is_stopping() && !is_moving(actor))
      names.push_back(actor.name());
  return json_response(
      list_json(std::move(names), page.next == 0 ? std::string() : std::to_string(page.next)));
}

Findings find_duplicates(const Request& request, const std::vector<cluster::MemberInfo>& members,
                         const Router& here, node::Node& node) {
  Findings findings;
  if (members.size() < 2) return findings;
  const SharedNames first = find_shared_names(request, members, here, node, findings);
  if (first.empty()) return findings;
  // An actor that has moved between two of the lists is in both, but not a second time.
  SharedNames confirmed = find_shared_names(request, members, here, node, findings);
  std::erase_if(confirmed, [&](const auto& item) {
    const auto earlier = first.find(item.first);
    return earlier == first.end() || earlier->second != item.second;
  });
  std::size_t named = 0;
  for (const auto& [name, ids] : confirmed) {
    if (named++ == kNamedActors) {
      findings.push_back({FindingKind::duplicate,
                          {},
                          std::to_string(confirmed.size()) + " actors in all run more than once"});
      break;
    }
    std::string detail = "the actor " + name + " runs on ";
    for (const std::string& id : ids) detail += (id == *ids.begin() ? "" : " and ") + id;
    findings.push_back({FindingKind::duplicate, name, std::move(detail)});
  }
  return findings;
}

}  // namespace goakt::admin
