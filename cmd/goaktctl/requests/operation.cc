#include "requests/operation.h"

#include "exit_codes.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/backoff.h"
#include "goakt/base/formats/counted.h"
#include "goakt/base/formats/percent_encoding.h"
#include "interrupt.h"
#include "output/losses.h"
#include "output/terminal.h"
#include "output/text.h"
#include "requests/query.h"

#include <algorithm>
#include <cmath>

namespace goaktctl {

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::size_t kFailuresShown = 10;
constexpr std::chrono::seconds kTakeoverTimeout{60};
constexpr std::chrono::milliseconds kTakeoverPollInterval{500};

bool is_owner_unreachable(const goakt::admin::CallFailure& failure) {
  return failure.status != 0 &&
         (failure.code == "node-unreachable" || failure.code == "node-failed" ||
          failure.code == "node-timeout" || failure.code == "cluster-unavailable" ||
          failure.code == "starting");
}

std::string command_to_watch(const Session& session, const std::string& id) {
  const std::string& dc = session.datacenter();
  return "goaktctl op get --wait " + goakt::hint_word("op", id) +
         (dc.empty() ? "" : " --dc " + goakt::hint_word("dc", dc));
}

// "node.drain running  moving-actors  ██████░░░░  2 710/4 402  61%  1 220/s  eta 2s  failed 3"
std::string progress_line(const Json& operation) {
  const auto number = [&](std::string_view path) { return operation.number(path).value_or(0); };
  std::string line = operation.text("type") + " " + operation.text("state");
  if (const std::string phase = operation.text("phase"); !phase.empty()) line += "  " + phase;
  line = printable(line);
  if (const double total = number("progress.total"); total > 0) {
    constexpr int kBarWidth = 24;
    const double done = number("progress.done");
    const int filled = static_cast<int>(kBarWidth * std::clamp(done / total, 0.0, 1.0));
    line += "  ";
    for (int i = 0; i < kBarWidth; ++i) line += i < filled ? "█" : "░";
    line += "  " + short_number(done) + "/" + short_number(total) + "  " +
            short_number(std::floor(100 * done / total)) + "%";
  }
  if (const double rate = number("progress.ratePerSecond"); rate > 0)
    line += "  " + short_number(rate) + "/s";
  if (const double eta = number("progress.etaSeconds"); eta > 0)
    line += "  eta " + short_duration(eta);
  if (const double tells = number("result.waitingTells"); tells > 0)
    line += "  waiting tells " + short_number(tells);
  if (const double failed = number("progress.failed"); failed > 0)
    line += "  failed " + short_number(failed);
  return line;
}

// "\n  17: actor not found" for each failed item. The operation has the first hundred.
std::string failure_lines(const Json& operation) {
  std::string text;
  const auto failures = operation.items("failures");
  for (const Json& failure : failures.first(std::min(failures.size(), kFailuresShown)))
    text += "\n  " + cell_at(failure, "id") + ": " + cell_at(failure, "detail");
  if (operation.number("progress.failed").value_or(0) > kFailuresShown)
    text += "\n  all failures: goaktctl op get --failures " +
            goakt::hint_word("op", operation.text("id"));
  return text;
}

// "2 actors have not moved from NODE\n  billing: it is not relocatable", or "".
std::string remaining_lines(const Json& operation) {
  const auto remaining = operation.count("result.remaining").value_or(0);
  const std::string type = operation.text("type");
  const bool empties = type == "node.drain" || type == "placement.move" || type == "dc.evacuate";
  if (!empties || remaining == 0) return {};
  std::string text = std::to_string(remaining) + (remaining == 1 ? " actor has" : " actors have") +
                     " not moved from " + cell_at(operation, "target");
  std::size_t shown = 0;
  for (const Json& actor : operation.items("result.actors"))
    if (actor.text("outcome") == "stayed" && shown++ < kFailuresShown)
      text += "\n  " + cell_at(actor, "name") + ": " + cell_at(actor, "reason");
  if (remaining > std::min(shown, kFailuresShown))
    text += "\n  all actors: goaktctl op get " + goakt::hint_word("op", operation.text("id")) +
            " -o json";
  return text;
}

// "2 schedules end with NODE: ...", or "".
std::string ending_schedules_line(const Json& operation) {
  const auto ending = operation.items("result.schedules").size() +
                      operation.count("result.schedulesTruncated").value_or(0);
  if (ending == 0) return {};
  const std::string node = cell_at(operation, "target");
  return std::to_string(ending) + (ending == 1 ? " schedule ends with " : " schedules end with ") +
         node + ": goaktctl op get " + goakt::hint_word("op", operation.text("id")) + " -o json";
}

// "\n  20 of cart did not move to NODE: REASON" for each transfer that is incomplete.
std::string staying_grain_lines(const Json& operation) {
  std::string text;
  std::size_t shown = 0;
  for (const Json& transfer : operation.items("result.grainMoves")) {
    const auto planned = transfer.count("planned").value_or(0);
    const auto moved = transfer.count("moved").value_or(0);
    const std::string grains =
        transfer.find("name") != nullptr
            ? cell_at(transfer, "name")
            : std::to_string(planned - moved) + " of " + cell_at(transfer, "kind");
    if (moved < planned && shown++ < kFailuresShown)
      text += "\n  " + grains + " did not move to " + cell_at(transfer, "to") + ": " +
              cell_at(transfer, "reason");
  }
  return text;
}

// Only the node's state tells whether a drain that has not succeeded has left it cordoned.
void hint_at_cordon(Session& session, const Json& drain) {
  const std::string name = drain.text("target");
  const auto node = Session::parse(session.client().get(item_target("/v1/nodes", name)));
  if (node && node->text("state") == "cordoned")
    session.info(
        printable(name) +
        " stays cordoned; drain it again, or return it to service with: goaktctl uncordon " +
        goakt::hint_word("node", name));
}

}  // namespace

