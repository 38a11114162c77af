#include "commands/actor_description.h"

#include "output/schema.h"
#include "output/text.h"

namespace goaktctl {

namespace {

// A number of units of `unit` seconds as a duration; "-" if it is missing.
std::string duration_at(const Json& actor, std::string_view path, double unit) {
  const auto number = actor.number(path);
  return number ? short_duration(*number * unit) : "-";
}

// "suspended (since 12s, reason: boom)"
std::string state_of_actor(const Json& actor) {
  std::string details;
  if (actor.find("stateSince")) {
    const Field since{"SINCE", "stateSince", FieldType::time};
    details = "since " + printable(cell_of(since, actor, std::chrono::system_clock::now()));
  }
  if (actor.find("stateReason"))
    details += (details.empty() ? "reason: " : ", reason: ") + cell_at(actor, "stateReason");
  return cell_at(actor, "state") + (details.empty() ? "" : " (" + details + ")");
}

std::string passivation_of(const Json& actor) {
  std::string text = cell_at(actor, "passivation.type");
  if (actor.find("passivation.timeoutMs"))
    text += " " + duration_at(actor, "passivation.timeoutMs", 1e-3);
  if (actor.find("passivation.messages")) text += " " + cell_at(actor, "passivation.messages");
  return actor.is_true("passivation.paused") ? text + " (paused)" : text;
}

std::string stash_of(const Json& actor) {
  if (!actor.find("stash.enabled")) return "-";
  return actor.is_true("stash.enabled") ? cell_at(actor, "stash.size") + " held" : "off";
}

// A node measures processing times only if system.metrics is enabled.
std::string last_processing_time(const Json& actor) {
  const auto nanos = actor.number("metrics.lastProcessingNanos");
  return nanos ? " · last took " + fine_duration(*nanos * 1e-9) : "";
}

std::string rate_of(const Json& actor) {
  const auto rate = actor.number("metrics.ratePerSecond");
  if (!rate) return "";
  return " · " + short_number(*rate) + " msg/s over " +
         duration_at(actor, "metrics.rateSeconds", 1);
}

}  // namespace

std::string describe_end(std::span<const Json> histories) {
  std::span<const Json> events;
  for (const Json& history : histories)
    if (const auto own = history.items("items");
        !own.empty() && (events.empty() || own.back().text("time") > events.back().text("time")))
      events = own;
  if (events.empty()) return "";
  const Json& last = events.back();
  const Now now = std::chrono::system_clock::now();
  const auto sentence = [&](const char* verb) {
    return cell_of({"ACTOR", "actor", FieldType::actor}, last, now) + " " + verb + " on " +
           last.text("node") + " at " + last.text("time") + " (" +
           cell_of({"AGE", "time", FieldType::time}, last, now) + " ago)";
  };
  const std::string type = last.text("type");
  if (type == "actor.passivated") return sentence("was passivated");
  // An actor cannot be found while its children stop and its post_stop runs.
  if (type == "actor.suspended")
    return sentence("failed") + " and is stopping: " + last.text("reason");
  if (type != "actor.stopped") return "";
  if (events.size() == 1) return sentence("stopped");
  const Json& before = events[events.size() - 2];
  if (before.text("type") == "actor.suspended")
    return sentence("stopped") + " after a failure: " + before.text("reason");
  return sentence("stopped") + " by itself, on request or through its parent";
}

std::string describe_actor(const Json& actor) {
  const auto cell = [&](std::string_view path) { return cell_at(actor, path); };
  std::string out;
  const auto line = [&](const char* title, const std::string& text) {
    std::string head = std::string(title) + ":";
    head.resize(13, ' ');
    out += head + text + "\n";
  };
  line("Name", cell("name"));
  line("Address", cell("address"));
  line("Kind", cell("actorKind"));
  line("Incarnation", cell("incarnation"));
  line("State", state_of_actor(actor));
  line("Node", cell("node") + "   Role: " + cell("role") + "   Singleton: " + cell("singleton") +
                   "   Relocatable: " + cell("relocatable"));
  line("Parent", cell("parent"));
  line("Passivation", passivation_of(actor) + "   Stash: " + stash_of(actor) +
                          "   Reentrancy: " + cell("reentrancy.mode"));
  line("Messages", "processed " + cell("metrics.processed") + " · failed " +
                       cell("metrics.failures") + last_processing_time(actor) + " · mailbox " +
                       cell("metrics.mailbox") + rate_of(actor));
  line("Restarts", cell("metrics.restarts") + " · reinstated " + cell("metrics.reinstated") +
                       "   Children: " + cell("metrics.children") +
                       "   Uptime: " + duration_at(actor, "metrics.uptimeSeconds", 1));
  return out;
}

}  // namespace goaktctl
