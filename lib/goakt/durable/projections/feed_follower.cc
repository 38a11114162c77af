#include "goakt/durable/projections/feed_follower.h"

#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/grains/newer_member.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/grain_id.h"
#include "goakt/durable/catalog/recorded_types.h"
#include "goakt/durable/catalog/type_catalog.h"
#include "goakt/durable/storage/stable_id.h"

#include <algorithm>
#include <utility>

namespace goakt::internal {

using storage::ProjectionPosition;

// -- Start

Result<std::shared_ptr<FeedFollower>> FeedFollower::start(Host host, const storage::Loaded& row) {
  ProjectionPosition position;
  const auto stored = std::ranges::find(row.own_rows, storage::RowKey{storage::RowKind::position},
                                        &storage::OwnRow::key);
  if (stored != row.own_rows.end()) {
    GOAKT_TRY(position, ProjectionPosition::decode(stored->body));
  }
  auto follower = std::make_shared<FeedFollower>(std::move(host), std::move(position));
  if (!follower->is_stopped_) follower->read();
  return follower;
}

FeedFollower::FeedFollower(Host host, ProjectionPosition position)
    : host_(std::move(host)),
      position_(std::move(position)),
      is_stopped_(position_.failure.has_value()) {}

// -- Reading

template <class... Args>
auto FeedFollower::in_turn(void (FeedFollower::*step)(Args...)) {
  return [pid = pid_of(host_.cell), weak = weak_from_this(), step](Args... args) {
    post(pid, [weak, step, ... kept = std::move(args)](Cell&) mutable {
      if (const auto self = weak.lock()) ((*self).*step)(std::move(kept)...);
    });
  };
}

void FeedFollower::read() {
  host_.client.read_events({.after = position_.after, .limit = kPageSize},
                           in_turn(&FeedFollower::on_read));
}

void FeedFollower::read_later() {
  has_reached_end_ = true;
  host_.cell.system->timers.after(kReadInterval, in_turn(&FeedFollower::read));
}

void FeedFollower::on_read(Result<storage::EventPage> page) {
  // The client reports the failures of the database.
  const bool has_changed = page ? page->next != position_.after || position_.failure.has_value()
                                : page.error().is(ErrorCode::cursor_expired);
  if (!has_changed) return read_later();
  if (page)
    if (std::set<std::string> types = unfamiliar_types(*page); !types.empty())
      return look_up(std::move(types));
  page_ = std::move(page);
  index_ = 0;
}

// -- Types without a handler

// Returns the types of the page that this build neither handles nor records, and has not looked up.
// It must pass over those that it records, or a rollback would stop at each of its own events.
std::set<std::string> FeedFollower::unfamiliar_types(const storage::EventPage& page) {
  std::set<std::string> types;
  for (const storage::EventRow& row : page.events)
    if (find_type(row.event.type) == nullptr && !unhandled_.contains(row.event.type))
      types.insert(row.event.type);
  if (types.empty()) return types;
  for (const MessageType* const recorded : recorded_types())
    if (types.erase(recorded->name) != 0) unhandled_.emplace(recorded->name, Unhandled::pass_over);
  return types;
}

// A node adds its handlers to the catalog before it stores anything, so a catalog that is read
// after an event has the handlers of the build that has recorded the event.
void FeedFollower::look_up(std::set<std::string> types) {
  const auto found = std::make_shared<UnhandledTypes>();
  const std::string kind(grain_kind_of(host_.cell).durable->name);
  auto request = [found, kind, types = std::move(types)](storage::Connection& database) -> Status {
    GOAKT_TRY(const std::string stored, database.read_catalog());
    GOAKT_TRY(storage::TypeCatalog catalog, storage::TypeCatalog::parse(stored));
    for (const std::string& type : types)
      (*found)[type] = catalog.handlers[kind].contains(name_of_event_type(type))
                           ? Unhandled::await_newer_version
                           : Unhandled::pass_over;
    return {};
  };
  auto done = [found, next = in_turn(&FeedFollower::on_looked_up)](Status status) {
    if (status)
      next(std::move(*found));
    else
      next(unexpected(std::move(status).error()));
  };
  host_.client.run_for_node(std::move(request), std::move(done));
}

void FeedFollower::on_looked_up(Result<UnhandledTypes> types) {
  if (!types) return read_later();
  unhandled_.merge(*types);
  read();
}

Status FeedFollower::check_can_pass_over(const std::string& type) const {
  if (unhandled_.at(type) == Unhandled::pass_over) return {};
  const std::string declaration = storage::removal_declaration(
      grain_kind_of(host_.cell).durable->name, name_of_event_type(type));
  return fail(ErrorCode::unhandled,
              "only a newer version of the application handles " + type +
                  "; deploy that version, skip the event, or declare plugin.accept_change(\"" +
                  declaration + "\")");
}

// -- Events

Message FeedFollower::next_event(storage::Transaction& changes) {
  if (!*page_) {
    stop({}, page_->error(), changes);
    return {};
  }
  for (; index_ < (*page_)->events.size(); pass_event()) {
    const storage::EventRow& row = current();
    Result<Message> value = parse(row.event);
    if (needs_newer_member(row.event, value)) {
      const std::string type = name_of_event_type(row.event.type);
      if (const Status ready = check_newer_member_is_ready(host_.cell, type); !ready)
        stop_at_event(ready.error(), changes);
      else
        leave_for_newer_member(host_.cell, type);
      return {};
    }
    value = upgrade_if_needed(row.event, std::move(value));
    if (!value) {
      stop_at_unreadable_event(value.error(), changes);
      return {};
    }
    const Status known = *value ? check_stored_fields(*value) : check_can_pass_over(row.event.type);
    if (!known) {
      stop_at_unreadable_event(known.error(), changes);
      return {};
    }
    if (const FollowedType* const followed = *value ? find_type(value->type().name) : nullptr)
      return followed->make_event({storage::event_id(row), GrainId(row.id), row.number, row.at},
                                  std::move(*value));
  }
  end_page(changes);
  return {};
}

void FeedFollower::settle(const Error* refusal, storage::Transaction& changes) {
  if (refusal != nullptr) return stop_at_event(*refusal, changes);
  pass_event();
  store_position(changes);
}

void FeedFollower::pass_event() {
  position_.advance({current().position, current().tag});
  ++index_;
}

void FeedFollower::end_page(storage::Transaction& changes) {
  const bool has_more = (*page_)->has_more;
  position_ = {(*page_)->next};
  page_.reset();
  store_position(changes);
  if (has_more)
    read();
  else
    read_later();
}

const FollowedType* FeedFollower::find_type(std::string_view name) const {
  for (const FollowedType& followed : host_.types)
    if (followed.type->name == name) return &followed;
  return nullptr;
}

// Returns an empty message if the type has no handler.
Result<Message> FeedFollower::parse(const storage::Value& stored) const {
  if (find_type(stored.type) == nullptr) return Message();
  return Message::parse(stored.type, stored.bytes);
}

Result<Message> FeedFollower::upgrade_if_needed(const storage::Value& stored,
                                                Result<Message> value) const {
  if (value && *value) return value;
  Result<Message> upgraded = host_.upgrade(stored);
  if (!upgraded && upgraded.error().code() == ErrorCode::unhandled) return value;
  return upgraded;
}

// Returns true if this node would ignore the event or some of its fields, and a newer one would
// not.
bool FeedFollower::needs_newer_member(const storage::Value& stored,
                                      const Result<Message>& value) const {
  if (!has_newer_member(host_.cell, {})) return false;
  return has_newer_member(host_.cell, name_of_event_type(stored.type)) &&
         (!value || !*value || has_unknown_fields(*value));
}

// -- Failures

void FeedFollower::stop_at_event(const Error& error, storage::Transaction& changes) {
  const storage::EventRow& row = current();
  // Deleted events may precede it. The cursor also lets it notice if this first event expires.
  if (!position_.after || position_.next() != row.position) position_.advance({row.position - 1});
  stop(row.event.type, error, changes);
}

void FeedFollower::stop_at_unreadable_event(const Error& error, storage::Transaction& changes) {
  count_failure(host_.cell, &OutcomeCounts::failed_restores, error);
  stop_at_event(error, changes);
}

void FeedFollower::stop(std::string event_type, const Error& error, storage::Transaction& changes) {
  position_.stop(std::move(event_type), error);
  host_.cell.system->options.logger.log(LogLevel::error, "a projection has stopped, and will retry",
                                        error,
                                        {{"actor", grain_id_of(host_.cell).text()},
                                         {"cursor", storage::EventCursor{position_.next()}.text()},
                                         {"eventType", position_.failure->event_type},
                                         {"attempts", position_.failure->attempts}});
  store_position(changes);
  is_stopped_ = true;
  page_.reset();
  unhandled_.clear();  // The retry must see a catalog that has changed.
}

storage::Transaction FeedFollower::retry(const storage::DueMessage& reminder) {
  storage::Transaction changes{.effects = {{storage::Effect::Op::done, {}, reminder.number}}};
  store_position(changes);
  if (std::exchange(is_stopped_, false)) read();
  return changes;
}

// -- The stored position

void FeedFollower::store_position(storage::Transaction& changes) {
  if (!std::exchange(is_removed_, true)) changes.effects.push_back(ProjectionPosition::removal());
}

void FeedFollower::renew(storage::Save& save) {
  const storage::RowKey stored{storage::RowKind::position};
  const auto removes_it = [&](const storage::Effect& effect) { return forgets(effect, stored); };
  if (std::ranges::any_of(save.effects, removes_it)) save.effects.push_back(position_.reminder());
  is_removed_ = false;
}

}  // namespace goakt::internal
