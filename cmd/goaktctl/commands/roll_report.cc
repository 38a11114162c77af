#include "commands/roll_report.h"

#include "exit_codes.h"
#include "goakt/base/formats/counted.h"
#include "goakt/base/text.h"
#include "interrupt.h"
#include "output/schema.h"
#include "output/text.h"

#include <algorithm>

namespace goaktctl {

const Json* find_named(std::span<const Json> items, const std::string& name) {
  const auto found =
      std::ranges::find_if(items, [&](const Json& item) { return item.text("name") == name; });
  return found == items.end() ? nullptr : &*found;
}

void announce_roll_step(Session& session, const Json& roll, const std::string& step,
                        const std::string& if_interrupted) {
  const std::string name = roll.text("node");
  const std::span<const Json> nodes = roll.items("result.nodes");
  const Json* const node = find_named(nodes, name);
  const auto number = node == nullptr ? 0 : node - nodes.data() + 1;
  set_exit_message("\nthe roll has stopped at " + name + if_interrupted +
                   "; to resume, run the roll again\n");
  session.info(printable("[" + std::to_string(number) + "/" + std::to_string(nodes.size()) + "] " +
                         name + ": " + step));
}

int print_roll_plan(Session& session, const std::vector<Json>& steps,
                    const std::vector<std::string>& losses) {
  static const Schema schema{"RollStep",
                             "node",
                             "name",
                             {{"NODE", "name", FieldType::text, 1000},
                              {"COMMAND", "command", FieldType::text, 90},
                              {"DRAIN", "drain", FieldType::text, 80}}};
  if (session.out().is_plain_table()) {
    session.out().list(schema, steps);
    for (const std::string& line : losses) session.out().raw(line + "\n");
  }
  session.show_plan({{"kind", "Plan"},
                     {"dryRun", true},
                     {"action", "cluster.roll"},
                     {"target", "cluster"},
                     {"summary", "would restart " + goakt::counted(steps.size(), "node")},
                     {"detail", {{"nodes", steps}}}});
  return Exit::ok;
}

void print_rolled_members(Session& session, const Json& roll, const std::vector<Json>& members,
                          bool are_current) {
  static const Schema schema{"RolledNode",
                             "node",
                             "name",
                             {{"NODE", "name", FieldType::text, 1000},
                              {"ROLL", "roll", FieldType::text, 95},
                              {"STATE", "state", FieldType::state, 90},
                              {"VERSION", "version", FieldType::text, 70},
                              {"APP", "appVersion", FieldType::text, 80}}};
  const std::span<const Json> rolled = roll.items("result.nodes");
  std::vector<Json> rows = members;
  for (const Json& node : rolled)
    if (find_named(members, node.text("name")) == nullptr)
      rows.push_back({{"name", node.text("name")}, {"state", "absent"}});
  std::ranges::sort(rows, {}, [](const Json& row) { return row.text("name"); });
  for (Json& row : rows) {
    const Json* const node = find_named(rolled, row.text("name"));
    row.set("roll", node != nullptr ? node->text("roll") : "skipped");
    if (!are_current) row.set("state", "unknown");
  }
  session.out().list(schema, rows);
  static_cast<void>(session.out().flush());
}

int report_roll_end(Session& session, const Json& roll) {
  if (roll.text("state") == "undone")
    return session.fail(Exit::rolled_back, "rolled-back",
                        printable("the roll was rolled back: " + roll.text("rejection")));
  std::vector<std::string> untested;
  for (const Json& kind : roll.items("result.untested")) untested.push_back(kind.text());
  if (roll.items("result.tested").empty())
    session.info("nothing was tested, because no messages reached the new version");
  else if (!untested.empty())
    session.info(printable("not tested, for lack of messages: " + joined_words(untested)));
  if (roll.text("state") == "paused")
    session.info("the roll pauses after " + cell_at(roll, "node") + "; to continue, run it again");
  return Exit::ok;
}

int report_roll_stop(Session& session, const Json& roll, const std::vector<Json>& members,
                     const goakt::admin::CallFailure& failure) {
  const std::string name = roll.text("node");
  std::string hint = !failure.hint.empty()                  ? failure.hint
                     : find_named(members, name) == nullptr ? "start " + name
                                                            : "remove the cause";
  if (failure.code != "rejected") hint += "; then run the roll again, or abandon it with --cancel";
  if (roll.is_true("commandMayRun"))
    hint += "; if the command has ended, also on the node's machine, add --take-over";
  return session.fail(failure.exit, failure.code,
                      printable("the roll has stopped at " + name + ": " + failure.detail),
                      printable(hint));
}

}  // namespace goaktctl
