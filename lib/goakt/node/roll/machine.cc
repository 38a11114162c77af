#include "goakt/node/roll/machine.h"

#include "goakt/base/assert.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/node/roll/judgement.h"
#include "goakt/node/roll/transition.h"
#include "goakt/node/roll/way_back.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

namespace goakt::roll {

namespace {

// A drained node returns to service if another member is in the way for this long.
constexpr std::chrono::seconds kPatienceWhileDrained{2};
// The name in Input::ignored that switches the judgement off.
constexpr std::string_view kComparison = "comparison";

// The node may have restarted before the client's drain has reached it.
void follow_drained_process(Roll& roll, const Observation& seen) {
  if (roll.state != RollState::draining && roll.state != RollState::taking_back) return;
  const SeenMember* const member = find_present(seen, roll.node);
  if (member == nullptr || (member->state != "draining" && member->state != "drained")) return;
  for (RolledNode& node : roll.nodes)
    if (node.name == roll.node) node.birthdate = member->birthdate;
}

// One call of advance().
class Advance : Transition {
 public:
  Advance(Step& step, const Observation& seen, const Input& input)
      : Transition(step, seen, input) {}

  void make() {
    if (roll_.run == in_.run)
      proceed();
    else if (!in_.is_first || has_other_run_continued())
      step_.refusal = {"roll-conflict", roll_.is_unfinished()
                                            ? "another roll is in progress, and is at " + roll_.node
                                            : "the roll has been finished or cancelled elsewhere"};
    else if (roll_.is_unfinished())
      take_over();
    else
      begin();
    if (roll_.state == RollState::taking_back) step_.targets = old_members();
  }

 private:
  // -- What is known

  // A run that waits for the command of another reports the turn of that command.
  bool has_other_run_continued() const {
    return in_.reported_turn != 0 && !(has_report() && roll_.is_unfinished());
  }

  bool ignores(std::string_view check) const { return std::ranges::count(in_.ignored, check) != 0; }

  std::size_t count_present() const {
    return seen_.members.size() - static_cast<std::size_t>(std::ranges::count(
                                      seen_.members, "failed", &SeenMember::state));
  }

  // Of the nodes that have the new version or, if that is false, the old one.
  Totals totals(bool of_new, const std::string& except = {}) const {
    Totals sum;
    for (const RolledNode& one : roll_.nodes)
      if (const SeenMember* const found = find_present(seen_, one.name);
          found != nullptr && has_new_process(one) == of_new && one.name != except)
        add_outcomes(sum, found->outcomes);
    return sum;
  }

  Verdict compare(const Totals& of_new) {
    const Totals of_old = totals(false);
    // Without its counts, the old version would seem better than it is.
    const auto is_silent = [this](const RolledNode& one) {
      const SeenMember* const found = find_present(seen_, one.name);
      return !has_new_process(one) && found != nullptr && !found->responds;
    };
    if (ignores(kComparison) || std::ranges::any_of(roll_.nodes, is_silent))
      return {.is_empty = !has_actors(of_old) && !has_actors(of_new)};
    return judge(roll_.kinds, of_old, of_new);
  }

  // `exempt` may be out of service.
  Obstacle find_obstacle(const std::string& exempt) const {
    for (const RolledNode& one : roll_.nodes)
      if (one.name != exempt && find_present(seen_, one.name) == nullptr)
        return {one.name + " is down", "start " + one.name + ", or use --members " +
                                           std::to_string(count_present()) +
                                           " if it was removed on purpose"};
    for (const SeenMember& one : seen_.members) {
      if (one.name == exempt || one.state == "failed") continue;
      const std::string word = hint_word("node", one.name);
      if (!is_serving(one))
        return {one.name + " is " + one.state,
                one.state.ends_with("drained")
                    ? "return it to service with: goaktctl uncordon " + word
                    : "see goaktctl members " + word};
      if (one.runs_goaktd && !one.is_ready)
        return {one.name + " is not ready", "see goaktctl members " + word};
    }
    const bool is_exempt_down = !exempt.empty() && find_present(seen_, exempt) == nullptr;
    if (count_present() + std::size_t{is_exempt_down} < roll_.members)
      return {"only " + std::to_string(count_present()) + " of " + std::to_string(roll_.members) +
              " members are present; if that is intended, use --members " +
              std::to_string(count_present())};
    for (const CriticalFinding& finding : seen_.findings)
      if (!(is_exempt_down && finding.failed_member == exempt) && !ignores(finding.check))
        return {"the check reports " + finding.check + ": " + finding.detail};
    return {};
  }

