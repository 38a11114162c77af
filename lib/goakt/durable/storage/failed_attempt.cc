#include "goakt/durable/storage/failed_attempt.h"

#include "goakt/base/formats/safe_text.h"
#include "goakt/base/formats/utf8.h"
#include "goakt/base/text.h"
#include "goakt/durable/storage/delivery_failed.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/stable_id.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

namespace goakt::storage {

namespace {

// The notice has no limit itself, so it cannot cause another one.
Effect notice_to_sender(std::string_view id, const DueMessage& message, MessageBody body,
                        const Error& error) {
  DeliveryFailed notice;
  notice.set_receiver(short_utf8(id));
  notice.set_reminder(label_of(message.key));
  notice.mutable_message()->set_type_url("type.googleapis.com/" + body.message.type);
  notice.mutable_message()->set_value(std::move(body.message.bytes));
  notice.set_error(stored_error(error.message()));
  notice.set_error_type(short_utf8(error.type_name()));
  MessageBody reply{{std::string(notice.GetTypeName()), notice.SerializeAsString()},
                    std::string(id),
                    std::move(body.context)};
  reply.http_request_id = body.http_request_id;
  reply.nonce = derived_nonce(message_id(id, message),
                              "failure " + std::to_string(message.attempts), reply.message);
  return {Effect::Op::send, std::move(body.sender), 0, encode(reply)};
}

}  // namespace

std::string stored_error(std::string_view message) {
  return short_utf8(mask_credentials(message));
}

std::string short_utf8(std::string_view text, std::size_t size) {
  return repaired_utf8(text, size);
}

std::vector<Effect> effects_of_failure(std::string_view id, const DueMessage& message,
                                       const Error& error, bool is_last) {
  std::vector<Effect> effects = {{Effect::Op::fail, stored_error(error.message()), message.number}};
  Result<MessageBody> body = decode_message_body(message.body);
  int limit = body ? body->max_attempts : 0;
  if (is_last) {
    effects.front().op = Effect::Op::give_up;
    limit = std::min(limit, message.attempts + 1);
  }
  if (limit == 0 || message.attempts < limit - 1) return effects;
  effects.front().op = Effect::Op::give_up;
  // Further attempts are those of an operator.
  if (message.attempts == limit - 1)
    effects.push_back(notice_to_sender(id, message, std::move(*body), error));
  return effects;
}

}  // namespace goakt::storage
