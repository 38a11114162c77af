#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/net/http/client/message.h"

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::config {
class Settings;
}

namespace goakt::nats {

struct Options {
  // nats://HOST:PORT, tls://HOST:PORT or HOST:PORT. They are tried in a random order.
  std::vector<std::string> servers = {};
  // The name of this client in reports of the server.
  std::string client_name = {};
  // Empty: no authentication. A token or a file replaces the user.
  std::string username = {};
  std::string password = {};
  std::string token = {};
  // A file of `nsc generate creds`. It is read again for each connection.
  std::string credentials_file = {};
  // Without any file, TLS is used if the server requires it or its address starts with tls://.
  http::Tls tls = {};
  // Maximum time for the lookup of a server, and again for one of its addresses to accept the
  // client.
  std::chrono::milliseconds server_timeout{2'000};
};

// Returns the section nats.*, which says how all parts of a node reach NATS.
Options options_from_settings(const config::Settings& settings);

struct Message {
  std::string subject;
  // Where a response is expected. Empty: nowhere.
  std::string reply_to;
  std::string data;
};

// A subscription to a NATS subject, which lasts until this object is destroyed. The destructor
// waits for a callback that is running.
class Subscription {
 public:
  struct Impl;

  explicit Subscription(std::unique_ptr<Impl> impl);
  Subscription(Subscription&&) noexcept;
  Subscription& operator=(Subscription&&) noexcept;
  ~Subscription();

 private:
  std::unique_ptr<Impl> impl_;
};

// A connection to a NATS server. If the connection is lost, the client is closed, and its owner
// must create a new client. We disable the automatic reconnection of the cnats library, because
// cnats holds the connection's lock while it looks up host names, so a silent name server would
// block every call.
//
// Errors: `unreachable` (no server accepts connections, or its certificate is not trusted),
// `permission_denied` (for the credentials or a subject), `connection_lost`, `request_timeout`,
// `invalid_argument` (for the options or a subject).
//
// Thread-safe. Subscriptions must be destroyed before the client.
class Client {
 public:
  // Blocks until a server has accepted the client, or all of them have failed or had their time.
  // `others`, a result of other_servers(), are tried last, and their errors are not reported.
  [[nodiscard]] static Result<Client> connect(const Options& options, const Options& others = {});
  Client(Client&&) noexcept;
  Client& operator=(Client&&) noexcept;
  ~Client();

  // Returns true if the connection is lost. Does not block.
  bool is_closed() const;
  // Returns `configured` with the other servers that this client knows in place of its own; there
  // may be none. They must prove the same name as the client's server. Also works when it is
  // closed.
  Options other_servers(Options configured) const;

  [[nodiscard]] Status publish(const std::string& subject, std::string_view data,
                               const std::string& reply_to = {});
  // Passes each message to `receive`, on a thread of the client, one at a time. Messages are lost
  // if it is too slow.
  [[nodiscard]] Result<Subscription> subscribe(const std::string& subject,
                                               std::function<void(const Message&)> receive);
  // Returns when the server has processed all previous calls, with `permission_denied` if it has
  // rejected one of them since the connection was established.
  [[nodiscard]] Status flush(Duration timeout);
  // Returns `permission_denied` if the server has rejected a subject since the connection was
  // established. The rejected request itself only gets no response. Does not block.
  [[nodiscard]] Status check_permissions() const;

  // Returns a subject that nobody else uses, for responses.
  static std::string make_inbox();

 private:
  friend class Bucket;
  struct Impl;

  explicit Client(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::nats