bool is_finished(const Json& operation) {
  const std::string state = operation.text("state");
  return state == "succeeded" || state == "failed" || state == "partial" || state == "cancelled" ||
         state == "unknown";
}

int exit_of_operation(const Json& operation) {
  const std::string state = operation.text("state");
  if (state == "succeeded") return Exit::ok;
  if (state == "unknown") return Exit::outcome_unknown;
  return state == "partial" ? Exit::partial : Exit::impossible;
}

std::optional<Json> poll_operation(Session& session, std::string_view id, Clock::time_point begin,
                                   int& exit) {
  Clock::time_point deadline = Clock::now() + kTakeoverTimeout;
  if (const auto limit = session.settings().duration("wait-timeout"); limit.count() > 0)
    deadline = std::min<Clock::time_point>(deadline, begin + limit);
  for (goakt::PollLoop poll(kTakeoverPollInterval, deadline - Clock::now());;) {
    auto response = session.client().get(session.with_node(item_target("/v1/operations", id)));
    if (response || !is_owner_unreachable(response.error()) || !poll.pause())
      return session.document(std::move(response), exit);
  }
}

int await_operation(Session& session, Json& operation) {
  const std::string id = printable(operation.text("id"));
  const std::string watch_command = command_to_watch(session, id);
  set_exit_message("\noperation " + id + " continues on the node; watch it with: " + watch_command +
                   "\n");
  StatusLine status(session.shows_progress());
  const auto limit = session.settings().duration("wait-timeout");
  const auto begin = Clock::now();
  constexpr goakt::Backoff kPause{std::chrono::milliseconds(20), std::chrono::milliseconds(500)};
  for (goakt::PollLoop poll(kPause); !is_finished(operation);) {
    if (limit.count() > 0 && Clock::now() - begin >= limit) {
      status.clear();
      set_exit_message({});
      return session.fail(Exit::wait_timeout, "wait-timeout",
                          "operation " + id + " has not finished after " +
                              short_duration(std::chrono::duration<double>(limit).count()) +
                              "; it continues on the node",
                          "watch it with: " + watch_command);
    }
    status.show(progress_line(operation));
    poll.pause();
    int exit = Exit::ok;
    auto next = poll_operation(session, id, begin, exit);
    if (!next) return exit;
    operation = std::move(*next);
  }
  set_exit_message({});
  status.clear();
  const int exit = exit_of_operation(operation);
  if (exit != Exit::ok) {
    const std::string reason = operation.text("problem.detail");
    session.info("operation " + id + ": " + progress_line(operation) +
                 (reason.empty() ? "" : "\n  " + printable(reason)) + failure_lines(operation));
  }
  if (const auto grains = operation.count("result.grains"))
    session.info((operation.text("type") == "placement.rebalance" ? "moved " : "deactivated ") +
                 goakt::counted(*grains, "grain") + staying_grain_lines(operation));
  if (const std::string remaining = remaining_lines(operation); !remaining.empty())
    session.info(remaining);
  for (const std::string& line : loss_lines(operation)) session.info(line);
  if (const std::string schedules = ending_schedules_line(operation); !schedules.empty())
    session.info(schedules);
  for (const Json& warning : operation.items("result.warnings"))
    session.info("warning: " + printable(warning.text()));
  if (exit != Exit::ok && operation.text("type") == "dc.evacuate")
    session.info("repeat the command to complete the evacuation; what has moved stays moved");
  return exit;
}

int start_operation(Session& session, std::string_view target, const Json& body) {
  int exit = Exit::ok;
  auto operation = session.post(target, body, exit);
  return operation ? follow_operation(session, *std::move(operation)) : exit;
}

int follow_operation(Session& session, Json operation) {
  int exit = Exit::ok;
  const std::string id = printable(operation.text("id"));
  if (operation.text("kind") != "Operation" || id.empty()) {
    session.out().document(operation);
    return exit;
  }
  if (session.settings().on("detach")) {
    if (session.out().is_plain_table())
      session.out().raw(id + "\n");
    else
      session.out().object(schema_of("op"), operation);
    return exit;
  }
  if (session.shows_progress())
    session.info("operation " + id +
                 " started; Ctrl-C detaches, resume with: " + command_to_watch(session, id));
  exit = await_operation(session, operation);
  if (exit != Exit::ok && is_finished(operation) && operation.text("type") == "node.drain")
    hint_at_cordon(session, operation);
  session.out().object(schema_of("op"), operation);
  return exit;
}

}  // namespace goaktctl
