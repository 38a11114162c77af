#include "commands/node_description.h"

#include "output/schema.h"
#include "output/text.h"

#include <chrono>

namespace goaktctl {

namespace {

// Returns true if the state comes from gossip. It then hides what operators have decided before.
bool is_out_of_reach(const Json& node) {
  const std::string state = node.text("state");
  return state == "suspect" || state == "failed" || state == "left";
}

// "cordoned since 2026-01-02T03:00:00.000Z (4m5s ago)"
std::string state_of_node(const Json& node, Now now) {
  const char* const since = is_out_of_reach(node) ? "since" : "cordon.since";
  if (!node.find(since)) return cell_at(node, "state");
  return cell_at(node, "state") + " since " + cell_at(node, since) + " (" +
         printable(cell_of({"SINCE", since, FieldType::time}, node, now)) + " ago)";
}

// "new disk (by ada)"; empty unless an operator or a shutdown has caused the state.
std::string reason_of_node(const Json& node) {
  if (is_out_of_reach(node) || !node.find("cordon")) return "";
  const std::string reason = printable(node.text("cordon.reason"));
  const std::string by = printable(node.text("cordon.by"));
  return (reason.empty() ? "none given" : reason) + (by.empty() ? "" : " (by " + by + ")");
}

std::string version_of_node(const Json& node) {
  std::string text = node.text("impl") == "go" ? "GoAkt (Go)" : cell_at(node, "version", "unknown");
  if (node.find("appVersion")) text += "   Application: " + cell_at(node, "appVersion");
  if (const auto uptime = node.number("uptimeSeconds"))
    text += "   Uptime: " + short_duration(*uptime);
  return text;
}

std::string counts_of_node(const Json& node) {
  if (!node.find("actors")) return "";
  return "actors " + cell_at(node, "actors") + " · grains " + cell_at(node, "grains") +
         " · queued messages " + cell_at(node, "mailbox");
}

// A table of one of the lists, or a line that tells an empty list from an unknown one.
std::string section_of_node(const Json& node, const std::string& key, const std::string& title,
                            std::vector<Field> columns, Printer& out) {
  const std::string head = "\n" + title + ":";
  if (!node.find(key)) return head + " unknown: " + cell_at(node, "unavailable." + key) + "\n";
  if (node.items(key).empty()) return head + " none\n";
  return head + "\n" + out.table({"", "", "", std::move(columns)}, node.items(key));
}

}  // namespace

std::string describe_work(const Json& node) {
  const auto cell = [&](const char* path, FieldType type) {
    return printable(cell_of({"", path, type}, node, {}));
  };
  if (node.find("work"))
    return "load " + cell("work.load", FieldType::number) + " · utilization " +
           cell("work.utilization", FieldType::percent) +
           (node.find("work.workers") ? " · workers " + cell_at(node, "work.workers") : "");
  // Only a node that has responded has a count.
  if (!node.find("actors")) return "unknown";
  return "not measured by this release" +
         (node.find("load") ? " · busy workers now " + cell("load", FieldType::percent) : "");
}

std::string describe_node(const Json& node, Printer& out) {
  const Now now = out.options().now.value_or(std::chrono::system_clock::now());
  const auto cell = [&](std::string_view path) { return cell_at(node, path); };
  std::string text;
  const auto line = [&](const char* title, const std::string& value) {
    if (value.empty()) return;
    std::string head = std::string(title) + ":";
    head.resize(13, ' ');
    text += head + value + "\n";
  };
  line("Name", cell("name"));
  line("Id", cell("id"));
  line("Datacenter", cell_at(node, "dc", ""));
  line("Node zone", cell_at(node, "nodeZone", ""));
  line("State", state_of_node(node, now));
  line("Reason", reason_of_node(node));
  line("Problem", cell_at(node, "problem", ""));
  line("Ready", cell_at(node, "ready", "unknown") + "   Leader: " + cell("leader") + "   Roles: " +
                    printable(cell_of({"ROLES", "roles", FieldType::list}, node, now)) +
                    "   Weight: " + cell("weight"));
  line("Version", version_of_node(node));
  const bool has_left = node.text("state") == "left";
  if (!has_left) line("Work", describe_work(node));
  line("Counts", counts_of_node(node));
  if (node.find("work.busiest"))
    text += section_of_node(node, "work.busiest", "Busiest",
                            {{"NAME", "name", FieldType::text, 1000},
                             {"KIND", "kind"},
                             {"WORKERS", "workers", FieldType::number, 200}},
                            out);
  if (!has_left)
    text += section_of_node(node, "kinds", "Running",
                            {{"KIND", "name", FieldType::text, 1000},
                             {"TYPE", "type"},
                             {"COUNT", "count", FieldType::number}},
                            out);
  if (node.find("kinds") || node.find("singletons"))
    text += section_of_node(node, "singletons", "Singletons",
                            {{"NAME", "name", FieldType::text, 1000}, {"KIND", "actorKind"}}, out);
  text += section_of_node(
      node, "events",
      node.find("version") ? "Recent events" : "Recent events, as seen by the endpoint's node",
      {{"AGE", "time", FieldType::time, 1000},
       {"TYPE", "type"},
       {"SUBJECT", "actor", FieldType::actor, 85},
       {"REASON", "reason", FieldType::text, 60}},
      out);
  return text;
}

}  // namespace goaktctl
