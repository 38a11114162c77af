#include "goakt/server/admin/resources/activity_json.h"

#include "goakt/durable/activities/activity.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/server/admin/resources/visibility.h"

namespace goakt::admin {

void describe_activity(const storage::Value& content, server::Role role, Json& message) {
  if (!storage::is_unfinished_activity(content)) return;
  StoredActivity stored;
  if (!stored.ParseFromString(content.bytes)) return;
  Json& activity = message["activity"];
  activity.set("kind", stored.kind()).set("id", stored.id()).set("running", stored.running());
  // An error of the row itself is the later one: it keeps the activity from running.
  if (stored.failures() > 0 && message.find("error") == nullptr)
    message.set("attempts", stored.failures()).set("error", visible_error(stored.error(), role));
}

bool has_failed(const storage::MessageRow& row) {
  if (row.message.attempts > 0) return true;
  const auto body = storage::decode_message_body(row.message.body);
  StoredActivity stored;
  return body && storage::is_unfinished_activity(body->message) &&
         stored.ParseFromString(body->message.bytes) && stored.failures() > 0;
}

}  // namespace goakt::admin
