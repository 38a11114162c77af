#include "command.h"
#include "commands/drain.h"
#include "commands/roll_report.h"
#include "commands/shell_command.h"
#include "exit_codes.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/hash.h"
#include "goakt/base/text.h"
#include "goakt/base/uuid.h"
#include "interrupt.h"
#include "output/losses.h"
#include "output/terminal.h"
#include "output/text.h"
#include "requests/operation.h"
#include "requests/query.h"
#include "session.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <utility>

// The client of a rolling restart. The nodes decide each step (goakt/node/roll/machine.h); this
// runs the commands that they ask for.

namespace goaktctl {

namespace {

using goakt::admin::CallFailure;
using std::chrono::milliseconds;

struct RollOptions {
  std::string exec;
  std::string verify;
  std::string undo_exec;
  milliseconds exec_timeout = std::chrono::minutes(5);
  milliseconds stable = std::chrono::seconds(3);
  std::vector<std::string> ignored;
  std::int64_t members = 0;
  std::int64_t canaries = 0;
  bool amends = false;
  bool is_forced = false;
  bool takes_over = false;
  bool cancels = false;
  std::function<Json()> drain_body;
};

constexpr const char* kRollTarget = "/v1/cluster/roll";
constexpr goakt::Backoff kRollPause{milliseconds(25), milliseconds(100)};
// A step may examine all actors. So a long wait has longer pauses.
constexpr milliseconds kShortWait{5'000};
constexpr milliseconds kLongPause{1'000};
// A step includes a check of the cluster, and may move actors.
constexpr milliseconds kStepTimeout{15'000};
// A command that has failed may have stopped the only endpoint for good.
constexpr milliseconds kFailureReportTimeout{10'000};
// For taking work back from a version that is known to hang. A handler that is merely slow has the
// usual grace when its node stops.
constexpr milliseconds kGraceWhileHanging{1'000};
constexpr std::size_t kNamedFailures = 3;
constexpr std::int64_t kFailuresPerPage = 1'000;
constexpr std::size_t kMaxReportedBytes = 2'000;

// A value, or why a roll does not have it.
template <class T = void>
using OrFailure = tl::expected<T, CallFailure>;

// A failure that goaktctl has detected, in the form of those that nodes report.
tl::unexpected<CallFailure> roll_failure(int exit, std::string_view code, std::string_view detail,
                                         std::string_view hint = {}) {
  CallFailure failure;
  failure.code = failure.title = code;
  failure.detail = detail;
  failure.exit = exit;
  failure.hint = hint;
  Json document{{"title", code}, {"code", code}, {"detail", detail}};
  if (!hint.empty()) document.set("hint", hint);
  failure.document = document.dump();
  return tl::unexpected(std::move(failure));
}

// Converts the `refusal` or the `failure` of a step.
tl::unexpected<CallFailure> failure_of_step(const Json& failure) {
  constexpr std::pair<std::string_view, int> kExits[] = {
      {"roll-conflict", Exit::conflict},    {"roll-rejected", Exit::conflict},
      {"command-changed", Exit::conflict},  {"not-drained", Exit::conflict},
      {"wait-timeout", Exit::wait_timeout}, {"not-restarted", Exit::impossible},
      {"unhealthy", Exit::unhealthy},       {"rejected", Exit::unhealthy},
      {"unsupported", Exit::unsupported}};
  const std::string code = failure.text("code");
  int exit = Exit::failed;
  for (const auto& [known, its_exit] : kExits)
    if (known == code) exit = its_exit;
  return roll_failure(exit, code, failure.text("detail"), failure.text("hint"));
}

// -- The command for a node

// Each placeholder, and the field of a node that replaces it.
constexpr std::pair<std::string_view, std::string_view> kNodePlaceholders[] = {{"{node}", "name"},
                                                                               {"{host}", "host"}};

// Members choose their own names. Quotes would not make these safe, because ssh passes its
// arguments to a second shell, and takes a leading hyphen for an option.
bool is_plain_host_word(std::string_view word) {
  return !word.empty() && word.front() != '-' && std::ranges::all_of(word, [](char c) {
    return goakt::is_letter_or_digit(c) || c == '-' || c == '_' || c == '.' || c == ':';
  });
}

OrFailure<std::string> command_for(std::string command, const Json& node) {
  for (const auto& [placeholder, field] : kNodePlaceholders) {
    const std::string value = node.text(field);
    for (auto at = command.find(placeholder); at != std::string::npos;
         at = command.find(placeholder, at + value.size())) {
      if (!is_plain_host_word(value))
        return roll_failure(Exit::conflict, "unsafe-name",
                            "the " + std::string(field) + " " + in_quotes(value) +
                                " of a member is not safe in a shell command");
      command.replace(at, placeholder.size(), value);
    }
  }
  return command;
}

// Fails if the plan or the result of a drain leaves an actor on the node.
// A singleton that moves later is no obstacle, and neither is an actor that has ended meanwhile.
OrFailure<> check_nothing_stays(const std::string& node, const std::vector<Json>& staying,
                                bool has_unlisted) {
  const auto found = std::ranges::find_if(staying, [](const Json& actor) {
    const std::string code = actor.text("reasonCode");
    return code != "moves-at-leave" && code != "no-longer-needed";
  });
  if (found == staying.end() && !has_unlisted) return {};
  return roll_failure(Exit::conflict, "actors-remain",
                      "actors would stop with " + node +
                          (found == staying.end()
                               ? ""
                               : ", such as " + found->text("name") + ": " + found->text("reason")),
                      "stop them, or add --force");
}

OrFailure<> check_nothing_stays(const std::string& node, const Json& drain) {
  std::vector<Json> staying;
  for (const Json& actor : drain.items("result.actors"))
    if (actor.text("outcome") == "stayed") staying.push_back(actor);
  // Those whose moves have failed remain too, but are reported as failures.
  const auto known = staying.size() + drain.count("progress.failed").value_or(0);
  return check_nothing_stays(node, staying, drain.count("result.remaining").value_or(0) > known);
}

// Returns true for the failure of a move that has timed out, and so was not refused by its target.
bool is_timeout(const Json& failure) {
  return failure.text("code") == "ask-timeout";
}

// Returns true if the drain has tried all its moves, and each one that has failed has timed out.
bool has_only_timeouts(const Json& drain, std::span<const Json> failures) {
  return (drain.text("state") == "partial" || drain.text("state") == "failed") &&
         !drain.find("problem") && !failures.empty() && std::ranges::all_of(failures, is_timeout);
}

tl::unexpected<CallFailure> hanging_failure(const std::string& node, const Json& drain) {
  std::vector<std::string> names;
  for (const Json& failure : drain.items("failures"))
    if (names.size() < kNamedFailures) names.push_back(failure.text("id"));
  if (const auto all = drain.count("progress.failed").value_or(0); all > names.size())
    names.push_back(std::to_string(all - names.size()) + " more");
  return roll_failure(
      Exit::partial, "handlers-hang",
      "what hangs on " + node +
          " loses its messages and unsaved state at a restart: " + joined_words(names));
}

// Returns true if a restart, or a concurrent change, can cause the failure for a while.
bool may_pass(const CallFailure& failure) {
  return failure.exit == Exit::not_applied || failure.exit == Exit::outcome_unknown ||
         failure.code == "version-mismatch" || failure.code == "drain-in-progress";
}

std::string duration_words(goakt::Duration time) {
  return short_duration(std::chrono::duration<double>(time).count());
}

class Roll {
 public:
  Roll(Session& session, const RollOptions& o) : session_(session), o_(o) {}

  int run() {
    const auto stored = get(kRollTarget);
    if (!stored) return session_.report(stored.error());
    session_.client().set_timeout(std::max(session_.settings().duration("timeout"), kStepTimeout));
    if (o_.cancels) return cancel(stored->text("node"));
    const auto steps = plan(stored->text("node"));
    if (!steps) return session_.report(steps.error());
    if (session_.settings().on("dry-run")) return print_roll_plan(session_, *steps, losses_);
    std::vector<std::string> names;
    for (const Json& step : *steps) {
      names.push_back(step.text("name"));
      if (step.find("drain")) session_.info(cell_at(step, "name") + ": " + cell_at(step, "drain"));
    }
    for (const std::string& line : losses_) session_.info(line);
    if (const auto exit = session_.confirm("restart " + joined_words(names), "roll")) return *exit;

    const auto ended = follow();
    set_exit_message({});
    // A roll that was refused, or that another run has, is not ours to describe.
    if (!ended && (roll_.is_null() || roll_.find("refusal"))) return session_.report(ended.error());
    const bool are_current = read_members().has_value();
    print_rolled_members(session_, roll_, members_, are_current);
    return ended ? report_roll_end(session_, roll_)
                 : report_roll_stop(session_, roll_, members_, ended.error());
  }

 private:
  // -- Requests

  OrFailure<Json> get(std::string_view target) {
    return Session::parse(session_.client().get(target));
  }

  OrFailure<> read_members() {
    return get("/v1/nodes?details=true").map([this](const Json& list) {
      members_.clear();
      for (const Json& node : list.items("items"))
        if (node.text("state") != "failed") members_.push_back(node);
    });
  }

  milliseconds wait_timeout() const { return session_.settings().duration("wait-timeout"); }

  // Repeats the request while its failure may pass. A limit of 0 is none.
  static OrFailure<Json> retry(const std::string& goal, milliseconds limit,
                               const std::function<OrFailure<Json>()>& request) {
    for (goakt::PollLoop poll(kRollPause, limit.count() > 0 ? limit : goakt::kLongestTimespan);;) {
      auto response = request();
      if (response || !may_pass(response.error())) return response;
      if (!poll.pause())
        return roll_failure(Exit::wait_timeout, "wait-timeout",
                            "gave up waiting for " + goal + ": " + response.error().detail);
    }
  }

  // With --dry-run, the client adds the parameter.
  OrFailure<Json> post(const std::string& path, const Json& body, bool only_plans) {
    Query query(path);
    query.add_switch("dryRun", only_plans && !session_.settings().on("dry-run"));
    return Session::parse(session_.client().post(query.target(), body.dump()));
  }

  OrFailure<Json> request_step(bool only_plans) {
    Json body = {{"run", run_},
                 {"first", roll_.text("run") != run_},
                 {"revision", roll_.count("revision").value_or(0)},
                 {"reportedTurn", reported_turn_},
                 {"commandHash", goakt::stable_hash_text(o_.exec, 8)},
                 {"execTimeoutMs", o_.exec_timeout.count()},
                 {"stableMs", o_.stable.count()},
                 {"waitTimeoutMs", wait_timeout().count()},
                 {"ignore", o_.ignored},
                 {"members", o_.members},
                 {"canaries", o_.canaries},
                 {"amend", o_.amends},
                 {"takeOver", o_.takes_over},
                 {"force", o_.is_forced},
                 {"verify", !o_.verify.empty()},
                 {"undo", !o_.undo_exec.empty()}};
    if (!report_) {
      const CallFailure& failure = report_.error();
      body.set("failureCode", failure.code.empty() ? "failed" : failure.code);
      body.set("failureDetail", failure.detail.substr(0, kMaxReportedBytes));
      body.set("failureHint", failure.hint.substr(0, kMaxReportedBytes));
    }
    return post(std::string(kRollTarget) + "/step", body, only_plans);
  }

  bool is_taking_back() const { return roll_.text("state") == "taking-back"; }

  bool has_hanging_version(const std::string& name) {
    const Json* const member = find_named(members_, name);
    const auto kinds = get("/v1/kinds?outcomes=true");
    if (member == nullptr || !kinds) return false;
    const std::string version = member->text("appVersion");
    for (const Json& kind : kinds->items("items"))
      for (const Json& one : kind.items("versions"))
        if (one.count("hanging").value_or(0) != 0 &&
            (version.empty() || one.text("version") == version))
          return true;
    return false;
  }

  OrFailure<Json> request_drain(const std::string& name, bool only_plans) {
    Json body = o_.drain_body();
    body.set("force", o_.is_forced).set("keepCordoned", false);
    // A reason would hide that of the cordon.
    if (const Json* const member = find_named(members_, name); member && !member->find("cordon"))
      body.set("reason", "rolling restart");
    if (const Json* const targets = roll_.find("targets")) body.set("to", *targets);
    if (is_taking_back() && !body.find("actorGraceMs") && has_hanging_version(name))
      body.set("actorGraceMs", kGraceWhileHanging.count());
    return post(item_target("/v1/nodes", name, "/drain"), body, only_plans);
  }

  // -- The plan

  // Returns what remains to be done for each node. A new roll is refused here if one of its drains
  // would be, so that it does not stop halfway. `at` is the node of an unfinished roll.
  OrFailure<std::vector<Json>> plan(const std::string& at) {
    if (const auto checked = read_members().and_then([this] { return check_members(); }); !checked)
      return tl::unexpected(checked.error());
    if (!at.empty()) session_.info("an unfinished roll is at " + printable(at));
    const auto first = request_step(/*only_plans=*/true);
    if (!first) return tl::unexpected(first.error());
    if (const Json* const refusal = first->find("detail.refusal")) return failure_of_step(*refusal);
    const bool undoes = first->find("detail.rejection") != nullptr;
    std::vector<Json> steps;
    for (const Json& node : first->items("detail.result.nodes")) {
      const std::string progress = node.text("roll");
      if (undoes ? progress == "pending" || progress == "undone" : progress == "restarted")
        continue;
      const auto command = command_for(undoes ? o_.undo_exec : o_.exec, node);
      if (!command) return tl::unexpected(command.error());
      steps.push_back({{"name", node.text("name")}, {"command", *command}});
      if (!at.empty()) continue;
      if (const auto planned = plan_drain(steps.back()); !planned)
        return tl::unexpected(planned.error());
    }
    return steps;
  }

  OrFailure<> check_members() {
    for (const Json& node : members_) {
      if (node.text("impl") != "cpp") {
        session_.info("warning: " + cell_at(node, "name") + " does not run goaktd, and is skipped");
        continue;
      }
      for (const std::string& pattern : {o_.exec, o_.verify, o_.undo_exec})
        if (const auto command = command_for(pattern, node); !command)
          return tl::unexpected(command.error());
    }
    return {};
  }

  OrFailure<> plan_drain(Json& step) {
    const std::string name = step.text("name");
    const auto drain = request_drain(name, /*only_plans=*/true);
    if (!drain) return tl::unexpected(drain.error());
    step.set("drain", drain->text("summary"));
    if (const Json* const losses = drain->find("detail.losses")) step.set("losses", *losses);
    for (const std::string& line : planned_loss_lines(*drain))
      losses_.push_back(printable(name) + ": " + line);
    if (o_.is_forced) return {};
    std::vector<Json> staying;
    for (const Json& move : drain->items("detail.moves"))
      if (!move.find("to")) staying.push_back(move);
    return check_nothing_stays(name, staying, /*has_unlisted=*/false);
  }

  // -- The steps

  // Returns when the roll has ended, paused or stopped.
  OrFailure<> follow() {
    StatusLine status(session_.shows_progress());
    const goakt::TimePoint begin = goakt::SystemClock::instance().now();
    goakt::TimePoint turn_begin = begin;
    goakt::PollLoop slow_poll(kLongPause);
    for (goakt::PollLoop poll(kRollPause);;) {
      if (auto taken = take_step(); !taken) return taken;
      const std::string state = roll_.text("state"), awaited = roll_.text("waitsFor");
      const std::uint64_t turn = roll_.count("turn").value_or(0);
      status.clear();
      for (const Json& note : roll_.items("notes")) session_.info(printable(note.text()));
      if (roll_.text("run") != run_) {
        if (std::exchange(reported_turn_, turn) == 0) announce("waiting for " + awaited);
        if (wait_timeout().count() > 0 &&
            goakt::SystemClock::instance().now() - begin >= wait_timeout())
          return roll_failure(Exit::wait_timeout, "wait-timeout", "gave up waiting for " + awaited);
      } else if (state == "finished" || state == "undone" || state == "paused") {
        return {};
      } else if (state == "stopped") {
        if (!report_ && report_.error().code == roll_.text("failure.code")) return report_;
        return failure_of_step(roll_["failure"]);
      } else if (turn != reported_turn_) {
        report_ = enter(state);
        reported_turn_ = turn;
        turn_begin = goakt::SystemClock::instance().now();
        poll.reset();
      }
      if (awaited.empty()) continue;
      if (state == "checking" && std::exchange(obstacle_, awaited) != awaited)
        announce("waiting for " + awaited);
      status.show(printable("waiting for " + awaited));
      const bool is_long = goakt::SystemClock::instance().now() - turn_begin > kShortWait;
      (is_long ? slow_poll : poll).pause();
    }
  }

  OrFailure<> take_step() {
    const auto next = retry("the cluster", report_ ? wait_timeout() : kFailureReportTimeout,
                            [this] { return request_step(/*only_plans=*/false); });
    if (!next) return report_ ? tl::unexpected(next.error()) : report_;
    roll_ = *next;
    if (roll_.text("state") == "cancelled" && !roll_.find("refusal"))
      roll_.set("refusal", {{"code", "roll-conflict"}, {"detail", "the roll has been cancelled"}});
    if (const Json* const refusal = roll_.find("refusal")) return failure_of_step(*refusal);
    return {};
  }

  // Says what happens in a new state, and runs its command, if it has one.
  OrFailure<> enter(const std::string& state) {
    if (const std::string reason = roll_.text("rejection");
        !reason.empty() && !std::exchange(has_told_rejection_, true))
      session_.info(printable("the new version is rejected: " + reason));
    if (state == "draining") return drain("draining");
    if (state == "taking-back") return drain("taking its work back");
    if (state == "running") return execute("command", o_.exec);
    if (state == "verifying") return execute("verification", o_.verify);
    if (state == "undoing") return execute("undo command", o_.undo_exec);
    if (state == "checking") announce("checking the cluster");
    if (state == "restarting" || state == "returning") announce("waiting for a new process");
    if (state == "settling") announce("waiting for the cluster to settle");
    return {};
  }

  // The operation itself has only the first hundred.
  OrFailure<std::vector<Json>> failures_of(const Json& operation) {
    const std::span<const Json> first = operation.items("failures");
    if (operation.count("failuresTruncated").value_or(0) == 0)
      return std::vector<Json>(first.begin(), first.end());
    std::vector<Json> all;
    std::string page;
    do {
      Query query(item_target("/v1/operations", operation.text("id"), "/failures"));
      const auto list = get(query.add("limit", kFailuresPerPage).add("page", page).target());
      if (!list) return tl::unexpected(list.error());
      for (const Json& failure : list->items("items")) all.push_back(failure);
      page = list->text("next");
    } while (!page.empty());
    return all;
  }

  OrFailure<> drain(const std::string& purpose) {
    announce(purpose);
    const std::string name = roll_.text("node");
    // The drain of an interrupted run may still be in progress.
    auto operation = retry("the drain to start", wait_timeout(), [&]() -> OrFailure<Json> {
      if (const auto read = read_members(); !read) return tl::unexpected(read.error());
      if (find_named(members_, name) == nullptr)
        return roll_failure(Exit::impossible, "drain-failed", name + " is down");
      return request_drain(name, /*only_plans=*/false);
    });
    if (!operation) return tl::unexpected(operation.error());
    const int exit = await_operation(session_, *operation);
    // A drain refuses a loss with this code, and --force is no consent to it.
    const auto is_refusal = [](const Json& one) { return one.text("code") == "invalid-argument"; };
    const auto listed = failures_of(*operation);
    if (!listed) return tl::unexpected(listed.error());
    const std::vector<Json>& failures = *listed;
    const bool lacks_consent = !o_.drain_body().is_true("acceptLosses") &&
                               (operation->text("problem.code") == "invalid-argument" ||
                                std::ranges::any_of(failures, is_refusal));
    const bool is_overridden = o_.is_forced && !o_.drain_body().is_true("requireLossless") &&
                               !lacks_consent && is_finished(*operation) &&
                               operation->text("state") != "cancelled";
    if (is_taking_back() && has_only_timeouts(*operation, failures)) {
      if (auto rest = check_nothing_stays(name, *operation); !rest && !is_overridden) return rest;
      return hanging_failure(name, *operation);
    }
    if (is_overridden) return {};
    if (exit == Exit::ok) return check_nothing_stays(name, *operation);
    std::string detail = "the drain of " + name + " has not succeeded";
    std::size_t named = 0;
    for (const Json& failure : failures)
      if (!(is_taking_back() && is_timeout(failure)) && named++ < kNamedFailures)
        detail += "; " + failure.text("id") + ": " + failure.text("detail");
    return roll_failure(exit, "drain-failed", detail);
  }

  OrFailure<> execute(const std::string& what, const std::string& pattern) {
    const Json* const node = find_named(roll_.items("result.nodes"), roll_.text("node"));
    const auto command = command_for(pattern, node != nullptr ? *node : Json());
    if (!command) return tl::unexpected(command.error());
    announce("running " + *command, ", but its command continues");
    const auto status = run_shell_command(*command, o_.exec_timeout);
    const std::string subject = "the " + what + " for " + roll_.text("node");
    if (!status && status.error().is(goakt::ErrorCode::request_timeout))
      return roll_failure(Exit::wait_timeout, "command-timeout",
                          subject + " was killed after " + duration_words(o_.exec_timeout) +
                              "; what it has started on another machine may continue");
    if (status && *status == 0) return {};
    return roll_failure(Exit::failed, "command-failed",
                        subject + (status ? " has exited with " + std::to_string(*status)
                                          : " cannot be started: " + status.error().message()));
  }

  // `at` is the node of the unfinished roll, if there is one.
  int cancel(const std::string& at) {
    const std::string summary = at.empty() ? "nothing" : "the roll at " + printable(at);
    if (const auto exit = session_.print_plan("cluster.roll", "cluster", "would cancel " + summary))
      return *exit;
    const auto ended = retry("the cluster", wait_timeout(), [this] {
      return Session::parse(session_.client().call({"DELETE", kRollTarget, "", "", {}}));
    });
    if (!ended) return session_.report(ended.error());
    if (!session_.out().is_plain_table()) session_.out().document({{"cancelled", !at.empty()}});
    session_.info(at.empty() ? "no roll is unfinished" : "cancelled " + summary);
    for (const Json& note : ended->items("notes")) session_.info(printable(note.text()));
    if (!at.empty() && !o_.takes_over && ended->is_true("commandMayRun"))
      session_.info("warning: its last command may still restart " + printable(at));
    return Exit::ok;
  }

  void announce(const std::string& step, const std::string& if_interrupted = {}) {
    announce_roll_step(session_, roll_, step, if_interrupted);
  }

  Session& session_;
  const RollOptions& o_;
  const std::string run_ = goakt::make_ulid();
  Json roll_;  // the response to the last step
  // The last turn that this run has seen, and how its command has ended.
  std::uint64_t reported_turn_ = 0;
  OrFailure<> report_;
  std::string obstacle_;  // the last one that was announced
  bool has_told_rejection_ = false;
  std::vector<Json> members_;        // as last seen, without failed ones
  std::vector<std::string> losses_;  // the lines of the plan that name them
};

bool names_node(const std::string& command) {
  return std::ranges::any_of(kNodePlaceholders, [&](const auto& placeholder) {
    return command.find(placeholder.first) != std::string::npos;
  });
}

int run_roll(Session& session, const RollOptions& o) {
  if (!o.cancels && o.exec.empty()) return session.usage("--exec is required");
  // Such a command would restart one node while another is drained.
  if (!o.cancels && !names_node(o.exec))
    return session.usage("--exec must contain {node} or {host}");
  if (!o.undo_exec.empty() && !names_node(o.undo_exec))
    return session.usage("--undo-exec must contain {node} or {host}");
  return Roll(session, o).run();
}

}  // namespace

std::vector<Command> roll_commands() {
  auto o = std::make_shared<RollOptions>();
  std::vector<Flag> flags = {
      {"--exec", &o->exec,
       "shell command that restarts a node; must contain {node} (its name) or {host} (its "
       "address)"},
      {"--verify", &o->verify,
       "shell command that runs after each node; if it fails, the new version is rejected"},
      {"--undo-exec", &o->undo_exec,
       "shell command like --exec that restores the old version if the roll fails"},
      Flag{"--canary", &o->canaries, "pause after this many nodes, until the roll is run again"}
          .positive(),
      Flag{"--exec-timeout", &o->exec_timeout,
           "time for the command to end, and for the old process to stop"}
          .positive(),
      {"--stable", &o->stable,
       "time for which each new node is watched; a tenth of it without actors"},
      {"--ignore", &o->ignored,
       "critical finding, or comparison, that does not stop the roll; repeatable"},
      {"--amend", &o->amends, "continue an unfinished roll with another command"},
      Flag{"--members", &o->members,
           "number of members that the cluster must keep, if it has shrunk on purpose"}
          .positive()};
  o->drain_body = add_body_flags(drain_options(), flags);
  flags.push_back({"--force", &o->is_forced,
                   "force the drains, and restart a node even if actors remain on it"});
  const std::vector<std::string_view> of_rolling = long_names(flags);
  flags.push_back({"--take-over", &o->takes_over,
                   "do not wait for the command of an earlier run, because it has ended"});
  flags.push_back({"--cancel", &o->cancels, "abandon an unfinished roll"});
  return {{
      .noun = "cluster",
      .verb = "roll",
      .summary = "Drain and restart one node after the other, or continue an unfinished roll",
      .http = "POST /v1/nodes/{node}/drain, POST /v1/cluster/roll/step",
      .examples = {"goaktctl cluster roll --exec 'ssh {node} systemctl restart goaktd'",
                   "goaktctl cluster roll --exec './deploy.sh {host}' --dry-run",
                   "goaktctl cluster roll --cancel"},
      .flags = std::move(flags),
      .alternatives = {{"--cancel"}, of_rolling},
      .run = [o](Session& session) { return run_roll(session, *o); },
      .exits = {Exit::failed, Exit::conflict, Exit::wait_timeout, Exit::impossible, Exit::partial,
                Exit::unhealthy, Exit::unsupported, Exit::rolled_back},
      .takes_node = false,
      .prints = Prints::document,
      .drives_steps = true,
  }};
}

}  // namespace goaktctl
