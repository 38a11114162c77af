#include "command.h"
#include "commands/condition.h"
#include "exit_codes.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/backoff.h"
#include "goakt/base/text.h"
#include "output/api_fields.h"
#include "output/terminal.h"
#include "output/text.h"
#include "requests/query.h"
#include "requests/recent_object.h"
#include "session.h"

#include <algorithm>
#include <memory>
#include <set>

namespace goaktctl {

namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

struct WaitOptions {
  std::string target;
  std::vector<std::string> wanted, fatal, lasting;
  bool any = false;
  bool tolerate_unreachable = true;
  milliseconds stable{0};
};

// A type of object to wait for.
struct Target {
  std::string_view noun;
  std::string_view name;           // what follows the noun, for people; empty if there is only one
  std::vector<std::string> words;  // the conditions that have a name; the first is the default
  std::string_view schema;         // of the admin API; empty if the object is made here
  std::string_view added = {};     // the fields that take_snapshot() adds

  goakt::FieldNames fields() const {
    const std::string described = schema.empty() ? "" : std::string(api_fields().at(schema)) + " ";
    return goakt::FieldNames(described + std::string(added));
  }

  std::string check(const Condition& condition) const {
    // The combined members have the values of a single one.
    return condition.check(fields(), noun == "nodes" ? "Node" : schema);
  }
};

const std::vector<Target>& targets() {
  static const std::vector<Target> all = {
      {"endpoint", "", {"answers", "ready"}, "Index", "ready"},
      {"node", "/NODE", {"exists", "ready", "leader", "drained", "left", "gone"}, "Node"},
      {"nodes",
       "",
       {"exists", "ready", "leader", "settled"},
       "",
       "members items ready state leader"},
      {"cluster", "", {"exists", "ready", "leader", "settled"}, "Cluster", "ready"},
      {"actor", "/NAME", {"exists", "running", "paused", "suspended", "gone"}, "Actor"},
      {"grain", "/KIND/NAME", {"exists", "active", "gone"}, "Grain"},
      {"op", "/ID", {"succeeded", "running", "exists", "gone"}, "Operation"},
      {"dc", "/ID", {"exists", "active", "failed", "serving", "standby", "gone"}, "Datacenter"}};
  return all;
}

const Target* find_target(std::string_view text) {
  const auto noun = text.substr(0, text.find('/'));
  const auto found = std::find_if(targets().begin(), targets().end(),
                                  [&](const Target& target) { return target.noun == noun; });
  return found == targets().end() ? nullptr : &*found;
}

// "actor/NAME: exists, running, ...; node/NODE: ..."
std::string words_of_targets() {
  std::string all;
  for (const Target& target : targets())
    all.append(all.empty() ? "" : "; ")
        .append(target.noun)
        .append(target.name)
        .append(": ")
        .append(joined_words(target.words));
  return all;
}

// The observed object at one moment.
struct Snapshot {
  std::optional<Json> object;                             // nothing if it does not exist
  std::optional<goakt::admin::CallFailure> failure = {};  // set if the request failed
};

// Returns the request target for "actor/NAME" and the like; empty if there is no such type of
// object.
std::string observed_path(const std::string& target) {
  const auto slash = target.find('/');
  const std::string noun = target.substr(0, slash);
  const std::string name = slash == std::string::npos ? std::string() : target.substr(slash + 1);
  if (noun == "endpoint" && name.empty()) return "/v1";
  if (noun == "cluster" && name.empty()) return "/v1/cluster";
  if (noun == "nodes" && name.empty()) return "/v1/nodes?details=true";
  if (name.empty()) return "";
  if (noun == "actor") return exact_actor_target(target);
  if (is_grain_text(target)) return grain_target(target);
  if (noun == "node") return item_target("/v1/nodes", name);
  if (noun == "op") return item_target("/v1/operations", name);
  if (noun == "dc") return item_target("/v1/dcs", name);
  return "";
}

// Combines the members that are present into one object: their number, their state if it is the
// same for all, and whether all are ready and one of them is the leader.
Json combine_nodes(const Json& list) {
  std::vector<Json> nodes;
  for (const Json& node : list.items("items"))
    if (const std::string state = node.text("state"); state != "failed" && state != "left")
      nodes.push_back(node);
  Json all = {{"members", nodes.size()}, {"items", nodes}};
  all["ready"] = !nodes.empty() && std::all_of(nodes.begin(), nodes.end(), [](const Json& node) {
    return node.is_true("ready");
  });
  const std::string state = nodes.empty() ? "" : nodes.front().text("state");
  const auto has_state = [&](const Json& node) { return node.text("state") == state; };
  if (!state.empty() && std::all_of(nodes.begin(), nodes.end(), has_state)) all["state"] = state;
  all["leader"] = std::any_of(nodes.begin(), nodes.end(),
                              [](const Json& node) { return node.is_true("leader"); });
  return all;
}

Snapshot get_object(Session& session, const std::string& path) {
  const auto answer = session.client().get(session.with_node(path));
  // An actor is not known to be gone if its datacenter or the node of --node is unknown.
  if (!answer && answer.error().exit == Exit::not_found &&
      (answer.error().code != "node-not-found" || session.node().empty()) &&
      (answer.error().code != "dc-not-found" || path.starts_with("/v1/dcs/")))
    return {};
  // An exact name is ambiguous if only children of other actors have it.
  if (!answer && answer.error().code == "ambiguous-name" && path.starts_with("/v1/actors/") &&
      session.node().empty())
    return {};
  if (!answer) return {std::nullopt, answer.error()};
  return {Json::parse(answer->body).value_or(Json::object())};
}

// Adds the member "ready", which only nodes have, from the member `name` of another document.
Snapshot with_readiness(Session& session, Snapshot snapshot, const std::string& path,
                        const char* name) {
  if (!snapshot.object) return snapshot;
  const Snapshot other = get_object(session, path);
  if (other.failure) return other;
  (*snapshot.object)["ready"] = other.object && other.object->is_true(name);
  return snapshot;
}

// Adds the members "partitions" and "unchangedMs" of the cluster, if there is one.
Snapshot with_partitions(Session& session, Snapshot snapshot) {
  if (!snapshot.object) return snapshot;
  const Snapshot cluster = get_object(session, "/v1/cluster");
  if (cluster.failure && cluster.failure->code != "not-clustered") return cluster;
  for (const char* const name : {"partitions", "unchangedMs"})
    if (const Json* member = cluster.object ? cluster.object->find(name) : nullptr)
      (*snapshot.object)[name] = *member;
  return snapshot;
}

// `subjects` are those of the conditions. Some of them need a second request.
Snapshot take_snapshot(Session& session, const std::string& target, const std::string& path,
                       const std::set<std::string>& subjects) {
  Snapshot snapshot = get_object(session, path);
  if (target == "nodes" && snapshot.object) snapshot.object = combine_nodes(*snapshot.object);
  if (target == "nodes" && subjects.contains("settled"))
    return with_partitions(session, std::move(snapshot));
  if (!subjects.contains("ready")) return snapshot;
  if (target == "endpoint")
    return with_readiness(session, std::move(snapshot), "/v1/nodes/self", "ready");
  if (target == "cluster")
    return with_readiness(session, std::move(snapshot), "/v1/cluster/check", "healthy");
  return snapshot;
}

std::string describe(const Snapshot& snapshot) {
  if (snapshot.failure) return snapshot.failure->detail;
  if (!snapshot.object) return "does not exist";
  const std::string members = snapshot.object->text("members");
  const bool is_unready = snapshot.object->text("ready") == "false";
  return printable(snapshot.object->text("state", "exists")) + (is_unready ? ", not ready" : "") +
         (members.empty() ? "" : ", members " + members);
}

// Polls the target of `goaktctl wait`, such as an actor or a node, until the conditions are met,
// they can no longer be met, or the timeout expires.
class WaitLoop {
 public:
  WaitLoop(Session& session, const WaitOptions& o) : session_(session), o_(o) {}

