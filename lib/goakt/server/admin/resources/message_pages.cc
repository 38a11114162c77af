#include "goakt/server/admin/resources/message_pages.h"

#include "goakt/base/text.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/server/admin/resources/activity_json.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

namespace goakt::admin {

namespace {

// How many rows a query reads if passes_filter() may reject them. With the limit of a small page
// instead, a client would need a request for every few rejected rows.
constexpr std::size_t kRowsBeforeFilter = 1'000;

MessagePlace place_of_message(const storage::MessageRow& row) {
  const storage::DueMessage& message = row.message;
  return {row.id, message.key, message.key.is_sent() ? message.number : 0};
}

// Returns queries whose results together contain the first `limit` rows of the list after a place.
// Those that may have to examine many other rows come last, because a full page limits them.
std::vector<storage::MessageQuery> message_queries(const MessageFilter& filter,
                                                   const MessagePlace& after, std::size_t limit) {
  const storage::MessageQuery common{
      .id = filter.to,
      .only_failed = filter.only_failed,
      .only_dead_letters = filter.only_dead_letters,
      .after_id = after.actor,
      .after_number = after.key.is_sent() ? after.number : std::numeric_limits<std::int64_t>::max(),
      .after_key = after.key,
      .limit = limit};
  storage::MessageQuery sent = common;
  sent.only_sent = true;
  storage::MessageQuery reminders = common;
  reminders.only_reminders = true;
  if (filter.only_reminders) reminders.limit = std::max(limit, kRowsBeforeFilter);
  // The failed attempts of an activity are part of its message, which the database cannot read.
  storage::MessageQuery activities = reminders;
  activities.kind = storage::RowKind::activity;
  activities.only_failed = false;
  if (filter.only_failed) activities.limit = std::max(limit, kRowsBeforeFilter);

  if (filter.only_activities) return {activities};
  if (filter.only_reminders) return {reminders};
  if (filter.only_failed) return {reminders, sent, activities};
  return {reminders, sent};
}

bool passes_filter(const storage::MessageRow& row, const MessageFilter& filter) {
  // The list of reminders also shows when a state expires.
  const storage::RowKind kind = row.message.key.kind;
  if (filter.only_reminders && kind != storage::RowKind::reminder &&
      kind != storage::RowKind::expiry)
    return false;
  return !filter.only_failed || has_failed(row);
}

}  // namespace

std::optional<MessageId> MessageId::parse(std::string_view text) {
  const auto slash = text.rfind('/');
  const auto number = server::parse_integer(text.substr(slash + 1));
  if (slash == std::string_view::npos || slash == 0 || !number || *number < 1) return std::nullopt;
  return MessageId{std::string(text.substr(0, slash)), *number};
}

// ACTOR/NUMBER, or ACTOR/xLABEL with the label in hexadecimal digits.
std::string MessagePlace::text() const {
  return actor + "/" +
         (key.is_sent() ? std::to_string(number) : "x" + hex_encode(storage::label_of(key)));
}

std::optional<MessagePlace> MessagePlace::parse(std::string_view text) {
  if (text.empty()) return MessagePlace{};
  if (const auto id = MessageId::parse(text)) return MessagePlace{id->actor, {}, id->number};
  const auto slash = text.rfind("/x");
  if (slash == std::string_view::npos) return std::nullopt;
  const auto name = hex_decode(text.substr(slash + 2));
  if (!name) return std::nullopt;
  return MessagePlace{std::string(text.substr(0, slash)), storage::key_of_label(*name)};
}

Result<MessagePage> read_message_page(storage::Connection& database, const MessageFilter& filter,
                                      const MessagePlace& after, std::size_t limit) {
  MessagePage page;
  std::map<MessagePlace, storage::MessageRow> merged;
  for (storage::MessageQuery& query : message_queries(filter, after, limit)) {
    if (page.last) query.last_id = page.last->actor;
    GOAKT_TRY(std::vector<storage::MessageRow> rows, database.list_messages(query));
    // The merged rows are complete only up to the earliest end of a result that is cut off.
    if (rows.size() == query.limit || (!rows.empty() && rows.back().ends_scan)) {
      const storage::MessageRow& last = rows.back();
      // A scan for sent messages can end at a reminder.
      const MessagePlace end = query.only_reminders
                                   ? place_of_message(last)
                                   : MessagePlace{last.id, {}, last.message.number};
      if (!page.last || end < *page.last) page.last = end;
    }
    for (storage::MessageRow& row : rows) {
      if (!query.passes(row.message.key, row.message.attempts, row.is_dead_letter)) continue;
      const MessagePlace place = place_of_message(row);
      merged.insert_or_assign(place, std::move(row));
    }
  }
  for (auto& [place, row] : merged) {
    if (page.last && place > *page.last) break;
    if (passes_filter(row, filter)) page.rows.push_back(std::move(row));
    if (page.rows.size() == limit) page.last = place;
  }
  return page;
}

}  // namespace goakt::admin
