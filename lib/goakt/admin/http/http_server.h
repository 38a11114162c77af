#pragma once

#include "goakt/admin/http/message.h"
#include "goakt/admin/http/worker_pool.h"
#include "goakt/httpd/server.h"

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace goakt::admin {

// Runs the handlers of the admin API, which block, behind an httpd::Server. A worker thread is
// occupied only while a request is handled or a stream is open. The handler is called by several
// workers at the same time.
class HttpServer {
 public:
  struct Options {
    Role role = Role::none;  // of every caller, before credentials are checked
    std::size_t threads = 64;
    httpd::Limits limits = {};
    std::vector<std::string> names;  // accepted in Host, in addition to IP addresses and localhost
    std::shared_ptr<net::TlsContext> tls;  // null for plain HTTP
  };

  using Handle = std::function<Response(Request&)>;

  // Errors: those of httpd::Server::start().
  [[nodiscard]] static Result<std::unique_ptr<HttpServer>> start(net::ServerSocket socket,
                                                                 Options options, Handle handle);
  ~HttpServer();

  // Refuses new connections, ends streams and idle connections, and waits for running requests.
  void stop();

  const net::ServerSocket& socket() const { return server_->socket(); }

  std::string url() const { return server_->url(); }

  // The current number of workers, for tests.
  std::size_t threads() const { return pool_.threads(); }

 private:
  HttpServer(ListenerKind kind, Options options, Handle handle);

  void serve(httpd::Request& received, httpd::Responder& responder) const;
  Request request_of(const httpd::Request& received) const;
  Response answer(httpd::Request& received, Request& request) const;
  void send_body(BodyStream& body, httpd::Stream& stream) const;

  const ListenerKind kind_;
  const Options options_;
  const Handle handle_;
  std::atomic<bool> is_stopping_ = false;
  WorkerPool pool_;
  std::unique_ptr<httpd::Server> server_;
};

}  // namespace goakt::admin
