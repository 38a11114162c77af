// Sends arbitrary bytes to the admin server. It must respond with HTTP or close the connection, and
// must serve the next client normally.

#include "goakt/server/common/auth/request_guard.h"
#include "goakt/server/common/router.h"
#include "goakt/server/common/server.h"
#include "tests/fuzz/driver.h"
#include "tests/fuzz/round_trip.h"

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

namespace http_fuzz {

namespace {

// Prints the response, because a failure that depends on the order of two connections is hard to
// reproduce.
void require(bool holds, std::string_view saw) {
  if (holds) return;
  std::fprintf(stderr, "not as it should be (errno %d): %.*s\n", errno,
               static_cast<int>(saw.size()), saw.data());
  std::abort();
}

std::unique_ptr<goakt::server::HttpServer> start_server() {
  goakt::server::HttpServer::Options options;
  options.limits.body = 4096;
  options.admit = [](const goakt::http::server::Request& head, goakt::server::Request& request) {
    const auto refusal = goakt::server::check_head(head, false, false, {});
    return refusal ? std::optional(problem_response(*refusal, request)) : std::nullopt;
  };
  const auto handle = [](goakt::server::Request& request) {
    goakt::server::Response response;
    response.body = request.path;
    return response;
  };
  return *goakt::server::HttpServer::start(
      *goakt::net::ServerSocket::tcp(goakt::net::Endpoint::loopback()), options, handle);
}

}  // namespace

int test_input(const std::uint8_t* data, std::size_t size) {
  static const auto server = start_server();
  const std::uint16_t port = server->socket().local().port();
  const std::string answer =
      fuzz::round_trip(port, std::string_view(reinterpret_cast<const char*>(data), size));
  require(answer.empty() || answer.starts_with("HTTP/1."), answer);
  // Elsewhere the text may come from the request.
  require(!answer.starts_with("HTTP/1.1 500"), answer);
  const std::string next =
      fuzz::round_trip(port, "GET /alive HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  require(next.find("/alive") != std::string::npos, next);
  return 0;
}

const fuzz::Registration registration("http", test_input);

}  // namespace http_fuzz
