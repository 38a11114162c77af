#include "goakt/net/http/client/client.h"
#include "tests/unit/net/raw_socket.h"

#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <thread>

namespace http_client_test {

using namespace goakt;
using namespace std::chrono_literals;

http::Address address_of(const net::RawSocket& server) {
  return {.unix_path = {}, .host = "localhost", .port = server.endpoint().port()};
}

void read_request(const net::RawSocket& peer) {
  for (std::string head; !head.ends_with("\r\n\r\n");) {
    const std::string next = peer.read(1);
    if (next.empty()) return;
    head += next;
  }
}

bool fails_with(http::Client& client, ErrorCode code) {
  const auto response = client.send({});
  return !response && response.error().code() == code;
}

TEST_CASE("a request that a server has received before its end does not count as unsent") {
  net::RawSocket server = net::RawSocket::listening();
  http::Client client(address_of(server), {.connect = 1min, .request = 1min});
  const std::jthread serving([&] {
    const net::RawSocket peer = server.accept();
    server.close();
    read_request(peer);
    peer.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
    read_request(peer);
  });
  CHECK(client.send({}).value_or(http::Response()).body == "ok");
  CHECK(fails_with(client, ErrorCode::connection_lost));
  CHECK(fails_with(client, ErrorCode::unreachable));
}

TEST_CASE("a request to a silent server times out, and a cancelled client sends nothing") {
  const net::RawSocket silent = net::RawSocket::listening();
  http::Client client(address_of(silent), {.connect = 1min, .request = 10ms});
  CHECK(fails_with(client, ErrorCode::request_timeout));
  client.cancel();
  CHECK(fails_with(client, ErrorCode::unreachable));
}

}  // namespace http_client_test