  // Returns an exit code if the object or a condition is invalid.
  std::optional<int> parse() {
    path_ = observed_path(o_.target);
    if (path_.empty())
      return session_.usage(in_quotes(o_.target) + " is not an object to wait for",
                            "use one of actor/NAME, grain/KIND/NAME, node/NODE, nodes, op/ID, "
                            "cluster, dc/ID, endpoint");
    if (o_.target.starts_with("node/") || o_.target.starts_with("op/") ||
        is_actor_address(o_.target))
      if (const auto exit = session_.refuse_node("with a target that determines the node itself"))
        return exit;
    const std::vector<std::string>& words = find_target(o_.target)->words;
    for (const auto& [texts, conditions] :
         {std::pair{&o_.wanted, &wanted_}, {&o_.fatal, &fatal_}, {&o_.lasting, &lasting_}}) {
      for (const std::string& text : *texts) {
        std::string error;
        auto condition = Condition::parse(text, words, error);
        if (condition) error = find_target(o_.target)->check(*condition);
        if (!error.empty()) return session_.usage(error);
        subjects_.insert(condition->subject());
        conditions->push_back(std::move(*condition));
      }
    }
    if (wanted_.empty()) {
      std::string error;
      wanted_.push_back(*Condition::parse(words.front(), words, error));
    }
    return std::nullopt;
  }