  // A member that is only missing may be unknown to a node that has just started.
  std::string find_crash() const {
    for (const RolledNode& one : roll_.nodes)
      for (const SeenMember& found : seen_.members)
        if (has_new_process(one) && found.name == one.name &&
            (found.birthdate > one.birthdate ||
             (found.birthdate == one.birthdate && found.state == "failed")))
          return one.name + " has crashed or was restarted after its update";
    return {};
  }

  // -- The first step of a run

  // A member that has joined meanwhile has not had the command either.
  void add_members() {
    for (const SeenMember& one : seen_.members)
      if (one.runs_goaktd && one.state != "failed" &&
          std::ranges::count(roll_.nodes, one.name, &RolledNode::name) == 0)
        roll_.nodes.push_back({.name = one.name, .host = one.host});
  }

  void begin() {
    Roll before = std::exchange(roll_, {.run = in_.run,
                                        .command_hash = in_.command_hash,
                                        .members = static_cast<std::uint32_t>(count_present()),
                                        .id = in_.id,
                                        .by = in_.by,
                                        .started = seen_.now,
                                        .old_store = seen_.store});
    add_members();
    if (roll_.nodes.empty())
      step_.refusal = {"unsupported", "no member runs goaktd"};
    else if (const Obstacle obstacle = find_obstacle(unready_first_node()))
      step_.refusal = {"unhealthy", obstacle.detail, obstacle.hint};
    if (!step_.refusal.code.empty()) {
      roll_ = std::move(before);
      return;
    }
    roll_.members = std::max(roll_.members, in_.members);
    roll_.node = roll_.nodes.front().name;
    enter(RollState::checking);
  }

  // The node whose turn it is need not be ready, because its restart may be the remedy.
  std::string unready_first_node() const {
    const std::string& name = roll_.node.empty() ? roll_.nodes.front().name : roll_.node;
    const SeenMember* const found = find_present(seen_, name);
    return found != nullptr && is_serving(*found) ? name : std::string();
  }

  void take_over() {
    const bool is_rejected = !roll_.rejection.empty();
    if (is_rejected && !in_.undoes) {
      step_.refusal = {"roll-rejected", "the unfinished roll has failed: " + roll_.rejection,
                       "roll it back with --undo-exec, or run goaktctl cluster roll --cancel"};
      return;
    }
    // The nodes that are done would pass for restarted by this command.
    if (!is_rejected && roll_.command_hash != in_.command_hash && !in_.amends) {
      step_.refusal = {"command-changed",
                       "the unfinished roll at " + roll_.node + " has another command",
                       "to use this one for the remaining nodes only, add --amend; to start over "
                       "with all nodes, first run: goaktctl cluster roll --cancel"};
      return;
    }
    const bool awaits_process = !is_rejected && node().progress == NodeProgress::commanded;
    if (seen_.now < roll_.command_deadline && !in_.takes_over && !awaits_process) {
      step_.waits_for = "the timeout of an earlier command, which may still restart " + roll_.node +
                        "; if it has ended, also on the node's machine, use --take-over";
      return;
    }
    roll_.run = in_.run;
    roll_.command_hash = in_.command_hash;
    if (!awaits_process) roll_.command_deadline = {};
    roll_.failure = {};
    if (roll_.id.empty()) roll_.id = in_.id;
    add_members();
    if (in_.members != 0) forget_removed_members();
    if (is_rejected) {
      roll_.rest.clear();
      for (RolledNode& one : roll_.nodes) one.is_taken_back = false;
      return enter(RollState::rejecting);
    }
    // The operator has restarted the node at which the roll gave up, which is no crash.
    if (roll_.state == RollState::stopped && node().progress == NodeProgress::restarted &&
        is_replaced())
      return await_new_process();
    if (has_new_process(node())) return enter(RollState::settling);
    enter(node().progress == NodeProgress::commanded ? RollState::restarting : RollState::checking);
  }

