#include "goakt/node/roll/way_back.h"

#include "goakt/node/roll/judgement.h"
#include "goakt/node/roll/transition.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::roll {

namespace {

// A client reports this if its drain has left only actors whose moves have timed out.
constexpr std::string_view kHandlersHang = "handlers-hang";

class WayBack : Transition {
 public:
  WayBack(Step& step, const Observation& seen, const Input& input)
      : Transition(step, seen, input) {}

  void proceed() {
    switch (roll_.state) {
      case RollState::rejecting:
        return choose_way_back();
      case RollState::taking_back:
        return has_report() ? end_taking_back() : void();
      case RollState::undoing:
        return has_report() ? end_undo() : void();
      case RollState::returning:
        return await_old_version();
      default:
        return;
    }
  }

 private:
  bool has_work_to_take_back(const RolledNode& one) const {
    const SeenMember* const found = find_present(seen_, one.name);
    return may_be_updated(one) && !one.is_taken_back && found != nullptr && found->responds &&
           is_serving(*found);
  }

  void take_back(RolledNode& one) {
    roll_.node = one.name;
    one.is_taken_back = true;
    hold(RollState::taking_back);
  }

  // No finding stops this, because the new version is the likely cause.
  void choose_way_back() {
    // An old node that was drained for its update is needed again.
    for (RolledNode& one : roll_.nodes) {
      if (may_be_updated(one) || !is_held(one, seen_)) continue;
      one.is_held = false;
      return step_.releases.push_back(one.name);
    }
    const auto loaded = std::ranges::find_if(
        roll_.nodes, [this](const RolledNode& one) { return has_work_to_take_back(one); });
    const auto is_out = [this](const RolledNode& one) {
      const SeenMember* const found = find_present(seen_, one.name);
      return found == nullptr || !is_serving(*found);
    };
    const auto out = static_cast<std::size_t>(std::ranges::count_if(roll_.nodes, is_out));
    if (loaded != roll_.nodes.end() && !old_members().empty() &&
        out < most_taken_out(roll_.nodes.size()))
      return take_back(*loaded);
    if (!seen_.stored_rest) {
      step_.needs_stored_rest = true;
      step_.waits_for = "the search for data that the old version cannot read";
      return;
    }
    if (!seen_.stored_rest->empty()) keep_stored_rest(*seen_.stored_rest);
    if (!in_.undoes || !roll_.rest.empty()) return stop_rejected();

    auto next = std::ranges::find_if(
        roll_.nodes, [&](const RolledNode& one) { return may_be_updated(one) && is_out(one); });
    if (next == roll_.nodes.end()) next = std::ranges::find_if(roll_.nodes, may_be_updated);
    if (next == roll_.nodes.end()) return enter(RollState::undone);
    if (has_work_to_take_back(*next)) return take_back(*next);
    roll_.node = next->name;
    run_command(RollState::undoing);
  }

  // Only the updated nodes can serve it. They get no other work, because they are unproven.
  void keep_stored_rest(const std::vector<std::string>& lines) {
    roll_.rest.insert(roll_.rest.end(), lines.begin(), lines.end());
    step_.releases = held_nodes(roll_, seen_);
    for (RolledNode& one : roll_.nodes) one.is_held = false;
  }

  void stop_rejected() {
    std::string detail = roll_.rejection;
    for (const std::string& line : roll_.rest) detail += "; not taken back: " + line;
    for (const RolledNode& one : roll_.nodes)
      if (has_work_to_take_back(one))
        detail += "; " + one.name + " keeps its work, because too few old members remain";
    stop({"rejected", std::move(detail),
          roll_.rest.empty()
              ? "run the roll again with --undo-exec, or cancel it and roll out a correction"
              : "a rollback could lose that, so cancel the roll and roll out a correction"});
  }

  void end_taking_back() {
    if (in_.report.code == kHandlersHang) {
      // Only a restart ends them, so they are no reason to keep the version. A later run of the
      // roll finds them again.
      if (roll_.rejection.find(in_.report.detail) == std::string::npos)
        roll_.rejection += "; " + in_.report.detail;
      node().is_held = false;  // The failed drain has returned it to service.
    } else if (has_failed() && is_held(node(), seen_) && member()->responds) {
      // A process that has ended would have nothing left to lose.
      roll_.rest.push_back(in_.report.detail);
      release();
    }
    enter(RollState::rejecting);
  }

  void end_undo() {
    if (!has_failed()) return enter(RollState::returning);
    stop({"undo-failed", roll_.rejection + "; the rollback has failed too: " + in_.report.detail});
  }

  void await_old_version() {
    const std::string goal = "the rollback of " + roll_.node;
    if (is_replaced() && !member()->is_ready) return wait(goal, {"it is not ready"});
    if (is_replaced()) {
      accept_process(NodeProgress::undone);
      return enter(RollState::rejecting);
    }
    if (!has_restarted_nothing()) return wait(goal, missing_process());
    stop({"undo-failed", roll_.rejection + "; the rollback has not restarted " + roll_.node});
  }
};

}  // namespace

void go_back(Step& step, const Observation& seen, const Input& input) {
  WayBack(step, seen, input).proceed();
}

}  // namespace goakt::roll
