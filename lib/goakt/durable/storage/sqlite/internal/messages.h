#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/sqlite/internal/database.h"
#include "goakt/durable/storage/wake_ups/wake_up_rules.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::storage::sqlite {

// Returns the value of the column `kind`.
inline std::int64_t stored_kind(RowKind kind) {
  return static_cast<std::int64_t>(kind);
}

// Reads and writes durable messages and reminders within one SQLite transaction. It uses the table
// `messages`, and the table `wake_ups`, which says when each grain must next be woken. The clock is
// read once, so all operations of the transaction see the same time.
class Messages final : public DueWakeUps {
 public:
  explicit Messages(Database& db) : db_(db), now_(SystemClock::instance().wall()) {}

  // -- Changes, after which the transaction must call update_wake_ups()

  void send(const Effect& effect);
  void remind(const std::string& id, const Effect& effect, bool replaces);
  void forget(const std::string& id, const Effect& effect);
  void remove(const std::string& id, std::int64_t number);
  void postpone_failed(const std::string& id, const Effect& effect);
  bool retry(const MessageRow& listed);

  void update_wake_ups();

  // -- Reads

  Outlook outlook_of(const std::string& id);
  std::vector<DueMessage> fetch(const Verify& verify);
  std::optional<LoneMessage> lone_message_of(const std::string& id);
  // Adds nothing unless the actor has a lone message.
  void add_prefetch(const std::string& id, std::vector<Prefetch>& prefetches);
  std::vector<OwnRow> own_rows_of(std::string_view id);
  std::vector<WaitingMessage> waiting_for(std::string_view id);
  // See MessageQuery::only_positions.
  std::vector<MessageRow> positions();
  std::vector<MessageRow> list(const MessageQuery& query);
  bool has_due_wake_up(const Poll& poll);
  // Returns the members that concern messages.
  Backlog backlog();

 private:
  std::vector<DueActor> find(const std::string& kind, Order order, std::size_t limit) override;
  bool postpone(const std::string& id) override;

  void wake_now(const std::string& id, StoredWakeUp wake_up);
  void store(const std::string& id, const std::optional<StoredWakeUp>& wake_up);

  Database& db_;
  const WallTime now_;
  // The actors whose messages have changed, with the wake-up of those that were added as due.
  std::map<std::string, std::optional<StoredWakeUp>> changed_;
};

}  // namespace goakt::storage::sqlite