  void forget_removed_members() {
    roll_.members = in_.members;
    const auto is_gone = [this](const RolledNode& one) {
      return find_present(seen_, one.name) == nullptr;
    };
    if (count_present() < in_.members || std::ranges::all_of(roll_.nodes, is_gone)) return;
    std::erase_if(roll_.nodes, is_gone);
    if (member() != nullptr) return;
    const auto next = std::ranges::find(roll_.nodes, NodeProgress::pending, &RolledNode::progress);
    roll_.node = next != roll_.nodes.end() ? next->name : roll_.nodes.back().name;
  }

  // -- The states

  void proceed() {
    const RollState state = roll_.state;
    // The client may have drained the node after the cancellation.
    if (state == RollState::cancelled) step_.releases = held_nodes(roll_, seen_);
    const bool is_between_commands = state == RollState::checking || state == RollState::drained ||
                                     state == RollState::settling || state == RollState::watching;
    if (std::string crash = find_crash(); is_between_commands && !crash.empty())
      return reject(std::move(crash));
    switch (state) {
      case RollState::checking:
        return check();
      case RollState::draining:
        return has_report() ? end_drain() : void();
      case RollState::drained:
        return check_again();
      case RollState::running:
        return has_report() ? end_command() : void();
      case RollState::restarting:
        return await_new_process();
      case RollState::settling:
      case RollState::watching:
        return watch();
      case RollState::verifying:
        return has_report() ? end_verification() : void();
      default:
        return go_back(step_, seen_, in_);
    }
  }

  void check() {
    const bool is_ours = is_held(node(), seen_);
    // Its command may be what starts it again.
    const bool is_left_down = member() == nullptr && node().progress == NodeProgress::attempted;
    if (const Obstacle obstacle =
            find_obstacle(is_ours || is_left_down ? roll_.node : unready_first_node())) {
      if (is_ours && is_serving(*member())) node().is_held = false;
      release();
      return wait("a healthy cluster", obstacle);
    }
    if (is_left_down) return run_command(RollState::running);
    hold(RollState::draining);
  }

  void end_drain() {
    if (!has_failed()) return enter(RollState::drained);
    release();
    // The failure of a member explains that of the drain, and is what the operator must know.
    if (!is_held(node(), seen_) || find_obstacle(roll_.node) || !find_crash().empty())
      return enter(RollState::checking);
    node().is_held = false;
    stop(in_.report);
  }

  void check_again() {
    if (!is_held(node(), seen_)) return enter(RollState::checking);
    if (is_serving(*member()) && !in_.is_forced) {
      node().is_held = false;
      return stop({"not-drained", roll_.node + " is no longer drained"});
    }
    // The drain has given the updated nodes more work than their share. After that of the last old
    // node, nothing runs at the same time to compare them with.
    if (const Verdict verdict = compare(totals(true));
        !verdict.worse.empty() && !old_members().empty())
      return reject(verdict.worse);
    Obstacle obstacle = find_obstacle(roll_.node);
    if (!obstacle && !in_.is_forced && member()->state != "drained")
      obstacle.detail = roll_.node + " is " + member()->state;
    if (!obstacle) {
      node().progress = NodeProgress::attempted;
      return run_command(RollState::running);
    }
    step_.waits_for = "a healthy cluster: " + obstacle.detail;
    if (seen_.now - roll_.since < kPatienceWhileDrained) return;
    release();
    enter(RollState::checking);
  }

