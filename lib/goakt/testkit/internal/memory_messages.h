#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/wake_ups/wake_up_rules.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace goakt::storage {

// The table of durable messages in the in-memory storage engine that tests use. It also keeps the
// times at which grains must be woken to handle their messages. Not thread-safe.
class MemoryMessages {
 public:
  using Rows = std::map<std::pair<std::string, std::int64_t>, MessageRow>;  // by id and number

  // -- The effects of a save, which must end with update_wake_ups() for the same time

  void send(const Effect& effect, WallTime now);
  void remind(const std::string& id, const Effect& effect, bool replaces, WallTime now);
  void forget(const std::string& id, const Effect& effect);
  void remove(const std::string& id, std::int64_t number);
  void postpone_failed(const std::string& id, const Effect& effect, WallTime now);

  void update_wake_ups(WallTime now);

  // -- Other requests

  bool retry(const MessageRow& listed, WallTime now);
  std::vector<DueActor> poll(const Poll& poll, WallTime now);
  Outlook outlook_of(const std::string& id, WallTime now) const;
  std::vector<DueMessage> fetch(const Verify& verify, WallTime now) const;
  std::vector<OwnRow> own_rows_of(const std::string& id) const;
  std::vector<WaitingMessage> waiting_for(const std::string& id) const;
  std::vector<MessageRow> list(const MessageQuery& query) const;
  // Returns the members that concern messages.
  Backlog backlog(WallTime now) const;

  const Rows& rows() const { return rows_; }

 private:
  class Polling;

  // See Verify.
  enum class Queue : std::uint8_t { reminders, sent, retries, dead_letters };

  // The key by which the in-memory test database sorts durable messages: by receiver, then by
  // category (Queue, such as reminders or retries), then by due time and message number.
  struct Place {
    std::string id;
    Queue queue;
    WallTime due = WallTime::min();
    std::int64_t number = 0;

    bool operator<(const Place& other) const {
      return std::tie(id, queue, due, number) <
             std::tie(other.id, other.queue, other.due, other.number);
    }
  };

  using ByTime = std::set<std::tuple<std::string, WallTime, std::string>>;  // kind, time and id

  static Place place_of(const MessageRow& row);
  void add(MessageRow row);
  std::optional<MessageRow> extract(const std::string& id, std::int64_t number);
  std::optional<WallTime> first_from(const Place& place) const;
  void wake_now(const std::string& id, StoredWakeUp wake_up);
  // Returns the number of the reminder if it can be postponed to `due`; see NetEffect.
  std::optional<std::int64_t> postponable(const std::string& id, const RowKey& key, WallTime due,
                                          WallTime now) const;
  void store(const std::string& id, const std::optional<StoredWakeUp>& wake_up);

  Rows rows_;
  std::set<Place> queues_;
  std::set<std::tuple<std::string, RowKey, std::int64_t>> reminders_;  // id, key and number
  std::map<std::string, StoredExpiry> expiries_;  // by id: the content of its last expiry
  std::int64_t last_number_ = 0;

  std::map<std::string, StoredWakeUp> wake_ups_;
  ByTime by_time_;
  ByTime reminders_by_time_;
  std::set<std::string> changed_;  // the actors whose wake-ups are not up to date
};

}  // namespace goakt::storage