  int run() {
    const auto limit = session_.settings().duration("wait-timeout");
    const auto begin = Clock::now();
    const auto seconds = [&] {
      return std::chrono::duration<double>(Clock::now() - begin).count();
    };
    constexpr goakt::Backoff kPause{milliseconds(20), milliseconds(500)};
    auto last_message = begin;
    std::optional<Clock::time_point> met_since;
    StatusLine status(session_.shows_progress());
    // A node that does not respond must not consume the whole time.
    const auto timeout = std::min(session_.settings().duration("timeout"), milliseconds(5'000));
    session_.client().set_timeout(timeout);
    bool has_responded = false;
    for (goakt::PollLoop poll(kPause);; poll.pause()) {
      Snapshot snapshot = take_snapshot(session_, o_.target, path_, subjects_);
      // A node that starts creates its socket. Once a node has responded, no other may replace it.
      has_responded = has_responded || !snapshot.failure;
      if (!has_responded && session_.find_new_sockets()) {
        session_.client().set_timeout(timeout);
        continue;
      }
      if (const auto exit = check_name(snapshot)) {
        status.clear();
        return *exit;
      }
      if (snapshot.failure) met_since.reset();
      if (const auto exit = check_failure(snapshot)) return *exit;
      const Json* object = snapshot.object ? &*snapshot.object : nullptr;
      if (!snapshot.failure) {
        if (const auto exit = check_impossible(object)) return *exit;
        const bool met = is_met(object);
        if (!met) met_since.reset();
        if (met && !met_since) met_since = Clock::now();
        if (met && is_stable(object, Clock::now() - *met_since)) {
          status.clear();
          return done(seconds());
        }
        if (const auto exit = met ? std::nullopt : check_missing(object)) {
          status.clear();
          return *exit;
        }
      }
      if (limit.count() > 0 && Clock::now() - begin >= limit) {
        status.clear();
        return session_.fail(Exit::wait_timeout, "wait-timeout",
                             "timed out after " + short_duration(seconds()) + " waiting for " +
                                 o_.target + " (last state: " + describe(snapshot) + ")");
      }
      status.show("waiting for " + printable(o_.target) + "  " + short_duration(seconds()) + "  " +
                  describe(snapshot));
      if (Clock::now() - last_message >= std::chrono::seconds(10)) {
        last_message = Clock::now();
        if (!session_.shows_progress())
          session_.info("waiting for " + o_.target + ": " + describe(snapshot));
      }
    }
  }

 private:
  // Returns true if the problem says that the object is about to appear, or is on its way.
  bool is_in_transition(std::string_view code) const {
    if (code == "dc-not-found" || code == "relocation-in-progress") return true;
    // A replacement shares its name with the old member until that has failed.
    return code == "ambiguous-name" && o_.target.starts_with("node/");
  }

  // Returns the exit code if the conditions are met only because the object has never existed, as
  // with a misspelt name. If a node cannot be asked about that, the snapshot gets its failure.
  std::optional<int> check_name(Snapshot& snapshot) {
    is_name_known_ = is_name_known_ || snapshot.object ||
                     (snapshot.failure && snapshot.failure->code == "relocation-in-progress");
    if (is_name_known_ || snapshot.failure || !is_met(nullptr)) return std::nullopt;
    // An operation stays in its list long after its end.
    Recollection known = Recollection::none;
    if (!o_.target.starts_with("op/")) {
      auto recalled = recall_object(session_, o_.target);
      if (!recalled) {
        snapshot.failure = std::move(recalled).error();
        return std::nullopt;
      }
      known = *recalled;
    }
    if (known == Recollection::none)
      return session_.fail(Exit::not_found, "not-found",
                           o_.target + " does not exist, and has not ended recently",
                           "check the spelling; a node remembers the last 32,768 names that have "
                           "started or ended, until it restarts");
    if (known == Recollection::unknowable)
      session_.info("warning: " + printable(o_.target) +
                    " may be misspelt, because a node cannot tell whether it has ever run there");
    is_name_known_ = true;
    return std::nullopt;
  }

  // Returns the exit code if the request failed and waiting would not help. By default, the loop
  // waits for nodes that are unreachable.
  std::optional<int> check_failure(const Snapshot& snapshot) {
    if (!snapshot.failure) return std::nullopt;
    if (is_in_transition(snapshot.failure->code)) return std::nullopt;
    const int exit = snapshot.failure->exit;
    if (o_.tolerate_unreachable && (exit == Exit::not_applied || exit == Exit::outcome_unknown))
      return std::nullopt;
    return session_.report(*snapshot.failure);
  }

  // Returns the exit code if the conditions can no longer be met.
  std::optional<int> check_impossible(const Json* object) {
    for (const Condition& condition : fatal_)
      if (condition.is_met(object))
        return session_.fail(Exit::impossible, "impossible", o_.target + " is " + condition.text());
    for (const Condition& condition : lasting_)
      if (!condition.is_met(object))
        return session_.fail(Exit::impossible, "impossible",
                             o_.target + " is no longer " + condition.text());
    const auto possible = [&](const Condition& c) { return c.is_possible(object); };
    const bool some = std::any_of(wanted_.begin(), wanted_.end(), possible);
    const bool every = std::all_of(wanted_.begin(), wanted_.end(), possible);
    if (o_.any ? some : every) return std::nullopt;
    return session_.fail(
        Exit::impossible, "impossible",
        o_.target + " has ended in state " + printable(object ? object->text("state") : ""));
  }

  // Returns the exit code if the object is missing for good: an operation exists from its start,
  // and an object that has disappeared is not expected to return. A lost datacenter, however, may
  // be missing for a while before it is listed as failed, and not all endpoints learn of a
  // new member at once.
  std::optional<int> check_missing(const Json* object) {
    has_existed_ = has_existed_ ||
                   (object && !o_.target.starts_with("dc/") && !o_.target.starts_with("node/"));
    if (object || (!has_existed_ && !o_.target.starts_with("op/"))) return std::nullopt;
    return session_.fail(Exit::not_found, "not-found",
                         o_.target + (has_existed_ ? " no longer exists" : " does not exist"));
  }

  bool is_met(const Json* object) const {
    const auto met = [&](const Condition& c) { return c.is_met(object); };
    return o_.any ? std::any_of(wanted_.begin(), wanted_.end(), met)
                  : std::all_of(wanted_.begin(), wanted_.end(), met);
  }

  // Partitions move in several steps, so without --stable, "settled" needs a cluster that has not
  // changed for a while. A node that runs alone reports no such time.
  bool is_stable(const Json* object, Clock::duration met_for) const {
    constexpr std::uint64_t kSettledMs = 3'000;
    if (o_.stable.count() != 0 || object == nullptr ||
        std::ranges::count(o_.wanted, "settled") == 0)
      return met_for >= o_.stable;
    return object->count("unchangedMs").value_or(kSettledMs) >= kSettledMs;
  }

  int done(double seconds) {
    std::string text;
    for (const Condition& condition : wanted_)
      text += (text.empty() ? "" : ", ") + condition.text();
    if (session_.out().is_plain_table()) {
      session_.info(o_.target + ": " + text + " after " + short_duration(seconds));
    } else {
      session_.out().object(
          schema_of("condition"),
          {{"target", o_.target}, {"condition", text}, {"status", "met"}, {"seconds", seconds}});
    }
    return Exit::ok;
  }

  Session& session_;
  const WaitOptions& o_;
  std::string path_;
  std::vector<Condition> wanted_, fatal_, lasting_;
  std::set<std::string> subjects_;
  bool has_existed_ = false;
  bool is_name_known_ = false;
};

}  // namespace

std::vector<Command> wait_commands() {
  auto o = std::make_shared<WaitOptions>();
  static const std::string for_help =
      "condition, repeatable: a JSON path with =, !=, <, <=, >, >= or ~regex, or a word, by "
      "target: " +
      words_of_targets() + "; the first word is the default";
  return {{
      .noun = "wait",
      .summary = "Wait until conditions are met, for use in scripts and CI",
      .http = "GET of the observed object",
      .examples = {"goaktctl wait endpoint --wait-timeout 30s",
                   "goaktctl wait nodes --for 'members>=3' --for settled --wait-timeout 60s",
                   "goaktctl wait actor/order-7 --for running --fail-if suspended",
                   "goaktctl wait actor/queue --for 'metrics.mailbox=0' --stable 2s",
                   "goaktctl wait op/op-3f2a-01J9ZK4T7"},
      .flags =
          {{"TARGET", &o->target,
            "object to observe: actor/NAME, grain/KIND/NAME, node/NODE, nodes, op/ID, cluster, "
            "dc/ID or endpoint",
            true, "@target"},
           {"--for", &o->wanted, for_help, false,
            "answers|ready|exists|gone|running|paused|suspended|drained|left|settled|leader|"
            "succeeded|active|failed|serving|standby"},
           Flag{"--any", &o->any, "succeed when one of several conditions is met, instead of all"}
               .needing({"--for"}),
           {"--fail-if", &o->fatal, "exit with 9 as soon as this condition is met; repeatable"},
           {"--while", &o->lasting,
            "exit with 9 as soon as this condition is no longer met; repeatable"},
           {"--stable", &o->stable, "time for which the conditions must hold without interruption"},
           {"--tolerate-unreachable", &o->tolerate_unreachable,
            "keep waiting while no endpoint is reachable"}},
      .run = [o](Session& session) -> int {
        WaitLoop loop(session, *o);
        if (const auto exit = loop.parse()) return *exit;
        return loop.run();
      },
      .exits = {Exit::not_found, Exit::wait_timeout, Exit::impossible},
  }};
}

}  // namespace goaktctl
