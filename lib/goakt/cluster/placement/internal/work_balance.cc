#include "goakt/base/formats/type_names.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/metrics/plausible_work.h"
#include "goakt/base/text.h"
#include "goakt/cluster/placement/internal/balance.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <utility>

// The reasons for the rules and their numbers are in docs/internals/moves.md#balancing-work.

namespace goakt::cluster {

namespace {

// In workers. A smaller actor is not worth a move.
constexpr double kMinActorWork = 0.0005;
// Time is levelled between members whose utilizations differ by the first, down to the second.
constexpr double kMinUtilizationGap = 0.15;
constexpr double kLevelUtilizationGap = 0.05;
// A source sheds at least this part of its workers' time, or nothing.
constexpr double kMinRelief = 0.02;
// Queues are levelled if the source's is so many times as long as the target's.
constexpr double kMinQueueRatio = 1.25;
// The part of its workers' time that a target gets for that reason, unless it is a single actor.
constexpr double kMaxQueueShift = 0.2;
// A member counts with at most so many times the workers of the median member.
constexpr double kMaxWorkersRatio = 4;
// For each member and round, as a source and as a target.
constexpr std::size_t kMaxShedMoves = WorkReport::kMaxBusiest;

std::string as_percent(double fraction) {
  return format_fixed(100 * fraction, fraction > 0 && fraction < 0.01 ? 2 : 0) + " %";
}

// The work of a member within plausible bounds, and with the moves that are planned so far.
struct WorkAccount {
  const Host* host = nullptr;
  double workers = 1;
  NodeWork measured = {};
  // The number of its listed actors that take time.
  double busy_actors = 0;

  std::size_t moves = 0;
  // What it gains by them; negative for a source.
  double added_time = 0;
  double added_actors = 0;
  bool has_levelled_time = false;

  double utilization() const { return measured.utilization + added_time / workers; }

  // Where few actors are busy, each is runnable nearly always, and these two agree. Where many are
  // runnable now and then, the queue wanders among equally busy members, and these are far apart.
  double shortest_queue() const {
    return std::min(measured.load, busy_actors / workers) + added_actors / workers;
  }

  double longest_queue() const {
    return std::max(measured.load, busy_actors / workers) + added_actors / workers;
  }

  std::string describe() const {
    return "load " + format_fixed(measured.load, 2) + ", " +
           format_fixed(100 * measured.utilization, 0) + " % busy";
  }
};

// A busy actor of a source.
struct ShedCandidate {
  const BusyActor* actor = nullptr;
  WorkAccount* from = nullptr;
  double time = 0;  // in workers
  // Why it may not move. If this is empty, it has targets.
  std::string obstacle = {};
  std::vector<WorkAccount*> targets = {};
  WorkAccount* to = nullptr;
  StateInMove state = StateInMove::saved;  // of a grain

  double share() const { return time / from->workers; }
};

// Plans one round of load shedding: it chooses busy actors and grains on nodes whose workers are
// saturated, and the less loaded nodes to which they should move.
class WorkBalancer {
 public:
  WorkBalancer(const Shed& wish, const PlacementRules& rules, const Inventory& inventory,
               const std::vector<Host>& hosts)
      : wish_(wish), rules_(rules), inventory_(inventory) {
    for (const Host& host : hosts)
      if (host.work.workers != 0) hosts_.push_back(host);
    for (const PlacedActor& actor : inventory.actors) spawned_.emplace(actor.name, &actor);
    open_accounts();
    for (WorkAccount& account : accounts_) add_candidates(account);
    std::ranges::stable_sort(candidates_, std::greater(), &ShedCandidate::share);
    take_turns(&WorkAccount::utilization, &WorkBalancer::level_time);
    take_turns(&WorkAccount::shortest_queue, &WorkBalancer::level_queue);
  }

  WorkBalancer(const WorkBalancer&) = delete;
  WorkBalancer& operator=(const WorkBalancer&) = delete;

