#pragma once

#include "goakt/actor/message/type.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/plugin/http_client/http_message.h"

#include <string>
#include <string_view>

namespace google::protobuf {
class Message;
}

namespace goakt {

// An HTTP request to a webhook, exactly as it was received. Its content is untrusted until the
// webhook has verified it.
struct GOAKT_API WebhookRequest {
  HttpHeaders headers = {};  // all of them, with their names in lower case
  std::string body = {};     // the exact bytes; at most api.max-body
  std::string query = {};    // what follows the "?" of the URL, not decoded
  WallTime received = {};    // when the node got the request

  // Returns the first header with that name, ignoring case, or an empty string.
  std::string header(std::string_view name) const;

  // Parses the body as the JSON form of the protobuf message M, and ignores unknown fields at any
  // depth. Error: invalid_message, which names the field but quotes no value.
  template <internal::ProtobufMessage M>
  [[nodiscard]] Result<M> json() const {
    M message;
    GOAKT_CHECK(parse_json(message));
    return message;
  }

 private:
  Status parse_json(google::protobuf::Message& message) const;
};

}  // namespace goakt
