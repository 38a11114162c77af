#include "goakt/server/admin/findings/duplicates.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/errors.h"
#include "goakt/cluster/go/go_requests.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/metered_store.h"
#include "goakt/node/remoting.h"
#include "goakt/remote/peer_client.h"
#include "goakt/server/admin/findings/shared_names.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/grain_json.h"
#include "goakt/server/common/query.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::admin {

namespace {

// So many names of the maximum length fit into a response to another member.
constexpr std::size_t kNamesPerPage = 20'000;
// The path of a grain may be twice as long.
constexpr std::size_t kGrainsPerPage = kNamesPerPage / 2;
// The grains follow the actors. Their cursors have this bit, which no position of a scan has.
constexpr std::uint64_t kGrainsCursor = std::uint64_t{1} << 62;

// These two return the reason if the member does not list all of its names.
std::optional<std::string> list_by_admin_api(Request request, const cluster::Member& member,
                                             const Router& here, const operations::LocalNode& node,
                                             const OnName& on_name) {
  request.path = "/v1/cluster/names";
  for (std::string cursor = "0"; !cursor.empty();) {
    request.query = {{"cursor", cursor}};
    const Response response =
        member.is_self ? here.dispatch(request) : ask_member(request, member, node);
    const Json page = Json::parse(response.body).value_or(Json());
    if (response.status != 200) return page.text("detail");
    for (const Json& name : page.items("items")) on_name(name.text());
    cursor = page.text("next");
  }
  return std::nullopt;
}

std::optional<std::string> list_by_remoting(const cluster::Member& member, node::Remoting& remoting,
                                            const OnName& on_name) {
  const auto client = remoting.probe_client(member.abilities.keeps_connections);
  const auto actors = cluster::await_go_actors(*client, member.address(), cluster::kProbeTimeout);
  if (!actors) return errors::in_one_line(actors.error().message());
  for (const Address& actor : *actors) on_name(actor.name());
  return std::nullopt;
}

// Returns the names of the actors on the members without a session, each with the name of a member
// that has it.
std::map<std::string, std::string> find_unchecked_names(const std::vector<cluster::Member>& members,
                                                        node::Remoting& remoting) {
  std::map<std::string, std::string> names;
  for (const cluster::Member& member : members) {
    const auto add = [&](std::string_view name) {
      names.try_emplace(std::string(name), member.name);
    };
    // find_duplicates() reports a member that does not respond.
    if (!member.abilities.coordinates) list_by_remoting(member, remoting, add);
  }
  return names;
}

}  // namespace

HandlerResult list_running_names(const Request& request, const operations::LocalNode& node) {
  const auto cursor = query_number(request, "cursor", 0, 0, INT64_MAX);
  if (!cursor) return problem(cursor.error());
  Json names = Json::array();
  // A paused actor may have a successor. It is stopped before its node resumes.
  if (node.is_paused()) return json_response(list_json(std::move(names)));
  const auto position = static_cast<std::uint64_t>(*cursor);
  const GrainAccess grains(node.system());
  std::uint64_t next = 0;
  if (position < kGrainsCursor) {
    const auto page = node.system().scan_actors(position, kNamesPerPage);
    const Pid guardian = LocalActors(node.system()).user_guardian();
    for (const Pid& actor : page.actors)
      if (actor.parent() == guardian && !actor.is_stopping() && !is_moving(actor))
        names.push_back(actor.name());
    next = page.next == 0 && grains.count() != 0 ? kGrainsCursor : page.next;
  } else {
    const auto page = grains.scan(position - kGrainsCursor, kGrainsPerPage);
    for (const Pid& actor : page.grains)
      if (const auto grain = grain_of(actor); grain && !actor.is_stopping())
        names.push_back(grain->path());
    if (page.next != 0) next = kGrainsCursor + page.next;
  }
  return json_response(
      list_json(std::move(names), next == 0 ? std::string() : std::to_string(next)));
}

Findings find_duplicates(const Request& request, const std::vector<cluster::Member>& members,
                         const Router& here, const operations::LocalNode& node,
                         node::Remoting& remoting) {
  Findings findings;
  if (members.size() < 2) return findings;
  const SharedNames shared =
      find_shared_names(members.size(), [&](std::size_t index, const OnName& add) {
        const cluster::Member& member = members[index];
        if (const auto reason = member.abilities.serves_admin
                                    ? list_by_admin_api(request, member, here, node, add)
                                    : list_by_remoting(member, remoting, add))
          findings.push_back(member_finding(FindingKind::responds, member.name,
                                            "does not list its actors: " + *reason));
      });
  std::size_t named = 0;
  for (const auto& [name, indexes] : shared.hosts) {
    if (named++ == kNamedActors) {
      const std::string count = std::to_string(shared.hosts.size());
      findings.push_back({FindingKind::duplicate,
                          {},
                          shared.is_complete ? count + " actors in all run more than once"
                                             : "at least " + count + " actors run more than once"});
      break;
    }
    std::set<std::string> hosts;
    for (const std::size_t index : indexes) hosts.insert(members[index].name);
    const auto grain = GrainId::from_path(name);
    std::string detail =
        (grain ? "the grain " + grain->to_string() : "the actor " + name) + " runs on ";
    for (const std::string& host : hosts) detail += (host == *hosts.begin() ? "" : " and ") + host;
    findings.push_back({FindingKind::duplicate, name, std::move(detail)});
    findings.back().links_to(grain ? "grain" : "actor", grain ? grain->to_string() : name);
  }
  for (Finding& finding : findings)
    if (finding.kind == FindingKind::duplicate) finding.caused_by(FindingKind::settings);
  return findings;
}

Findings find_unregistered(const std::vector<cluster::Member>& members,
                           const operations::LocalNode& node, node::Remoting& remoting) {
  auto suspects = find_unchecked_names(members, remoting);
  if (suspects.empty()) return {};
  // A store that fails is a finding of its own.
  const auto records =
      coro::block_on([&] { return node.registry()->store.list(cluster::kActorPrefix); });
  if (!records) return {};
  for (const cluster::StoreEntry& record : *records)
    suspects.erase(record.key.substr(cluster::kActorPrefix.size()));

  Findings findings;
  for (const auto& [name, host] : suspects) {
    // A list can omit the entries that the map is moving.
    const auto record = coro::block_on(
        [&, key = cluster::actor_key(name)] { return node.registry()->store.get(key); });
    if (!record || findings.size() > kNamedActors) break;
    if (!*record)
      findings.push_back(
          {FindingKind::unregistered, name,
           "the actor " + name + " runs on " + host + ", but is not found by its name"});
  }
  if (findings.empty()) return findings;
  // An actor that has stopped since the first list needs no record.
  const auto running = find_unchecked_names(members, remoting);
  std::erase_if(findings, [&](const Finding& one) { return !running.contains(one.subject); });
  if (findings.size() > kNamedActors)
    findings.back() = {
        FindingKind::unregistered, {}, "further actors are not found by their names"};
  return findings;
}

}  // namespace goakt::admin
