#include "goakt/actor/ports/remote.h"
#include "goakt/cluster/placement/io/placed_grain.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/server/admin/findings/inspection.h"
#include "goakt/server/admin/resources/work_json.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace goakt::admin {

namespace {

// Searches this node for an actor or grain that should run elsewhere according to the placement
// rules. It checks the pinned ones, and scans all others only if a rule could apply to them.
class MisplacedSearch {
 public:
  MisplacedSearch(const operations::LocalNode& node, const cluster::Member& self,
                  const cluster::PlacementRules& rules)
      : node_(node), grains_(node.system()), self_(self), rules_(rules) {}

  // Returns a sentence about it, or an empty text.
  std::string run() {
    for (const auto& [target, node] : rules_.pins) {
      const auto grain = GrainId::from_text(target);
      inspect(grain ? grains_.find(*grain) : LocalActors(node_.system()).find({}, target));
    }
    if (std::ranges::any_of(grains_.metrics(), [&](const GrainKindMetric& kind) {
          return kind.active != 0 && avoids(kind.kind);
        }))
      scan([&](std::uint64_t cursor) { return grains_.scan(cursor, kPageSize); });
    if (node_.system().num_actors() != 0 &&
        std::ranges::any_of(node_.kinds().all(),
                            [&](const Kind* kind) { return !kind->grain && avoids(kind->name); }))
      scan([&](std::uint64_t cursor) { return node_.system().scan_actors(cursor, kPageSize); });
    return found_;
  }

 private:
  static constexpr std::size_t kPageSize = 1'000;

  bool avoids(const std::string& kind) const {
    return is_cordoned(self_) || cluster::broken_preference({.kind = kind}, self_, rules_);
  }

  void scan(const auto& read_page) {
    for (std::uint64_t cursor = 0; found_.empty();) {
      const auto [actors, next] = read_page(cursor);
      for (const Pid& actor : actors) inspect(actor);
      if (next == 0) return;
      cursor = next;
    }
  }

  // Rules do not place children, actors that are bound to their node, or the singletons of a mixed
  // cluster.
  bool is_placed_by_rules(const Pid& actor) const {
    const Pid parent = actor.parent();
    return parent && parent.is_system() && actor.is_relocatable() &&
           !(actor.is_singleton() && cluster::is_mixed(node_.view())) &&
           node_.kinds().find(actor.kind()) != nullptr;
  }

  // A cordon leaves alone what was running before it.
  bool has_started_despite_cordon(const Pid& actor) const {
    return is_cordoned(self_) &&
           SystemClock::instance().wall() - actor.uptime() > WallTime(Duration(self_.status.since));
  }

  void inspect(const Pid& actor) {
    if (!found_.empty() || !actor) return;
    const auto grain = GrainId::from_text(actor.path());
    if (!grain && !is_placed_by_rules(actor)) return;
    const cluster::PlacedActor placed{grain ? grain->text() : actor.name(), actor.kind()};
    const std::string reason = has_started_despite_cordon(actor)
                                   ? "the node is cordoned"
                                   : cluster::broken_preference(placed, self_, rules_).reason;
    if (!reason.empty() && actor.is_running())
      found_ = placed.name + " runs on " + node_.name() + " although " + reason;
  }

  const operations::LocalNode& node_;
  const GrainAccess grains_;
  const cluster::Member& self_;
  const cluster::PlacementRules& rules_;
  std::string found_;
};

// The margin below NodeWork::kSaturation keeps the finding from flapping in a cluster that is busy
// everywhere.
bool has_room_for_work(const cluster::Member& member) {
  return !member.is_self && member.is_working() && is_in_service(member) &&
         has_known_work(member) && member.status.work.utilization <= 0.5;
}

// Returns why none of the members that have room gets any work, or an empty text if one can.
std::string why_room_is_unused(const MemberInspection& in,
                               const std::vector<cluster::Host>& hosts) {
  std::string first;
  std::size_t count = 0;
  for (const cluster::Member& member : in.members) {
    if (!has_room_for_work(member)) continue;
    const char* obstacle = nullptr;
    if (is_cordoned(member))
      obstacle = " is cordoned";
    else if (member.status.weight == 0)
      obstacle = " has the weight 0";
    else if (std::ranges::count(hosts, member.id, &cluster::Host::id) == 0)
      obstacle = " does not respond";
    else
      return {};
    if (count++ == 0) first = in.node.name_of(member.id) + obstacle;
  }
  return count > 1 ? first + ", and no other member with room takes work" : first;
}

// Obstacles that last come before a pause, whose end would not remove them.
std::string explain_saturation(const MemberInspection& in) {
  if (is_cordoned(in.view.self())) return "it is cordoned, and so keeps its grains";
  const cluster::PlacementService& placement = in.node.registry()->maintenance.placement();
  const auto hosts = ask_for_work(placement);
  const auto self = std::ranges::find_if(hosts, &cluster::Host::is_self);
  if (self == hosts.end()) return "it does not respond to the query for its busiest actors";
  if (std::string reason = why_room_is_unused(in, hosts); !reason.empty()) return reason;
  if (auto reason = cluster::why_work_stays(*self, hosts, *placement.rules())) return *reason;
  if (const char* const pause = placement.shed_pause()) return pause;
  // The planner knows neither the coordinator's memory of moves nor what a grain would answer.
  return "no rule keeps its busiest grains there, so a coming round of balancing moves them, "
         "unless they have timers or children or have moved recently";
}

}  // namespace

void inspect_preferences(Inspection& in) {
  operations::Maintenance& maintenance = in.node.registry()->maintenance;
  const cluster::ClusterView view = in.node.view();
  const auto rules = maintenance.rules().cached();
  if (const std::string found = MisplacedSearch(in.node, view.self(), *rules).run(); !found.empty())
    in.add(FindingKind::misplaced, in.node.name(), found).links_to("member", in.node.name());
}

void inspect_saturation(MemberInspection& in) {
  if (in.node.registry() == nullptr || !is_in_service(in.view.self()) ||
      std::ranges::none_of(in.members, has_room_for_work))
    return;
  const std::string reason = explain_saturation(in);
  const std::string name = in.node.name();
  in.add(FindingKind::saturated, name,
         name + " is saturated while other members have room: " + reason)
      .caused_by(FindingKind::stalled, name)
      .links_to("member", name);
}

}  // namespace goakt::admin
