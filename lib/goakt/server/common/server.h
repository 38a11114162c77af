#pragma once

#include "goakt/base/async/quota.h"
#include "goakt/net/http/server/server.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/request_pool.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace goakt::server {

class Authenticator;

// One HTTP listener of the admin API or of the API for applications. If the route of a request has
// a non-blocking handler (AsyncHandler), that handler runs directly on the event loop of the
// connection. Every other request is passed to the callback `handle` on a thread pool, so that
// callback may block and must be thread-safe. A streaming response occupies no thread of the pool.
class HttpServer {
 public:
  struct Options {
    std::shared_ptr<net::Reactor> reactor = {};  // see http::server::ServerOptions
    Role role = Role::none;                      // of every caller, before credentials are checked
    // These three are for the RequestPool.
    std::size_t threads = RequestPool::kMaxRequests;
    std::size_t max_requests = RequestPool::kCapacity;
    std::size_t max_request_bytes = Quota::kRequestBytes;
    http::server::Limits limits = {};
    std::string body_hint = {};                 // for a body that exceeds the limits
    std::shared_ptr<net::TlsContext> tls = {};  // null for plain HTTP
    // Gets each request before its body, and returns the response if it refuses the request. Its
    // changes to the request reach the handler. It runs on an event loop and must not block.
    std::function<std::optional<Response>(const http::server::Request& head, Request&)> admit = {};
    // The one that `admit` uses, if any. If it accepts JSON Web Tokens, heads may be larger, and
    // those with a new token are admitted on a separate thread, after a fetch of an unknown key.
    const Authenticator* authenticator = nullptr;
    // Returns the origin of the web pages that may read the response to a request that cannot be
    // read, or an empty text.
    std::function<std::string(const http::server::InvalidRequest&)> allowed_origin = {};
    Logger log = {};  // for the problems of all but asynchronous routes; see log_problem()
    // Gets each request that `admit` has accepted but the pool refuses. It must not block.
    std::function<void(const Request&, const Response&)> on_overload = {};

    // Bounds the memory of requests. Call it after `limits.body` is set.
    void limit_bytes(std::size_t bytes);
  };

  using Handle = std::function<Response(Request&)>;

  // Errors: those of http::server::Server::start().
  [[nodiscard]] static Result<std::unique_ptr<HttpServer>> start(net::ServerSocket socket,
                                                                 Options options, Handle handle);
  ~HttpServer();

  // Refuses new connections, ends streams and idle connections, and waits for running requests.
  void stop();

  const net::ServerSocket& socket() const { return server_->socket(); }

  std::string url() const { return server_->url(); }

  std::size_t connections() const { return server_->connections(); }

  // The current number of workers, for tests.
  std::size_t threads() const { return pool_.threads(); }

 private:
  HttpServer(ListenerKind kind, Options options, Handle handle);

  http::server::Server::Admission admit(const http::server::Request& head);
  void respond(Response response, Request& request, http::server::Responder& responder) const;
  http::server::Response reject(const http::server::InvalidRequest& invalid) const;
  Request request_of(const http::server::Request& received) const;

  const ListenerKind kind_;
  const Options options_;
  const Handle handle_;
  RequestPool pool_;
  std::unique_ptr<http::server::Server> server_;
};

// Sends the response, and takes the request's `place`. Never blocks.
void send_response(Response response, Request& request, http::server::Responder& responder);

}  // namespace goakt::server
