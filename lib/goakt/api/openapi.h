#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/plugin/kinds.h"
#include "goakt/rest/message.h"
#include "goakt/schema/message_types.h"

namespace goakt::api {

// Returns the OpenAPI document of the API, with an operation for each message of each kind of grain
// that the caller of the request may send.
Json openapi_document(const Kinds& kinds, const schema::MessageTypes& types,
                      const rest::Request& request);

}  // namespace goakt::api
