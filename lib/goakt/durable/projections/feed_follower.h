#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/feed.h"
#include "goakt/durable/storage/projection_position.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/durable/storage/storage_client.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

namespace goakt::internal {

// Identifies the event that a handler of a projection is currently handling.
struct FollowedEvent {
  std::string id;  // Unlike its position in the feed, this survives a restore.
};

// Reads the feed page by page for one activation of a projection, passes the events to the
// projection's handlers, and tracks the projection's position in the feed
// (docs/internals/storage.md#events-and-projections). It has three states:
//
//   reading --a page arrives--> handling --the page ends--> reading
//      |                           |
//      +--the cursor is refused----+--an event fails--> stopped --the retry is due--> reading
//
// An event without a handler is passed over, unless a newer version of the projection handles it.
// If a member runs that version, the projection moves there. If none does, and only that version
// can have recorded the event, the projection stops. The catalog of the store tells this case
// apart.
//
// The position is stored in a database row. One save can commit the changes of many events, but
// should write that row only once. The row is therefore replaced in two steps. When the position
// first advances, this object only adds the removal of the old row to the pending changes. Just
// before the save is sent, renew() sees that removal, and appends a new row with the latest
// position to the same save.
//
// Only the thread that is running the projection may use this object.
class FeedFollower : public std::enable_shared_from_this<FeedFollower> {
 public:
  // Enough to spread the cost of a read, and few enough not to delay other readers.
  static constexpr std::size_t kPageSize = 512;
  // At the end of the feed. Events get their positions in the polls of the nodes.
  static constexpr Duration kReadInterval = storage::Client::kPollInterval / 2;

  // The dependencies that a projection provides to the FeedFollower that reads events for it, such
  // as the database client and the event types to follow.
  struct Host {
    Cell& cell;
    storage::Client& client;
    std::span<const FollowedType> types;
    std::function<Result<Message>(const storage::Value&)> upgrade;  // Durable::upgrade_message
  };

  // Continues at the position that the row has. Error: state_unreadable.
  static Result<std::shared_ptr<FeedFollower>> start(Host host, const storage::Loaded& row);

  FeedFollower(Host host, storage::ProjectionPosition position);

  bool has_work() const { return page_.has_value(); }

  // Returns true from the start until it stops, or first reaches the end of the feed.
  bool is_catching_up() const { return !is_stopped_ && !has_reached_end_; }

  // Returns the next event that has a handler, which settle() must follow. If there is none for
  // now, the result is empty, and `changes` are those of a step without a handler.
  Message next_event(storage::Transaction& changes);

  FollowedEvent current_event() const { return {storage::event_id(current())}; }

  // The handler has accepted the event, or `refusal` says why not.
  void settle(const Error* refusal, storage::Transaction& changes);
  // The reminder with the position is due. Returns the changes of a step without a handler.
  storage::Transaction retry(const storage::DueMessage& reminder);
  // Adds the position to a save that removes it, as Durable::erase does too.
  void renew(storage::Save& save);

 private:
  // What becomes of an event without a handler while no newer member can take it.
  enum class Unhandled : std::uint8_t { pass_over, await_newer_version };
  using UnhandledTypes = std::map<std::string, Unhandled>;

  const storage::EventRow& current() const { return (*page_)->events[index_]; }

  // Returns a function for any thread that runs `step` in a turn, unless this object has ended.
  template <class... Args>
  auto in_turn(void (FeedFollower::*step)(Args...));

  void read();
  void read_later();
  void on_read(Result<storage::EventPage> page);
  std::set<std::string> unfamiliar_types(const storage::EventPage& page);
  void look_up(std::set<std::string> types);
  void on_looked_up(Result<UnhandledTypes> types);
  Status check_can_pass_over(const std::string& type) const;
  void end_page(storage::Transaction& changes);
  void pass_event();
  void stop_at_event(const Error& error, storage::Transaction& changes);
  void stop_at_unreadable_event(const Error& error, storage::Transaction& changes);
  void stop(std::string event_type, const Error& error, storage::Transaction& changes);
  void store_position(storage::Transaction& changes);
  const FollowedType* find_type(std::string_view name) const;
  Result<Message> parse(const storage::Value& stored) const;
  Result<Message> upgrade_if_needed(const storage::Value& stored, Result<Message> value) const;
  bool needs_newer_member(const storage::Value& stored, const Result<Message>& value) const;

  const Host host_;
  storage::ProjectionPosition position_;
  bool is_stopped_;
  bool has_reached_end_ = false;
  bool is_removed_ = false;   // A step has removed the stored position, and no save covers it yet.
  UnhandledTypes unhandled_;  // has all types of the page that have no handler
  // The page that is being handled, or the refusal of the cursor.
  std::optional<Result<storage::EventPage>> page_;
  std::size_t index_ = 0;  // of its first event that has not been passed
};

}  // namespace goakt::internal
