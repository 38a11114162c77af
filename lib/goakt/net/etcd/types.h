#pragma once

#include "goakt/net/http/client/message.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace goakt::etcd {

struct Credentials {
  // Empty: no authentication.
  std::string username = {};
  std::string password = {};
};

struct Options {
  // http://HOST:PORT, https://HOST:PORT or HOST:PORT. If one does not respond, the next is used.
  std::vector<std::string> endpoints;
  // Called by any thread whenever the client authenticates itself, so that a password can change
  // while it is in use. Empty: no authentication.
  std::function<Credentials()> credentials = {};
  // The files are read again for each connection.
  http::Tls tls = {};
  // Maximum time of a call, in which it is repeated on other endpoints.
  std::chrono::milliseconds timeout{5'000};
  // Maximum time that one endpoint may take to respond.
  std::chrono::milliseconds endpoint_timeout{2'000};
  // The number of calls that may wait for one connection. Further ones fail with `unreachable`.
  std::size_t max_waiting = 1'000'000;
};

// The number of a state of the whole store. Each write increases it.
using Revision = std::int64_t;
using LeaseId = std::int64_t;

struct KeyValue {
  std::string key;
  std::string value;
  // The revision of the last write to the key.
  Revision revision = 0;
  // The lease at whose end the key is deleted, or 0.
  LeaseId lease = 0;

  bool operator==(const KeyValue&) const = default;
};

// A condition of an etcd transaction. It holds if `key` was last written at `revision`. The
// revision 0 requires that the key does not exist.
struct Condition {
  // In place of a revision: the key exists.
  static constexpr Revision kAnyRevision = -1;

  std::string key;
  Revision revision = 0;
  // Unless this is empty or the revision is 0, the key must have this value, too.
  std::string value = {};
};

struct Write {
  std::string key;
  // Empty: deletes the key.
  std::optional<std::string> value = {};
  // 0: none.
  LeaseId lease = 0;
  // Keeps the lease of the key, which must exist.
  bool keeps_lease = false;
};

// An etcd transaction. It makes all writes atomically if all conditions hold, and otherwise makes
// none. It must not write a key twice.
struct Transaction {
  std::vector<Condition> conditions;
  std::vector<Write> writes;
};

struct TransactionResult {
  // All conditions were true.
  bool succeeded = false;
  // The revision of the writes.
  Revision revision = 0;
  // The request was sent again after a lost connection. If a condition was false, the reason may be
  // that the first attempt has succeeded.
  bool is_repeated = false;
  // If a condition was false: the keys of the conditions, as far as they exist.
  std::vector<KeyValue> current = {};
};

}  // namespace goakt::etcd
