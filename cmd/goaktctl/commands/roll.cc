#include "command.h"
#include "commands/drain.h"
#include "commands/roll_record.h"
#include "commands/shell_command.h"
#include "exit_codes.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/formats/counted.h"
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
#include <functional>
#include <memory>
#include <tuple>
#include <utility>

// The rolling restart. docs/internals/moves.md#rolling-restarts-and-schedules explains why it never
// has two nodes out of service.

namespace goaktctl {

namespace {

using goakt::admin::CallFailure;
using std::chrono::milliseconds;

struct RollOptions {
  std::string exec;
  milliseconds exec_timeout = std::chrono::minutes(5);
  milliseconds stable = std::chrono::seconds(3);
  std::vector<std::string> ignored;
  std::int64_t members = 0;
  bool amends = false;
  bool is_forced = false;
  bool takes_over = false;
  bool cancels = false;
  std::function<Json()> drain_body;
};

constexpr std::string_view kTakeOverHint =
    "if the command has ended, also on the node's machine, add --take-over";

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

// -- Members

// GoAkt (Go) members cannot be drained.
bool is_rolled(const Json& node) {
  return node.text("impl") == "cpp";
}

RollPosition position_of(const Json& node) {
  return {node.text("name"), node.text("birthdate")};
}

// The youngest process is first and the leader last, so that leadership moves only once.
bool is_rolled_before(const RollPosition& a, const RollPosition& b) {
  return std::tuple(parse_time(a.birthdate), a.node) > std::tuple(parse_time(b.birthdate), b.node);
}

// Returns an empty text if the member serves calls.
std::string why_out_of_service(const Json& node) {
  const std::string state = node.text("state");
  if (state != "active" && state != "cordoned") return node.text("name") + " is " + state;
  return is_rolled(node) && !node.is_true("ready") ? node.text("name") + " is not ready" : "";
}

std::string remedy_for_member(const Json& node) {
  return (node.text("state") == "drained" ? "return it to service with: goaktctl uncordon "
                                          : "see goaktctl members ") +
         goakt::hint_word("node", node.text("name"));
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

// -- Waiting

tl::unexpected<CallFailure> not_yet(std::string_view obstacle, std::string_view hint = {}) {
  return roll_failure(Exit::unhealthy, "unhealthy", obstacle, hint);
}

// Returns true if a restart, or a concurrent change, can cause the failure for a while.
bool may_pass(const CallFailure& failure) {
  return failure.exit == Exit::unhealthy || failure.exit == Exit::not_applied ||
         failure.exit == Exit::outcome_unknown || failure.code == "version-mismatch" ||
         failure.code == "drain-in-progress";
}

std::string duration_words(goakt::Duration time) {
  return short_duration(std::chrono::duration<double>(time).count());
}

class Roll {
 public:
  Roll(Session& session, const RollOptions& o) : session_(session), o_(o), record_(session) {}

  int run() {
    if (const auto loaded = record_.load(); !loaded) return session_.report(loaded.error());
    if (o_.cancels) return cancel();
    // Each member needs up to four seconds for its part of the check.
    session_.client().set_timeout(
        std::max(session_.settings().duration("timeout"), milliseconds(6'000)));
    const auto steps = plan();
    if (!steps) return session_.report(steps.error());
    if (session_.settings().on("dry-run")) return print_plan(*steps);
    std::vector<std::string> names;
    for (const Json& step : *steps) {
      names.push_back(step.text("name"));
      if (step.find("drain")) session_.info(cell_at(step, "name") + ": " + cell_at(step, "drain"));
    }
    for (const std::string& line : losses_) session_.info(line);
    if (const auto exit = session_.confirm("restart " + joined_words(names), "roll")) return *exit;

    const auto ended = roll_all();
    set_exit_message({});
    if (ended) at_.reset();
    // The state of a roll that another run has is not ours to describe.
    if (!ended && ended.error().code == "roll-conflict") return session_.report(ended.error());
    print_members();
    return ended ? Exit::ok : report_stop(ended.error());
  }

 private:
  using Attempt = std::function<OrFailure<>()>;

  // -- Observations

  OrFailure<Json> get(std::string_view target) {
    return Session::parse(session_.client().get(target));
  }

  OrFailure<> read_members() {
    return get("/v1/nodes?details=true").map([this](const Json& list) {
      members_.clear();
      for (const Json& node : list.items("items"))
        if (node.text("state") != "failed") members_.push_back(node);
      std::ranges::sort(members_, is_rolled_before, position_of);
    });
  }

  // Returns null if the node at the position is not a member.
  const Json* current() const {
    const auto found = std::ranges::find_if(
        members_, [this](const Json& node) { return node.text("name") == at_->node; });
    return found == members_.end() ? nullptr : &*found;
  }

  bool has_old_process() const {
    return current() != nullptr && current()->text("birthdate") == at_->birthdate;
  }

  // Returns true if the member comes after the position.
  bool is_pending(const Json& node) const {
    return is_rolled(node) && node.text("name") != at_->node &&
           is_rolled_before(*at_, position_of(node));
  }

  // Unlike the clocks of operators' machines, those of the members are checked to agree.
  OrFailure<std::int64_t> cluster_time() {
    return get("/v1/version").map([](const Json& version) {
      return static_cast<std::int64_t>(version.number("unixTime").value_or(0) * 1'000);
    });
  }

  // Succeeds if no member but `exempt` is out of service, and no finding is critical.
  OrFailure<> check(const std::string& exempt = {}) {
    if (auto read = read_members(); !read) return read;
    for (const Json& node : members_)
      if (const std::string why = why_out_of_service(node);
          !why.empty() && node.text("name") != exempt)
        return not_yet(why, remedy_for_member(node));
    if (members_.size() < size_)
      return not_yet("only " + std::to_string(members_.size()) + " of " + std::to_string(size_) +
                     " members are present; if that is intended, use --members " +
                     std::to_string(members_.size()));
    const auto report = get("/v1/cluster/check");
    if (!report) return tl::unexpected(report.error());
    for (const Json& finding : report->items("findings")) {
      const std::string kind = finding.text("check");
      // The drain decides whether enough members are active, and causes "cordoned" if it is forced.
      if (finding.text("severity") == "critical" && kind != "cordoned" &&
          std::ranges::count(o_.ignored, kind) == 0)
        return not_yet("the check reports " + kind + ": " + finding.text("detail"));
    }
    return {};
  }

  // An operator may have uncordoned the node since its drain.
  OrFailure<> check_still_drained() const {
    if (o_.is_forced || !has_old_process()) return {};
    const std::string state = current()->text("state");
    if (state == "drained") return {};
    if (state != "active" && state != "cordoned") return not_yet(at_->node + " is " + state);
    return roll_failure(Exit::conflict, "not-drained", at_->node + " is no longer drained");
  }

  // Succeeds if the command of an earlier run can no longer restart the node.
  OrFailure<> check_command_ended() {
    if (!at_ || at_->command_deadline == 0 || o_.takes_over) return {};
    return cluster_time().and_then([this](std::int64_t now) -> OrFailure<> {
      const milliseconds left(at_->command_deadline - now);
      if (left.count() <= 0) return {};
      return not_yet("the command may restart " + at_->node + " for another " +
                     duration_words(left));
    });
  }

  // -- Retries

  // Repeats the attempt until it has succeeded for the time `stable`, at most for --wait-timeout.
  OrFailure<> retry(const std::string& goal, const Attempt& attempt, milliseconds stable = {}) {
    const goakt::Clock& clock = goakt::SystemClock::instance();
    const milliseconds limit = session_.settings().duration("wait-timeout");
    const goakt::TimePoint begin = clock.now();
    goakt::TimePoint last_failure = begin;
    StatusLine status(session_.shows_progress());
    constexpr goakt::Backoff kPause{milliseconds(50), milliseconds(500)};
    for (goakt::PollLoop poll(kPause);; poll.pause()) {
      auto outcome = attempt();
      const goakt::TimePoint now = clock.now();
      if (outcome ? now >= goakt::time_after(last_failure, stable) : !may_pass(outcome.error()))
        return outcome;
      const std::string text = "waiting for " + goal + " after " + duration_words(now - begin) +
                               (outcome ? "" : ": " + outcome.error().detail);
      if (!outcome && limit.count() > 0 && now >= goakt::time_after(begin, limit))
        return roll_failure(Exit::wait_timeout, "wait-timeout", "gave up " + text);
      if (!outcome) last_failure = now;
      status.show(printable(text));
    }
  }

  // The same, but only while no other run has changed the record.
  OrFailure<> await(const std::string& goal, const Attempt& attempt, milliseconds stable = {}) {
    return retry(
        goal, [&] { return record_.verify().and_then(attempt); }, stable);
  }

  OrFailure<> store(const std::optional<RollPosition>& next) {
    return retry("the record of the roll", [&] { return record_.store(next); });
  }

  // -- The plan

  std::string command_hash() const { return goakt::stable_hash_text(o_.exec, 8); }

  OrFailure<Json> request_drain(const Json& node, bool only_plans) {
    Json body = o_.drain_body();
    body.set("force", o_.is_forced).set("keepCordoned", false);
    // A reason would hide that of the cordon.
    if (!node.find("cordon")) body.set("reason", "rolling restart");
    Query query(item_target("/v1/nodes", node.text("name"), "/drain"));
    // With --dry-run, the client adds the parameter.
    query.add_switch("dryRun", only_plans && !session_.settings().on("dry-run"));
    return Session::parse(session_.client().post(query.target(), body.dump()));
  }

  // Finds the position, and returns what remains to be done for each node. A new roll is refused
  // here if one of its drains would be, so that it does not stop halfway.
  OrFailure<std::vector<Json>> plan() {
    if (const auto read = read_members(); !read) return tl::unexpected(read.error());
    at_ = record_.position();
    const bool is_new = !at_;
    if (is_new) {
      const auto first = std::ranges::find_if(members_, is_rolled);
      if (first == members_.end())
        return roll_failure(Exit::unsupported, "unsupported", "no member runs goaktd");
      at_ = position_of(*first);
      if (const auto healthy = check(at_->node); !healthy) return tl::unexpected(healthy.error());
    } else {
      session_.info("an unfinished roll is at " + printable(at_->node));
      // The nodes before the position would pass for restarted by this command.
      if (at_->command_hash != command_hash() && !o_.amends)
        return roll_failure(Exit::conflict, "command-changed",
                            "the unfinished roll at " + at_->node + " has another command",
                            "to use this one for the remaining nodes only, add --amend; to start "
                            "over with all nodes, first run: goaktctl cluster roll --cancel");
    }
    size_ =
        std::max<std::size_t>(members_.size() + (current() == nullptr ? 1 : 0),
                              o_.members > 0 ? static_cast<std::size_t>(o_.members) : at_->members);
    std::vector<Json> steps;
    if (!has_old_process()) steps.push_back({{"name", at_->node}});
    for (const Json& node : members_) {
      if (!is_rolled(node))
        session_.info("warning: " + cell_at(node, "name") + " does not run goaktd, and is skipped");
      if (!is_pending(node) && !(&node == current() && has_old_process())) continue;
      const auto command = command_for(o_.exec, node);
      if (!command) return tl::unexpected(command.error());
      steps.push_back({{"name", node.text("name")}, {"command", *command}});
      if (!is_new) continue;
      const auto drain = request_drain(node, /*only_plans=*/true);
      if (!drain) return tl::unexpected(drain.error());
      steps.back().set("drain", drain->text("summary"));
      if (const Json* const losses = drain->find("detail.losses"))
        steps.back().set("losses", *losses);
      for (const std::string& line : planned_loss_lines(*drain))
        losses_.push_back(cell_at(node, "name") + ": " + line);
      if (o_.is_forced) continue;
      std::vector<Json> staying;
      for (const Json& move : drain->items("detail.moves"))
        if (!move.find("to")) staying.push_back(move);
      if (const auto empty =
              check_nothing_stays(node.text("name"), staying, /*has_unlisted=*/false);
          !empty)
        return tl::unexpected(empty.error());
    }
    return steps;
  }

  // -- The steps

  OrFailure<> roll_all() {
    if (auto ended = await_earlier_command(); !ended) return ended;
    const std::string run = goakt::make_ulid();
    for (;;) {
      at_->run = run;
      at_->command_deadline = 0;
      at_->command_hash = command_hash();
      at_->members = size_;
      if (auto rolled = store(at_).and_then([this] { return roll_node(); }); !rolled) return rolled;
      const auto next =
          std::ranges::find_if(members_, [this](const Json& node) { return is_pending(node); });
      if (next == members_.end()) return store(std::nullopt);
      at_ = position_of(*next);
    }
  }

  // If the run that has started the command is alive, it changes the record, and this run ends.
  OrFailure<> await_earlier_command() {
    if (check_command_ended()) return {};
    announce("an earlier command may still restart it; if that has ended, use --take-over");
    return await("the timeout of that command", [this] { return check_command_ended(); });
  }

  OrFailure<> roll_node() {
    const auto check_others = [this] { return check(at_->node); };
    // Another member may fail during the drain.
    const auto check_again = [&] {
      return check_others().and_then([this] { return check_still_drained(); });
    };
    if (has_old_process()) {
      announce("checking the cluster");
      auto drained = await("a healthy cluster", check_others)
                         .and_then([this] { return drain(); })
                         .and_then([&] { return await("a healthy cluster", check_again); });
      if (!drained) return drained;
    }
    auto replaced = has_old_process() ? restart() : await_new_process();
    if (!replaced) return replaced;
    announce("waiting for the cluster to settle");
    return await(
        "the cluster to settle", [this] { return check_settled(); }, o_.stable);
  }

  OrFailure<> drain() {
    announce("draining");
    std::optional<Json> operation;
    // The drain of an interrupted run may still be in progress.
    auto started = await("the drain to start", [&]() -> OrFailure<> {
      if (auto read = read_members(); !read || !has_old_process()) return read;
      return request_drain(*current(), /*only_plans=*/false).map([&](const Json& response) {
        operation = response;
      });
    });
    if (!started || !operation) return started;
    const int exit = await_operation(session_, *operation);
    // A drain refuses a loss with this code, and --force is no consent to it.
    const auto is_refusal = [](const Json& one) { return one.text("code") == "invalid-argument"; };
    const bool lacks_consent = !o_.drain_body().is_true("acceptLosses") &&
                               (operation->text("problem.code") == "invalid-argument" ||
                                std::ranges::any_of(operation->items("failures"), is_refusal));
    const bool is_overridden = o_.is_forced && !o_.drain_body().is_true("requireLossless") &&
                               !lacks_consent && is_finished(*operation) &&
                               operation->text("state") != "cancelled";
    if (is_overridden) return {};
    if (exit != Exit::ok)
      return roll_failure(exit, "drain-failed", "the drain of " + at_->node + " has not succeeded");
    std::vector<Json> staying;
    for (const Json& actor : operation->items("result.actors"))
      if (actor.text("outcome") == "stayed") staying.push_back(actor);
    return check_nothing_stays(at_->node, staying,
                               operation->count("result.remaining").value_or(0) > staying.size());
  }

  // The record has the deadline for as long as the command may restart the node. That includes the
  // time after a failure, because ssh can fail while its remote command continues.
  OrFailure<> restart() {
    const auto command = command_for(o_.exec, *current());
    if (!command) return tl::unexpected(command.error());
    RollPosition running = *at_;
    goakt::TimePoint deadline;
    const auto set_deadline = [&] {
      deadline = goakt::time_after(goakt::SystemClock::instance().now(), o_.exec_timeout);
      return cluster_time().map(
          [&](std::int64_t now) { running.command_deadline = now + o_.exec_timeout.count(); });
    };
    auto claimed = retry("the cluster", set_deadline).and_then([&] { return store(running); });
    if (!claimed) return claimed;
    return execute(*command, deadline)
        .and_then([&] { return await_new_process(deadline); })
        .and_then([this] { return store(at_); });
  }

  OrFailure<> execute(const std::string& command, goakt::TimePoint deadline) {
    announce("running " + command, ", but its restart command continues");
    const auto status = run_shell_command(
        command, std::chrono::floor<milliseconds>(deadline - goakt::SystemClock::instance().now()));
    const std::string subject = "the command for " + at_->node;
    if (!status && status.error().is(goakt::ErrorCode::request_timeout))
      return roll_failure(Exit::wait_timeout, "command-timeout",
                          subject + " was killed after " + duration_words(o_.exec_timeout) +
                              "; what it has started on another machine may continue");
    if (status && *status == 0) return {};
    return roll_failure(Exit::failed, "command-failed",
                        subject + (status ? " has exited with " + std::to_string(*status)
                                          : " cannot be started: " + status.error().message()));
  }

  // A command may return before the restart, which must then begin by `deadline`.
  OrFailure<> await_new_process(goakt::TimePoint deadline = goakt::TimePoint::max()) {
    announce("waiting for a new process");
    return await("a new process of " + at_->node, [&]() -> OrFailure<> {
      if (auto read = read_members(); !read) return read;
      if (current() == nullptr) return not_yet("it is not a member");
      if (!has_old_process()) return {};
      // Only a process that responds reports its version.
      if (current()->find("version") && current()->text("state") != "leaving" &&
          goakt::SystemClock::instance().now() >= deadline)
        return roll_failure(Exit::impossible, "not-restarted",
                            "the command has succeeded, but has not restarted " + at_->node +
                                " within " + duration_words(o_.exec_timeout));
      return not_yet("the old process is still a member");
    });
  }

  OrFailure<> check_settled() {
    const auto cluster = get("/v1/cluster");
    if (!cluster) return tl::unexpected(cluster.error());
    if (cluster->count("partitions.moving").value_or(0) != 0)
      return not_yet("partitions of the registry are moving");
    return check();
  }

  int cancel() {
    at_ = record_.position();
    // Without the record, a new roll would not wait for the command.
    if (const auto ended = check_command_ended(); !ended)
      return ended.error().code != "unhealthy"
                 ? session_.report(ended.error())
                 : session_.fail(Exit::conflict, "command-running", ended.error().detail,
                                 std::string(kTakeOverHint));
    const std::string summary = at_ ? "the roll at " + printable(at_->node) : "nothing";
    if (const auto exit = session_.print_plan("cluster.roll", "cluster", "would cancel " + summary))
      return *exit;
    if (const auto removed = store(std::nullopt); !removed) return session_.report(removed.error());
    if (!session_.out().is_plain_table()) session_.out().document({{"cancelled", at_.has_value()}});
    session_.info(!at_ ? "no roll is unfinished"
                       : "cancelled " + summary + "; if it is still drained: goaktctl uncordon " +
                             goakt::hint_word("node", at_->node));
    return Exit::ok;
  }

  // -- Output

  void announce(const std::string& step, const std::string& if_interrupted = {}) {
    const auto total = std::ranges::count_if(members_, is_rolled) + (current() == nullptr ? 1 : 0);
    const auto pending =
        std::ranges::count_if(members_, [this](const Json& node) { return is_pending(node); });
    set_exit_message("\nthe roll has stopped at " + at_->node + if_interrupted +
                     "; to resume, run the roll again\n");
    session_.info(printable("[" + std::to_string(total - pending) + "/" + std::to_string(total) +
                            "] " + at_->node + ": " + step));
  }

  int print_plan(const std::vector<Json>& steps) {
    static const Schema schema{"RollStep",
                               "node",
                               "name",
                               {{"NODE", "name", FieldType::text, 1000},
                                {"COMMAND", "command", FieldType::text, 90},
                                {"DRAIN", "drain", FieldType::text, 80}}};
    if (session_.out().is_plain_table()) {
      session_.out().list(schema, steps);
      for (const std::string& line : losses_) session_.out().raw(line + "\n");
    }
    session_.show_plan({{"kind", "Plan"},
                        {"dryRun", true},
                        {"action", "cluster.roll"},
                        {"target", "cluster"},
                        {"summary", "would restart " + goakt::counted(steps.size(), "node")},
                        {"detail", {{"nodes", steps}}}});
    return Exit::ok;
  }

  const char* progress_of(const Json& node) const {
    if (at_ && node.text("name") == at_->node) return "unfinished";
    if (!is_rolled(node)) return "skipped";
    return at_ && is_pending(node) ? "pending" : "restarted";
  }

  void print_members() {
    static const Schema schema{"RolledNode",
                               "node",
                               "name",
                               {{"NODE", "name", FieldType::text, 1000},
                                {"ROLL", "roll", FieldType::text, 95},
                                {"STATE", "state", FieldType::state, 90},
                                {"VERSION", "version", FieldType::text, 70},
                                {"APP", "appVersion", FieldType::text, 80}}};
    const bool is_current = read_members().has_value();
    std::vector<Json> rows = members_;
    if (at_ && current() == nullptr) rows.push_back({{"name", at_->node}, {"state", "absent"}});
    std::ranges::sort(rows, {}, [](const Json& row) { return row.text("name"); });
    for (Json& row : rows) {
      row.set("roll", progress_of(row));
      if (!is_current) row.set("state", "unknown");
    }
    session_.out().list(schema, rows);
    static_cast<void>(session_.out().flush());
  }

  int report_stop(const CallFailure& failure) {
    const std::string remedy = !failure.hint.empty()  ? failure.hint
                               : current() == nullptr ? "start " + at_->node
                                                      : "remove the cause";
    const std::int64_t deadline = record_.position() ? record_.position()->command_deadline : 0;
    const bool next_run_waits = deadline != 0 && cluster_time().value_or(0) < deadline;
    return session_.fail(failure.exit, failure.code,
                         "the roll has stopped at " + at_->node + ": " + failure.detail,
                         remedy + "; then run the roll again, or abandon it with --cancel" +
                             (next_run_waits ? "; " + std::string(kTakeOverHint) : ""));
  }

  Session& session_;
  const RollOptions& o_;
  RollRecord record_;
  std::optional<RollPosition> at_;
  std::vector<Json> members_;        // as last seen, in the order of the roll, without failed ones
  std::size_t size_ = 0;             // the number of members that the cluster must keep
  std::vector<std::string> losses_;  // the lines of the plan that name them
};

int run_roll(Session& session, const RollOptions& o) {
  if (!o.cancels && o.exec.empty()) return session.usage("--exec is required");
  // Such a command would restart one node while another is drained.
  if (!o.cancels && std::ranges::none_of(kNodePlaceholders, [&](const auto& placeholder) {
        return o.exec.find(placeholder.first) != std::string::npos;
      }))
    return session.usage("--exec must contain {node} or {host}");
  return Roll(session, o).run();
}

}  // namespace

std::vector<Command> roll_commands() {
  auto o = std::make_shared<RollOptions>();
  std::vector<Flag> flags = {
      {"--exec", &o->exec,
       "shell command that restarts a node; must contain {node} (its name) or {host} (its "
       "address)"},
      Flag{"--exec-timeout", &o->exec_timeout,
           "time for the command to end, and for the old process to stop"}
          .positive(),
      {"--stable", &o->stable, "time for which the cluster must be settled after each node"},
      {"--ignore", &o->ignored, "critical finding that does not stop the roll; repeatable"},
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
      .http = "POST /v1/nodes/{node}/drain, PUT /v1/cluster/roll",
      .examples = {"goaktctl cluster roll --exec 'ssh {node} systemctl restart goaktd'",
                   "goaktctl cluster roll --exec './deploy.sh {host}' --dry-run",
                   "goaktctl cluster roll --cancel"},
      .flags = std::move(flags),
      .alternatives = {{"--cancel"}, of_rolling},
      .run = [o](Session& session) { return run_roll(session, *o); },
      .exits = {Exit::failed, Exit::conflict, Exit::wait_timeout, Exit::impossible, Exit::partial,
                Exit::unhealthy, Exit::unsupported},
      .takes_node = false,
      .prints = Prints::document,
      .drives_steps = true,
  }};
}

}  // namespace goaktctl
