#include "goakt/node/telemetry/event_log.h"

#include "goakt/actor/lookup.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/limits.h"
#include "goakt/durable/activities/activity_metrics.h"

#include <charconv>
#include <utility>

namespace goakt::telemetry {

namespace {

struct ToRecord {
  EventRecord operator()(const ActorStarted& e) const {
    return make("actor.started", e, e.started_at);
  }

  EventRecord operator()(const ActorStopped& e) const {
    return make("actor.stopped", e, e.stopped_at);
  }

  EventRecord operator()(const ActorPassivated& e) const {
    return make("actor.passivated", e, e.passivated_at);
  }

  EventRecord operator()(const ActorRestarted& e) const {
    return make("actor.restarted", e, e.restarted_at);
  }

  EventRecord operator()(const ActorReinstated& e) const {
    return make("actor.reinstated", e, e.reinstated_at);
  }

  EventRecord operator()(const ActorChildCreated& e) const {
    return {0, e.created_at, "actor.child-created", e.actor_path, "by " + e.parent};
  }

  EventRecord operator()(const ActorSuspended& e) const {
    return make("actor.suspended", e, e.suspended_at, e.reason);
  }

  EventRecord operator()(const ActorWarning& e) const {
    return make("actor.warning", e, e.at, e.reason);
  }

  EventRecord operator()(const FlowFailed& e) const {
    return make("flow.failed", e, e.at, e.reason);
  }

  EventRecord operator()(const NodeJoined& e) const {
    return {0, e.timestamp, "node.joined", e.name, {}};
  }

  EventRecord operator()(const NodeLeft& e) const {
    return {0, e.timestamp, "node.left", e.name, {}};
  }

  EventRecord operator()(const NodeFailed& e) const {
    return {0, e.timestamp, "node.failed", e.name, {}};
  }

  EventRecord operator()(const LeaderChanged& e) const {
    return {0, e.timestamp, "node.leader-changed", e.name, {}};
  }

  EventRecord operator()(const RelocationStarted& e) const {
    return {0, e.timestamp, "relocation.started", e.name, {}};
  }

  EventRecord operator()(const RelocationFailed& e) const {
    return {0, e.timestamp, "relocation.failed", e.name, {}, e.error};
  }

  EventRecord operator()(const DeadLetter& e) const {
    return {0, e.send_time, "deadletter", e.receiver, {}, e.reason};
  }

 private:
  template <class E>
  static EventRecord make(const char* type, const E& event, WallTime time,
                          std::string_view error = {}) {
    return {0, time, type, event.actor_path, {}, errors::in_one_line(error)};
  }
};

// Grains, their children and the attempts of activities come and go so often that they would
// displace the starts and stops of all other actors.
bool comes_and_goes(std::string_view name) {
  return name.starts_with(GrainId::kPathPrefix) || name.starts_with(internal::kAttemptActorPrefix);
}

// Returns the exact name of the actor for an address, a name or grain/KIND/NAME.
std::string exact_name_of_subject(std::string_view subject) {
  const auto grain = GrainId::from_text(subject);
  return grain && grain->validate() ? grain->path() : std::string(exact_name(subject));
}

bool is_worth_recording(const Event& event) {
  const auto is_short_lived = [](const auto* routine) {
    return routine != nullptr && comes_and_goes(exact_name(routine->actor_path));
  };
  return !is_short_lived(std::get_if<ActorStarted>(&event)) &&
         !is_short_lived(std::get_if<ActorStopped>(&event)) &&
         !is_short_lived(std::get_if<ActorPassivated>(&event)) &&
         !is_short_lived(std::get_if<ActorChildCreated>(&event));
}

}  // namespace

void EventLog::Records::append(EventRecord record) {
  const std::string type = record.type;
  MutexLock lock(mutex);
  record.id = ring.last_id() + 1;
  if (ring.add(type, std::move(record))) count_limit(Limit::event_log);
}

// A start counts too, because an actor cannot be found while it stops.
void EventLog::Records::note_subject(const Event& event) {
  const auto of_actor = [this](const auto* one) {
    if (one != nullptr) note_actor(one->actor_path);
  };
  of_actor(std::get_if<ActorStarted>(&event));
  of_actor(std::get_if<ActorStopped>(&event));
  of_actor(std::get_if<ActorPassivated>(&event));
  const auto of_member = [this](const auto* one) {
    if (one == nullptr) return;
    places.add("node/" + one->name);
    places.add("node/" + one->address);
  };
  of_member(std::get_if<NodeLeft>(&event));
  of_member(std::get_if<NodeFailed>(&event));
}

void EventLog::Records::note_actor(std::string_view address) {
  const std::string_view name = exact_name(address);
  (comes_and_goes(name) ? short_lived : actors).add(name);
}

bool EventLog::is_recent(std::string_view object) const {
  constexpr std::string_view kActor = "actor/";
  if (object.starts_with("node/") || object.starts_with("dc/"))
    return records_->places.contains(object);
  const std::string name = object.starts_with(kActor) ? std::string(object.substr(kActor.size()))
                                                      : exact_name_of_subject(object);
  return (comes_and_goes(name) ? records_->short_lived : records_->actors).contains(name);
}

SubscribeOptions EventLog::subscription() const {
  // The log takes the place of the subscriber's queue, and of its lock, because a full queue drops
  // its oldest event whatever its type.
  return {.filter = [records = records_](const Event& event) {
    records->note_subject(event);
    if (is_worth_recording(event)) records->append(std::visit(ToRecord{}, event));
    return false;
  }};
}

void EventLog::add(std::string_view type, std::string actor, std::string reason) {
  add({0, SystemClock::instance().wall(), std::string(type), std::move(actor), std::move(reason)});
}

void EventLog::add(EventRecord record) {
  // These also concern actors that have run on other nodes, such as one that is quarantined.
  if (record.type.starts_with("actor.") || record.type.starts_with("grain."))
    records_->note_actor(exact_name_of_subject(record.actor));
  if (record.type == "dc.changed") {
    records_->places.add("dc/" + record.actor);
    if (const auto data = Json::parse(record.data))
      records_->places.add("dc/" + data->text("name"));
  }
  records_->append(std::move(record));
}

std::vector<EventRecord> EventLog::kept() {
  constexpr std::size_t kPageSize = 256;
  std::vector<EventRecord> events;
  for (std::uint64_t id = 0, end = last_id(); id < end;) {
    RingPage<EventRecord> page = after(id, kPageSize);
    for (auto& entry : page.entries) events.push_back(std::move(entry.value));
    id = page.last;
  }
  return events;
}

RingPage<EventRecord> EventLog::after(std::uint64_t id, std::size_t most) {
  MutexLock lock(records_->mutex);
  return records_->ring.after(id, most);
}

std::uint64_t EventLog::last_id() {
  MutexLock lock(records_->mutex);
  return records_->ring.last_id();
}

std::string EventLog::id_text(std::uint64_t id) const {
  std::string number = std::to_string(id);
  if (number.size() < 9) number.insert(0, 9 - number.size(), '0');
  return origin_ + "-" + number;
}

std::optional<std::uint64_t> EventLog::parse_id(std::string_view text) const {
  const auto dash = text.rfind('-');
  if (dash == std::string_view::npos || text.substr(0, dash) != origin_) return std::nullopt;
  std::uint64_t id = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data() + dash + 1, end, id);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return id;
}

}  // namespace goakt::telemetry