  void end_command() {
    if (has_failed()) return fail_update(in_.report);
    node().progress = NodeProgress::commanded;
    enter(RollState::restarting);
  }

  void await_new_process() {
    if (is_replaced()) {
      accept_process(NodeProgress::restarted);
      // All that the new process has done counts.
      mark(roll_.kinds, totals(false), totals(true, roll_.node));
      return enter(RollState::settling);
    }
    if (!has_restarted_nothing()) return wait("a new process of " + roll_.node, missing_process());
    node().progress = NodeProgress::attempted;
    fail_update(
        {"not-restarted", "the command has succeeded, but has not restarted " + roll_.node});
  }

  void watch() {
    const Totals of_new = totals(true);
    const Verdict verdict = compare(of_new);
    const bool is_watching = roll_.state == RollState::watching;
    // A hanging version may also keep the cluster from settling.
    const Duration watched = seen_.now - (is_watching ? roll_.watched_since : roll_.since);
    if (std::string reason = verdict.rejection_after(watched, in_.stable); !reason.empty())
      return reject(std::move(reason));
    Obstacle obstacle = find_obstacle({});
    const Obstacle moving{seen_.are_partitions_moving ? "partitions of the registry are moving"
                                                      : ""};
    // Without actors, there is no share that would need the registry, so the watch can begin.
    if (!obstacle && !verdict.is_empty) obstacle = moving;
    if (obstacle) {
      // The time of the state is kept, so that a cluster that never settles ends the wait.
      roll_.state = RollState::settling;
      return wait("the cluster to settle", obstacle);
    }
    if (!is_watching) return begin_watch();
    if (!verdict.passes_after(watched, in_.stable)) {
      step_.waits_for = "the cluster to stay settled";
      return;
    }
    if (moving) return wait("the cluster to settle", moving);
    note_passed(roll_.kinds, of_new);
    if (node().progress == NodeProgress::done) return go_to_next_node();
    if (in_.verifies) return enter(RollState::verifying);
    complete_node();
  }

  void begin_watch() {
    // Later nodes need no share, because drains move work to the updated ones.
    if (!roll_.has_shared && member()->state == "active" && !ignores(kComparison)) {
      // The watch begins with the next step, so that these moves take none of its time.
      roll_.has_shared = true;
      step_.share = roll_.node;
      return;
    }
    roll_.state = RollState::watching;
    roll_.watched_since = seen_.now;
  }

  void end_verification() {
    if (has_failed()) return reject(in_.report.detail);
    if (std::string crash = find_crash(); !crash.empty()) return reject(std::move(crash));
    complete_node();
  }

  void complete_node() {
    node().progress = NodeProgress::done;
    ++roll_.passed;
    const auto done = std::ranges::count(roll_.nodes, NodeProgress::done, &RolledNode::progress);
    if (std::cmp_equal(done, in_.canaries) && std::cmp_less(done, roll_.nodes.size()))
      return enter(RollState::paused);
    go_to_next_node();
  }

  void go_to_next_node() {
    add_members();
    const auto next = std::ranges::find(roll_.nodes, NodeProgress::pending, &RolledNode::progress);
    if (next == roll_.nodes.end()) return enter(RollState::finished);
    roll_.node = next->name;
    enter(RollState::checking);
  }
};

}  // namespace

bool needs_findings(RollState state) {
  return state != RollState::running && state != RollState::restarting &&
         (state <= RollState::watching || state >= RollState::finished);
}

Step advance(Roll roll, const Observation& seen, const Input& input) {
  GOAKT_ASSERT(!input.run.empty());
  follow_drained_process(roll, seen);
  Step step{.roll = std::move(roll)};
  Advance(step, seen, input).make();
  return step;
}

Step cancel(Roll roll, const Observation& seen) {
  Step step{.roll = std::move(roll)};
  if (!step.roll.is_unfinished()) return step;
  follow_drained_process(step.roll, seen);
  step.releases = held_nodes(step.roll, seen);
  step.roll.state = RollState::cancelled;
  return step;
}

}  // namespace goakt::roll
