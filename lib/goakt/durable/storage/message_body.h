#pragma once

#include "goakt/actor/message/context.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace goakt::storage {

// The decoded body of a stored durable message or reminder: the application's message and its
// metadata.
struct MessageBody {
  Value message;
  std::string sender = {};                                       // the id of the actor
  std::map<std::string, std::string, std::less<>> context = {};  // MessageContext::values
  int max_attempts = 0;                                          // 0 for no limit
  // Distinguishes it from all other messages; see stable_id.h. Release 2.0 has stored none.
  std::string nonce = {};
  HttpRequestId http_request_id = {};  // see MessageAttributes
};

// Returns the stored form: a MessagePack array of the members, in their order.
GOAKT_INTERNAL_API std::string encode(const MessageBody& body);
// Error: state_unreadable.
GOAKT_INTERNAL_API Result<MessageBody> decode_message_body(std::string_view bytes);

}  // namespace goakt::storage