  void add_to(Plan& plan) const {
    for (const ShedCandidate& candidate : candidates_) {
      const BusyActor& actor = *candidate.actor;
      const Host& from = *candidate.from->host;
      if (wish_.options && !candidate.obstacle.empty() && candidate.share() >= kMinRelief)
        plan.staying.push_back({actor.name,
                                from.id,
                                {},
                                candidate.obstacle,
                                Problem::wrong_state,
                                StayReason::exempt});
      if (!is_worth_moving(candidate)) continue;
      const MemberId& to = candidate.to->host->id;
      std::string reason = "it takes " + as_percent(candidate.time) +
                           " of a worker; its node has " + candidate.from->describe() +
                           "; the target has " + candidate.to->describe();
      if (actor.is_grain)
        plan.transfers.push_back(
            {from.status,
             {.kind = actor.kind, .target = to.text(), .count = 1, .names = {actor.name}},
             std::move(reason),
             candidate.state});
      else
        plan.moves.push_back({actor.name, from.id, to, std::move(reason)});
    }
    if (wish_.options && std::ranges::none_of(candidates_, is_worth_moving))
      plan.warnings = explain_empty_plan();
  }

  std::optional<std::string> why_nothing_moves(const MemberId& source) const {
    if (std::ranges::any_of(candidates_, is_worth_moving)) return std::nullopt;
    std::vector<ShedCandidate> own = candidates_;
    std::erase_if(own, [&](const ShedCandidate& one) { return one.from->host->id != source; });
    if (!own.empty() && own.front().share() > 2.0 / 3)
      return own.front().actor->name + " alone takes " + as_percent(own.front().time) +
             " of a worker, and cannot be divided";
    if (std::ranges::all_of(accounts_, [&](const WorkAccount& account) {
          return account.host->id == source || account.measured.is_saturated();
        }))
      return "no other member has workers to spare";

    // The obstacle that holds the most work.
    std::map<std::string_view, double> held;
    for (const ShedCandidate& candidate : own)
      if (!candidate.obstacle.empty()) held[candidate.obstacle] += candidate.share();
    const auto most = std::ranges::max_element(held, {}, [](auto& one) { return one.second; });
    if (most != held.end() && most->second >= kMinRelief)
      return std::ranges::find(own, most->first, &ShedCandidate::obstacle)->actor->name +
             " stays: " + std::string(most->first);
    return "no move of one of its busiest grains would clearly lower the load";
  }

 private:
  static bool is_worth_moving(const ShedCandidate& candidate) {
    return candidate.to != nullptr &&
           -candidate.from->added_time >= kMinRelief * candidate.from->workers;
  }

  std::vector<std::string> explain_empty_plan() const {
    if (accounts_.empty()) return {"no active member has reported its work"};
    std::vector<std::string> reasons;
    for (const Host& host : hosts_)
      if (host.work.work.is_saturated())
        reasons.push_back(host.name + " is saturated, but " + why_nothing_moves(host.id).value());
    if (!reasons.empty()) return reasons;
    const WorkAccount& busiest =
        *std::ranges::max_element(accounts_, {}, &WorkAccount::utilization);
    return {"no active member is saturated, so no work moves; the busiest is " +
            busiest.host->name + ", with " + busiest.describe()};
  }

  void open_accounts() {
    if (hosts_.empty()) return;
    std::vector<std::size_t> sizes;
    for (const Host& host : hosts_) sizes.push_back(host.work.workers);
    std::ranges::sort(sizes);
    const double most = kMaxWorkersRatio * static_cast<double>(sizes[(sizes.size() - 1) / 2]);
    for (const Host& host : hosts_) {
      const WorkReport& report = host.work;
      const auto takes_time = [](const BusyActor& actor) { return actor.workers >= kMinActorWork; };
      accounts_.push_back({&host, std::min(static_cast<double>(report.workers), most),
                           plausible_work(report.work),
                           static_cast<double>(std::ranges::count_if(report.busiest, takes_time))});
    }
  }

  void add_candidates(WorkAccount& from) {
    const Host& host = *from.host;
    if (!host.work.work.is_saturated() ||
        (!wish_.sources.empty() && !wish_.sources.contains(host.id)))
      return;
    std::set<std::string_view> names;
    for (const BusyActor& actor : host.work.busiest) {
      if (names.size() == WorkReport::kMaxBusiest) break;
      if (!(actor.workers >= kMinActorWork) || !names.insert(actor.name).second) continue;
      if (wish_.options && !wish_.options->kind.empty() &&
          !names::is_same_type(actor.kind, wish_.options->kind))
        continue;
      ShedCandidate candidate{&actor, &from, std::min(actor.workers, from.workers)};
      candidate.obstacle = actor.is_grain ? admit_grain(candidate) : admit_actor(candidate);
      candidates_.push_back(std::move(candidate));
    }
  }

