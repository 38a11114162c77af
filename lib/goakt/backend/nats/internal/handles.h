#pragma once

#include "goakt/backend/nats/client.h"
#include "goakt/base/result.h"

#include <memory>
#include <nats/nats.h>

namespace goakt::nats {

struct Delete {
  void operator()(natsOptions* options) const { natsOptions_Destroy(options); }

  void operator()(natsConnection* connection) const { natsConnection_Destroy(connection); }

  void operator()(natsMsg* message) const { natsMsg_Destroy(message); }

  void operator()(jsCtx* context) const { jsCtx_Destroy(context); }

  void operator()(kvStore* store) const { kvStore_Destroy(store); }

  void operator()(kvEntry* entry) const { kvEntry_Destroy(entry); }

  void operator()(kvStatus* status) const { kvStatus_Destroy(status); }

  void operator()(natsSubscription* one) const { natsSubscription_Destroy(one); }
};

// Owns an object of the library.
template <class T>
using Handle = std::unique_ptr<T, Delete>;

struct Client::Impl {
  Handle<natsConnection> connection;
};

// Converts the result of a call of this thread, with the library's text.
Error error_of(natsStatus status);
[[nodiscard]] Status check(natsStatus status);

}  // namespace goakt::nats
