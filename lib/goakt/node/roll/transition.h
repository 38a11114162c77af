#pragma once

#include "goakt/base/assert.h"
#include "goakt/node/roll/machine.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

// What the states of a roll's way forward (machine.cc) and of its way back have in common.
namespace goakt::roll {

// What keeps a roll from its next state. The detail is empty if nothing does.
struct Obstacle {
  std::string detail = {};
  std::string hint = {};

  explicit operator bool() const { return !detail.empty(); }
};

inline bool is_serving(const SeenMember& member) {
  return member.state == "active" || member.state == "cordoned";
}

inline bool may_be_updated(const RolledNode& node) {
  return node.progress != NodeProgress::pending && node.progress != NodeProgress::undone;
}

inline bool has_new_process(const RolledNode& node) {
  return node.progress == NodeProgress::restarted || node.progress == NodeProgress::done;
}

// Returns null if no member of that name is present.
inline const SeenMember* find_present(const Observation& seen, const std::string& name) {
  const auto found = std::ranges::find_if(seen.members, [&](const SeenMember& member) {
    return member.name == name && member.state != "failed";
  });
  return found == seen.members.end() ? nullptr : &*found;
}

// A drain ends with its process, so a later one of the same node is not the roll's.
inline bool is_held(const RolledNode& node, const Observation& seen) {
  const SeenMember* const member = find_present(seen, node.name);
  return node.is_held && member != nullptr && member->birthdate == node.birthdate;
}

inline std::vector<std::string> held_nodes(const Roll& roll, const Observation& seen) {
  std::vector<std::string> names;
  for (const RolledNode& node : roll.nodes)
    if (is_held(node, seen)) names.push_back(node.name);
  return names;
}

// The base of a class that fills in one step. Its arguments must outlive it.
class Transition {
 protected:
  Transition(Step& step, const Observation& seen, const Input& input)
      : step_(step), roll_(step.roll), seen_(seen), in_(input) {}

  // -- What is known

  RolledNode& node() {
    const auto found = std::ranges::find(roll_.nodes, roll_.node, &RolledNode::name);
    GOAKT_ASSERT(found != roll_.nodes.end());
    return *found;
  }

  const SeenMember* member() const { return find_present(seen_, roll_.node); }

  bool has_report() const { return in_.reported_turn == roll_.turn; }

  bool has_failed() const { return !in_.report.code.empty(); }

  // The active members that run the old version.
  std::vector<std::string> old_members() const {
    std::vector<std::string> names;
    for (const RolledNode& one : roll_.nodes)
      if (const SeenMember* const found = find_present(seen_, one.name);
          !may_be_updated(one) && found != nullptr && found->state == "active")
        names.push_back(one.name);
    return names;
  }

  // -- Changes

  void enter(RollState state) {
    roll_.state = state;
    roll_.since = seen_.now;
    ++roll_.turn;
  }

  void stop(RollFailure failure) {
    roll_.failure = std::move(failure);
    // Until the next run, an operator may drain what is in service.
    for (RolledNode& one : roll_.nodes)
      one.is_held = is_held(one, seen_) && !is_serving(*find_present(seen_, one.name));
    enter(RollState::stopped);
  }

  // Without a way back, it only stops the roll.
  void fail_update(RollFailure failure) {
    if (in_.undoes) return reject(std::move(failure.detail));
    stop(std::move(failure));
  }

  void reject(std::string reason) {
    roll_.rejection = std::move(reason);
    enter(RollState::rejecting);
  }

  void wait(const std::string& goal, const Obstacle& obstacle) {
    step_.waits_for = goal + ": " + obstacle.detail;
    const bool is_judging =
        roll_.state == RollState::settling || roll_.state == RollState::watching;
    const Duration granted = is_judging ? in_.stable : Duration();
    if (in_.wait_timeout == Duration() || seen_.now - roll_.since - granted < in_.wait_timeout)
      return;
    RollFailure failure{"wait-timeout", "gave up waiting for " + std::exchange(step_.waits_for, {}),
                        obstacle.hint};
    if (roll_.state == RollState::restarting || is_judging) return fail_update(std::move(failure));
    stop(std::move(failure));
  }

  void hold(RollState state) {
    node().is_held = true;
    node().birthdate = member()->birthdate;
    enter(state);
  }

  void release() {
    if (is_held(node(), seen_)) step_.releases.push_back(roll_.node);
  }

  // The deadline also outlasts a failure, because ssh can fail while its remote command continues.
  void run_command(RollState state) {
    if (const SeenMember* const found = member()) {
      node().is_held = is_held(node(), seen_);
      node().birthdate = found->birthdate;
      node().host = found->host;
    }
    roll_.command_deadline = seen_.now + in_.exec_timeout;
    enter(state);
  }

  // -- The restart of the current node

  bool is_replaced() { return member() != nullptr && member()->birthdate > node().birthdate; }

  void accept_process(NodeProgress progress) {
    node().progress = progress;
    node().birthdate = member()->birthdate;
    node().is_held = false;
    roll_.command_deadline = {};
  }

  // A command may return before the restart, which must then begin by its deadline.
  bool has_restarted_nothing() const {
    return member() != nullptr && member()->responds && member()->state != "leaving" &&
           seen_.now >= roll_.command_deadline;
  }

  Obstacle missing_process() const {
    if (member() == nullptr) return {"it is not a member", "start " + roll_.node};
    return {"the old process is still a member"};
  }

  Step& step_;
  Roll& roll_;
  const Observation& seen_;
  const Input& in_;
};

}  // namespace goakt::roll