  // These three find the targets of the candidate, or return its obstacle.
  std::string admit_grain(ShedCandidate& candidate) {
    const BusyActor& grain = *candidate.actor;
    const Host& from = *candidate.from->host;
    const auto load = std::ranges::find(from.grain_loads, grain.kind, &wire::GrainLoad::kind);
    if (load == from.grain_loads.end() || !GrainId::from_text(grain.name))
      return "its node has not reported the kind";
    candidate.state = load->state;
    const bool is_kind_named = wish_.options && !wish_.options->kind.empty();
    if (const char* const obstacle = why_grains_stay(*load, is_kind_named)) return obstacle;
    const PlacementPolicy* const policy = rules_.policy_of(grain.kind);
    const Strategy strategy = policy != nullptr ? policy->strategy : Strategy::unset;
    if (strategy == Strategy::hash || (strategy == Strategy::unset && load->is_placed_by_hash))
      return "the hash of its name chooses its node";
    return admit(candidate, {.name = grain.name,
                             .kind = grain.kind,
                             .node = from.id,
                             .is_grain = true,
                             .is_durable = load->is_durable});
  }

  std::string admit_actor(ShedCandidate& candidate) {
    if (!wish_.options) return "spawned actors move only with `placement rebalance --by work`";
    const auto found = spawned_.find(candidate.actor->name);
    if (found == spawned_.end() || found->second->node != candidate.from->host->id)
      return "it is not registered on its node";
    const PlacedActor& actor = *found->second;
    if (!actor.is_relocatable) return std::string(actor.stays_because);
    if (actor.is_singleton) return "a singleton does not move to level the load";
    return admit(candidate, actor);
  }

  std::string admit(ShedCandidate& candidate, const PlacedActor& actor) {
    if (const std::string_view pin = pin_of(actor, rules_); !pin.empty())
      return "it is pinned to " + std::string(pin);
    if (inventory_.exempt.contains(actor.name)) return "it has started or moved recently";
    const NodeChoice choice = choose_node(actor, hosts_, rules_, {.is_live_move = true});
    if (choice.eligible.empty()) return choice.reason;
    const Host& from = *candidate.from->host;
    const ZoneRules& zones = rules_.zones_of(actor.kind);
    bool is_held_by_zone = true;
    for (std::size_t i = 0; i < choice.preferred; ++i) {
      WorkAccount& to = accounts_[choice.eligible[i]];
      // choose_node() assumes that the actor must leave, and so gives up a zone that has no other
      // host.
      if (sharing_zone(*to.host, zones) != sharing_zone(from, zones) ||
          (is_in_preferred_zone(from, zones) && !is_in_preferred_zone(*to.host, zones)))
        continue;
      is_held_by_zone = false;
      // A newer version may have stored a state that the older one cannot read.
      const MemberStatus& status = to.host->status;
      if (!status.is_impaired(actor.is_durable) && !status.is_outdated_by(from.status))
        candidate.targets.push_back(&to);
    }
    if (is_held_by_zone) return "the policy keeps it in its node zone";
    return candidate.targets.empty() ? "all targets are impaired or have an older version" : "";
  }

  // Tries each candidate once: always the busiest of the source whose figure is the highest now.
  void take_turns(double (WorkAccount::*figure)() const,
                  void (WorkBalancer::*try_move)(ShedCandidate&)) {
    std::map<const WorkAccount*, std::deque<ShedCandidate*>> untried;
    for (ShedCandidate& candidate : candidates_) untried[candidate.from].push_back(&candidate);
    const auto figure_of = [&](const auto& source) { return (source.first->*figure)(); };
    while (!untried.empty()) {
      const auto source = std::ranges::max_element(untried, {}, figure_of);
      (this->*try_move)(*source->second.front());
      source->second.pop_front();
      if (source->second.empty()) untried.erase(source);
    }
  }

  // The figures of a target count so many times, so that one of a lower weight is filled less. A
  // higher weight attracts nothing, because the figures already reflect a larger machine.
  static double handicap(const WorkAccount& from, const WorkAccount& to) {
    return std::max(1.0, 1.0 * from.host->status.weight / std::max(to.host->status.weight, 1));
  }

