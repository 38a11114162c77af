#pragma once

#include "goakt/server/admin/client/http_connection.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/auth/request_guard.h"
#include "goakt/server/common/listen_address.h"
#include "goakt/server/common/server.h"

#include <csignal>
#include <filesystem>
#include <memory>
#include <stdlib.h>
#include <string>

namespace goakt::admin {

// Required by admin::HttpConnection, and by the server with TLS.
inline const auto sigpipe_handler_before = std::signal(SIGPIPE, SIG_IGN);

// A directory of its own that is gone after the test.
class ScratchFolder {
 public:
  ScratchFolder() {
    std::string pattern = (std::filesystem::temp_directory_path() / "goakt-test-XXXXXX").string();
    path_ = ::mkdtemp(pattern.data());
  }

  ~ScratchFolder() { std::filesystem::remove_all(path_); }

  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;

  std::string operator/(const char* name) const { return (path_ / name).string(); }

 private:
  std::filesystem::path path_;
};

// The value, or the end of the test program with the reason.
template <class T>
T must(Result<T> result) {
  if (!result) must_failed(result.error(), __FILE__, __LINE__);
  return *std::move(result);
}

inline net::ServerSocket free_port() {
  return must(net::ServerSocket::tcp(net::Endpoint::loopback()));
}

using ServerPtr = std::unique_ptr<HttpServer>;

inline ServerPtr serve_on(net::ServerSocket socket, HttpServer::Options options,
                          HttpServer::Handle handle) {
  options.admit = [is_tls = options.tls != nullptr](const http::server::Request& head,
                                                    Request& request) {
    const auto refusal = check_head(head, request.listener == ListenerKind::socket, is_tls, {});
    return refusal ? std::optional(problem_response(*refusal, request)) : std::nullopt;
  };
  return must(HttpServer::start(std::move(socket), std::move(options), std::move(handle)));
}

inline admin::HttpConnection client_of(const ServerPtr& server) {
  return admin::HttpConnection(*http::Address::parse(server->url()), {});
}

inline http::Request get(std::string target) {
  http::Request request;
  request.target = std::move(target);
  return request;
}

inline http::Request post(std::string target, std::string body,
                          std::string type = "application/json") {
  http::Request request;
  request.method = "POST";
  request.target = std::move(target);
  request.body = std::move(body);
  request.content_type = std::move(type);
  return request;
}

}  // namespace goakt::admin
