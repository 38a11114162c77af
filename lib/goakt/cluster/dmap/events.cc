#include "goakt/cluster/dmap/events.h"

#include "goakt/base/formats/json_string.h"

#include <algorithm>

namespace goakt::dmap {

namespace {

class EventWriter {
 public:
  EventWriter(const EventSource& source, std::string_view kind) : generation_(source.generation) {
    number("timestamp", std::to_string(source.timestamp));
    text("source", source.name);
    text("kind", kind);
  }

  EventWriter& text(std::string_view key, std::string_view value) {
    name(key);
    append_json_string(json_, value, JsonEscapes::html);
    return *this;
  }

  EventWriter& number(std::string_view key, std::string_view value) {
    name(key);
    json_ += value;
    return *this;
  }

  // This and members() add nothing to the form before GoAkt 4.6.
  EventWriter& generation() {
    return generation_ ? number("generation", std::to_string(*generation_)) : *this;
  }

  EventWriter& members(std::vector<MemberRecord> all) {
    if (!generation_) return *this;
    std::ranges::sort(all, {}, &MemberRecord::name);
    name("members");
    json_ += '[';
    for (const MemberRecord& member : all) {
      if (json_.back() != '[') json_ += ',';
      append_json_string(json_, member.name, JsonEscapes::html);
    }
    json_ += ']';
    return *this;
  }

  std::string json() const { return json_ + "}"; }

 private:
  void name(std::string_view key) {
    json_ += json_.empty() ? '{' : ',';
    append_json_string(json_, key, JsonEscapes::html);
    json_ += ':';
  }

  const std::optional<std::uint64_t> generation_;
  std::string json_;
};

std::string_view change_name(TableReason reason) {
  if (reason == TableReason::node_join) return "join";
  return reason == TableReason::node_left ? "left" : "update";
}

}  // namespace

std::string_view to_string(TableReason reason) noexcept {
  switch (reason) {
    case TableReason::bootstrap:
      return "bootstrap";
    case TableReason::node_join:
      return "node-join";
    case TableReason::node_left:
      return "node-left";
    case TableReason::node_update:
      return "node-update";
    case TableReason::periodic:
      break;
  }
  return "periodic";
}

std::string node_join_event(const EventSource& source, const MemberRecord& member) {
  return EventWriter(source, "node-join-event")
      .text("node_join", member.name)
      .text("node_meta", member.meta)
      .generation()
      .json();
}

std::string node_left_event(const EventSource& source, const MemberRecord& member) {
  return EventWriter(source, "node-left-event")
      .text("node_left", member.name)
      .text("node_meta", member.meta)
      .generation()
      .json();
}

std::string membership_change_event(const EventSource& source, TableReason reason,
                                    const MemberRecord& member,
                                    const std::vector<MemberRecord>& members) {
  return EventWriter(source, "membership-change-event")
      .text("change", change_name(reason))
      .text("node", member.name)
      .text("node_meta", member.meta)
      .members(members)
      .generation()
      .json();
}

std::string rebalance_start_event(const EventSource& source, std::uint64_t epoch,
                                  TableReason reason, std::string_view node) {
  return EventWriter(source, "rebalance-start-event")
      .number("epoch", std::to_string(epoch))
      .generation()
      .text("reason", to_string(reason))
      .text("node", node)
      .json();
}

std::string rebalance_complete_event(const EventSource& source, std::uint64_t epoch,
                                     const std::vector<MemberRecord>& members) {
  return EventWriter(source, "rebalance-complete-event")
      .number("epoch", std::to_string(epoch))
      .generation()
      .members(members)
      .json();
}

}  // namespace goakt::dmap