  // Moves the candidate to the target with the lowest `level` among those that it `fits`.
  bool move_to_lowest(ShedCandidate& candidate, const auto& level, const auto& fits) {
    WorkAccount& from = *candidate.from;
    if (wish_.options && moves_ >= wish_.options->max_moves) return false;
    for (WorkAccount* const to : candidate.targets)
      if (to->moves < kMaxShedMoves && to->added_actors >= 0 && from.added_actors <= 0 &&
          fits(*to) && (candidate.to == nullptr || level(*to) < level(*candidate.to)))
        candidate.to = to;
    if (candidate.to == nullptr) return false;
    for (const auto& [account, sign] : {std::pair(&from, -1.0), std::pair(candidate.to, 1.0)}) {
      ++account->moves;
      account->added_time += sign * candidate.time;
      account->added_actors += sign;
    }
    ++moves_;
    return true;
  }

  // For targets that have time to spare.
  void level_time(ShedCandidate& candidate) {
    WorkAccount& from = *candidate.from;
    const double min_gap = wish_.options ? wish_.options->tolerance / 100.0 : kMinUtilizationGap;
    const auto level = [&](const WorkAccount& to) {
      return (to.utilization() + candidate.time / to.workers) * handicap(from, to);
    };
    const auto fits = [&](const WorkAccount& to) {
      // The higher of the two falls by at least half of what the source loses. So an actor that has
      // most of the work stays, and the way back is never a gain.
      return from.measured.utilization - to.measured.utilization >= min_gap &&
             from.utilization() - to.utilization() * handicap(from, to) >= kLevelUtilizationGap &&
             level(to) <= from.utilization() - candidate.share() / 2;
    };
    if (move_to_lowest(candidate, level, fits))
      from.has_levelled_time = candidate.to->has_levelled_time = true;
  }

  // For targets that have little or none, but fewer actors that wait for it. How much time a
  // waiting actor wants is unknown, so this moves little, and only between members that nothing
  // else changes.
  void level_queue(ShedCandidate& candidate) {
    const WorkAccount& from = *candidate.from;
    const double fair_share = from.measured.utilization / from.busy_actors;
    if (from.has_levelled_time || candidate.share() > 2 * fair_share) return;
    const auto level = [&](const WorkAccount& to) {
      return (to.longest_queue() + 1 / to.workers) * handicap(from, to);
    };
    const auto fits = [&](const WorkAccount& to) {
      const double queue = from.shortest_queue();
      return !to.has_levelled_time && queue > 1 &&
             (to.moves == 0 || to.added_time + candidate.time <= kMaxQueueShift * to.workers) &&
             queue >= kMinQueueRatio * to.longest_queue() &&
             level(to) <= queue - 0.5 / from.workers;
    };
    move_to_lowest(candidate, level, fits);
  }

  const Shed& wish_;
  const PlacementRules& rules_;
  const Inventory& inventory_;
  std::map<std::string_view, const PlacedActor*> spawned_;
  // Those that have reported their work, and an account for each.
  std::vector<Host> hosts_;
  std::vector<WorkAccount> accounts_;
  std::vector<ShedCandidate> candidates_;  // the busiest first
  std::uint64_t moves_ = 0;
};

}  // namespace

void shed_work(const Shed& wish, const PlacementRules& rules, const Inventory& inventory,
               const std::vector<Host>& hosts, Plan& plan) {
  WorkBalancer(wish, rules, inventory, hosts).add_to(plan);
}

std::optional<std::string> why_work_stays(const Host& busy, const std::vector<Host>& hosts,
                                          const PlacementRules& rules) {
  if (!is_active(busy)) return "the node is " + std::string(to_string(busy.status.state));
  std::vector<Host> active = {busy};
  for (const Host& host : hosts)
    if (host.id != busy.id && is_active(host)) active.push_back(host);
  const Shed wish{.sources = {busy.id}};
  const Inventory inventory;
  if (auto reason = WorkBalancer(wish, rules, inventory, active).why_nothing_moves(busy.id))
    return reason;
  if (busy.is_in_mixed_cluster) return std::string("work is not balanced ") + kWhileMixed;
  return std::nullopt;
}

}  // namespace goakt::cluster
