#include "goakt/cluster/placement/loss_report.h"

#include <array>
#include <iterator>
#include <utility>

namespace goakt::cluster {

namespace {

struct LossWords {
  const char* name;
  // The summary begins with `before`, the count, and one of the other two.
  const char* before;
  const char* singular;
  const char* plural;
};

const LossWords& words_of(LossReport::Kind kind) {
  static constexpr std::array<LossWords, 9> kWords = {{
      {"state", "the state of ", "actor", "actors"},
      {"child", "", "child", "children"},
      {"messages", "waiting messages of ", "actor", "actors"},
      {"timer", "", "timer", "timers"},
      {"grains", "the state of ", "grain that is not durable", "grains that are not durable"},
      {"stopped", "", "actor that stops with the node", "actors that stop with the node"},
      {"unknown", "the state and the children of ", "actor", "actors"},
      {"respawn", "", "child, unless its parent spawns it again",
       "children, unless their parents spawn them again"},
      {"deadLetters", "", "dead letter, unless it is replayed before the node stops",
       "dead letters, unless they are replayed before the node stops"},
  }};
  return kWords[static_cast<std::size_t>(kind)];
}

}  // namespace

void LossReport::add(const Item& item) {
  if (item.count == 0) return;
  Group& group = groups_[item.kind];
  group.count += item.count;
  if (item.name.empty()) return;
  // The items are the first by name, so that the report does not depend on the order of the moves.
  const auto next = group.items.lower_bound(item.name);
  // The grains of one kind may be added in several steps.
  if (item.kind == Kind::grains && next != group.items.end() && next->first == item.name)
    next->second.count += item.count;
  else
    group.items.emplace_hint(next, item.name, item);
  if (group.items.size() > kMaxItems) group.items.erase(std::prev(group.items.end()));
}

void LossReport::add(const Loss& loss) {
  constexpr std::array kKinds = {Kind::state, Kind::child, Kind::messages, Kind::timer,
                                 Kind::unknown};
  // A loss that stands for several actors has only the name of their top-level actor.
  add(Item{kKinds[static_cast<std::size_t>(loss.kind)], loss.count == 1 ? loss.what : "",
           loss.reason, loss.count});
}

std::string LossReport::summary_of(Kind kind, const Group& group) {
  constexpr std::size_t kMaxNamed = 3;
  const LossWords& words = words_of(kind);
  std::string text = words.before + std::to_string(group.count) + " " +
                     (group.count == 1 ? words.singular : words.plural);
  if (group.items.empty()) return text;
  const Item& first = group.items.begin()->second;
  std::uint64_t others = group.count;
  std::size_t named = 0;
  for (const auto& [name, item] : group.items) {
    if (named == kMaxNamed) break;
    text += named++ == 0 ? ": " : ", ";
    if (kind == Kind::grains) text += std::to_string(item.count) + " of ";
    text += name;
    others -= item.count;
  }
  if (others != 0) text += " and " + std::to_string(others) + " more";
  if (first.reason.empty()) return text;
  return text + " (" + (group.count == 1 ? "" : first.name + ": ") + first.reason + ")";
}

std::string LossReport::describe() const {
  std::string text;
  for (const auto& [kind, group] : groups_)
    text.append(text.empty() ? "" : "; ").append(summary_of(kind, group));
  return text;
}

Status LossReport::check_lossless() const {
  if (groups_.empty() || groups_.begin()->first >= Kind::respawn) return {};
  const bool is_certain = groups_.begin()->first < Kind::unknown;
  return fail(ErrorCode::invalid_argument,
              (is_certain ? "it would lose " : "it may lose ") + describe());
}

Json LossReport::to_json(std::size_t max_items) const {
  Json all = Json::array();
  for (const auto& [kind, group] : groups_) {
    Json items = Json::array();
    for (const auto& [name, item] : group.items) {
      if (items.items().size() == max_items) break;
      Json one;
      one.set("name", name).set("count", item.count);
      if (!item.reason.empty()) one.set("reason", item.reason);
      items.push_back(std::move(one));
    }
    Json json;
    json.set("what", words_of(kind).name).set("certain", kind < Kind::unknown);
    json.set("count", group.count).set("summary", summary_of(kind, group));
    all.push_back(std::move(json.set("items", std::move(items))));
  }
  return all;
}

}  // namespace goakt::cluster
