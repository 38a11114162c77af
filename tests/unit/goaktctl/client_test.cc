// The client against a server that returns what a node never would: 502, broken streams, no
// response.
#include "goakt/server/admin/client/admin_client.h"

#include <doctest/doctest.h>
#include <httplib.h>

#include <arpa/inet.h>
#include <atomic>
#include <netinet/in.h>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

namespace client_test {

using namespace goakt;
using namespace goakt::admin;

namespace {

// Responds as a node that is stopping.
void stop(httplib::Response& response) {
  response.status = 503;
  response.set_content(R"({"code":"stopping"})", "application/problem+json");
}

class FakeServer {
 public:
  using Handler = std::function<void(const httplib::Request&, httplib::Response&)>;

  explicit FakeServer(Handler handler) {
    server_.Get(".*", handler);
    server_.Post(".*", handler);
    port_ = server_.bind_to_any_port("127.0.0.1");
    thread_ = std::thread([this] { server_.listen_after_bind(); });
    while (!server_.is_running()) std::this_thread::yield();
  }

  ~FakeServer() {
    server_.stop();
    thread_.join();
  }

  FakeServer(const FakeServer&) = delete;
  FakeServer& operator=(const FakeServer&) = delete;

  std::string url() const { return "http://127.0.0.1:" + std::to_string(port_); }

 private:
  httplib::Server server_;
  int port_ = 0;
  std::thread thread_;
};

Client client_of(std::vector<std::string> urls, int retries = 2) {
  auto endpoints = parse_endpoints(urls);
  REQUIRE(endpoints);
  Client::Options options;
  options.retries = retries;
  return {*std::move(endpoints), std::move(options)};
}

// Reads a request from each client in turn, and sends it the next response. An empty one closes the
// connection without a response, as a node does that ends meanwhile.
class RawServer {
 public:
  explicit RawServer(std::vector<std::string> responses)
      : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    REQUIRE(::bind(socket_, reinterpret_cast<sockaddr*>(&address), size) == 0);
    REQUIRE(::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size) == 0);
    REQUIRE(::listen(socket_, 8) == 0);
    port_ = ntohs(address.sin_port);
    thread_ = std::thread([this, responses = std::move(responses)] {
      for (const std::string& response : responses) serve(response);
    });
  }

  ~RawServer() {
    ::shutdown(socket_, SHUT_RDWR);
    thread_.join();
    ::close(socket_);
  }

  RawServer(const RawServer&) = delete;
  RawServer& operator=(const RawServer&) = delete;

  std::string url() const { return "http://127.0.0.1:" + std::to_string(port_); }

  // Complete when the client has received the last response.
  std::vector<std::string> requests;

 private:
  void serve(const std::string& response) {
    const int client = ::accept(socket_, nullptr, nullptr);
    if (client < 0) return;
    std::string request;
    char byte = 0;
    while (!request.ends_with("{}") && ::recv(client, &byte, 1, 0) == 1) request += byte;
    requests.push_back(request);
    if (!response.empty()) ::send(client, response.data(), response.size(), MSG_NOSIGNAL);
    ::close(client);
  }

  int socket_;
  int port_ = 0;
  std::thread thread_;
};

// Accepts connections but never responds, like a stopped process.
class FrozenServer {
 public:
  FrozenServer() : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    REQUIRE(::bind(socket_, reinterpret_cast<sockaddr*>(&address), size) == 0);
    REQUIRE(::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size) == 0);
    REQUIRE(::listen(socket_, 8) == 0);
    port_ = ntohs(address.sin_port);
  }

  ~FrozenServer() { ::close(socket_); }

  FrozenServer(const FrozenServer&) = delete;
  FrozenServer& operator=(const FrozenServer&) = delete;

  std::string url() const { return "http://127.0.0.1:" + std::to_string(port_); }

 private:
  int socket_;
  int port_ = 0;
};

FakeServer::Handler always(int status, std::atomic<int>& calls) {
  return [status, &calls](const httplib::Request&, httplib::Response& response) {
    ++calls;
    response.status = status;
    response.set_content("{}", "application/json");
  };
}

}  // namespace

TEST_CASE(
    "a read fails over from an endpoint that returns 502 or 503 and then stays with the working "
    "one") {
  for (const int status : {502, 503, 429, 504}) {
    std::atomic<int> bad_calls{0};
    std::atomic<int> good_calls{0};
    FakeServer bad(always(status, bad_calls));
    FakeServer good(always(200, good_calls));
    Client client = client_of({bad.url(), good.url()});
    CHECK(client.get("/v1"));
    CHECK(client.get("/v1"));
    CHECK(bad_calls == 1);
    CHECK(good_calls == 2);
  }
}

TEST_CASE("a write fails over only if the first node has not executed it") {
  std::atomic<int> bad_calls{0};
  std::atomic<int> good_calls{0};
  FakeServer away([](const httplib::Request&, httplib::Response& response) { stop(response); });
  FakeServer good(always(200, good_calls));
  Client first = client_of({away.url(), good.url()});
  CHECK(first.post("/v1", "{}"));
  CHECK(good_calls == 1);
  for (const int status : {502, 503, 504}) {  // of a proxy
    FakeServer unsure(always(status, bad_calls));
    Client second = client_of({unsure.url(), good.url()});
    CHECK(!second.post("/v1", "{}"));
    CHECK(good_calls == 1);
  }
}

TEST_CASE(
    "all attempts of a POST have the same idempotency key; each call has its own request id") {
  std::vector<std::string> keys;
  std::vector<std::string> ids;
  FakeServer server([&](const httplib::Request& request, httplib::Response& response) {
    keys.push_back(request.get_header_value("Idempotency-Key"));
    ids.push_back(request.get_header_value("X-Request-Id"));
    response.status = 200;
    if (keys.size() == 1) stop(response);
  });
  Client client = client_of({server.url()});
  CHECK(client.post("/v1", "{}"));
  CHECK(client.post("/v1", "{}"));
  REQUIRE(keys.size() == 3);
  CHECK(keys[0] == keys[1]);
  CHECK(keys[1] != keys[2]);
  CHECK(keys[0].size() == 26);
  CHECK(ids[0] == ids[1]);
  CHECK(ids[1] != ids[2]);
}

TEST_CASE("a write whose connection was lost is repeated at the same node, which learns its age") {
  std::atomic<int> other_calls{0};
  FakeServer other(always(200, other_calls));
  RawServer server({"", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"});
  Client client = client_of({server.url(), other.url()});
  CHECK(client.post("/v1", "{}"));
  CHECK(other_calls == 0);
  REQUIRE(server.requests.size() == 2);
  CHECK(server.requests[0].find("Idempotency-Age") == std::string::npos);
  CHECK(server.requests[1].find("Idempotency-Age: ") != std::string::npos);
}

TEST_CASE("a message whose connection was lost is repeated only if the user has given it a key") {
  RawServer server({"", "",
                    "HTTP/1.1 422 Unprocessable\r\nContent-Length: 31\r\n\r\n"
                    R"({"code":"idempotency-mismatch"})"});
  Client client = client_of({server.url()});
  CHECK_FALSE(client.post("/v1/grains/cart/1/ask", "{}"));
  const auto keyed = client.call(
      {"POST", "/v1/grains/cart/1/ask", "{}", "application/json", {{"Idempotency-Key", "k"}}});
  // The receiver refuses the repetition, so the outcome of the first attempt stays unknown.
  REQUIRE_FALSE(keyed);
  CHECK(keyed.error().exit == 7);
  REQUIRE(server.requests.size() == 3);
  CHECK(server.requests[0].find("Idempotency-Key") == std::string::npos);
  CHECK(server.requests[1].find("Idempotency-Key: k") != std::string::npos);
}

TEST_CASE("a write whose connection was lost is not sent to another node") {
  std::atomic<int> other_calls{0};
  FakeServer other(always(200, other_calls));
  RawServer server({"", ""});
  Client client = client_of({server.url(), other.url()}, 1);
  CHECK(!client.post("/v1", "{}"));
  CHECK(other_calls == 0);
}

TEST_CASE("a write is not applied only if no attempt can have been executed") {
  const auto response = [](int status, const std::string& body) {
    return "HTTP/1.1 " + std::to_string(status) +
           " Error\r\nConnection: close\r\nContent-Length: " + std::to_string(body.size()) +
           "\r\n\r\n" + body;
  };
  const std::string lost;
  const std::string stopping = response(503, R"({"code":"stopping"})");
  const std::string missing = response(404, R"({"code":"actor-not-found"})");
  const std::string broken = response(502, R"({"code":"node-unreachable"})");
  const std::string unsent = response(502, R"({"code":"node-unreachable","executed":false})");
  const auto exit_of = [](const char* method, const std::vector<std::string>& responses) {
    RawServer server(responses);
    Client client = client_of({server.url()}, static_cast<int>(responses.size()) - 1);
    const auto result = client.call({method, "/v1/actors/a", "{}", "application/json", {}});
    REQUIRE_FALSE(result);
    if (result.error().exit == 7) CHECK(client.may_have_written());
    if (result.error().exit == 6) CHECK_FALSE(client.may_have_written());
    return result.error().exit;
  };
  CHECK(exit_of("POST", {stopping, stopping}) == 6);
  CHECK(exit_of("POST", {unsent}) == 6);
  CHECK(exit_of("GET", {broken}) == 6);
  CHECK(exit_of("GET", {lost}) == 6);
  CHECK(exit_of("POST", {broken}) == 7);
  CHECK(exit_of("POST", {lost}) == 7);
  CHECK(exit_of("POST", {stopping, lost}) == 7);
  CHECK(exit_of("POST", {lost, stopping}) == 7);
  CHECK(exit_of("POST", {response(503, "upstream connect error")}) == 7);
  CHECK(exit_of("POST", {lost, unsent}) == 7);
  // The node knows the key of a POST. But the first attempt may be the reason why the second one
  // does not find its actor.
  CHECK(exit_of("POST", {lost, response(409, R"({"code":"already-exists"})")}) == 4);
  CHECK(exit_of("POST", {lost, missing}) == 7);
  CHECK(exit_of("DELETE", {lost, missing}) == 7);
}

TEST_CASE("what a node has responded is not hidden by an endpoint that cannot be reached") {
  FakeServer paused([](const httplib::Request&, httplib::Response& response) {
    response.status = 503;
    response.set_content(R"({"code":"no-quorum","detail":"the store does not respond"})",
                         "application/problem+json");
  });
  const std::string closed = "http://127.0.0.1:1";
  for (const auto& urls : {std::vector{paused.url(), closed}, std::vector{closed, paused.url()}}) {
    Client client = client_of(urls, 1);
    const auto answer = client.post("/v1", "{}");
    REQUIRE(!answer);
    CHECK(answer.error().detail == "the store does not respond");
  }
}

TEST_CASE("a read is sent to the next endpoint if the first one does not respond in time") {
  std::atomic<int> calls{0};
  std::string timeout;
  FakeServer good([&](const httplib::Request& request, httplib::Response& response) {
    timeout = request.get_header_value("Request-Timeout");
    always(200, calls)(request, response);
  });
  FrozenServer frozen;
  Client client = client_of({frozen.url(), good.url()});
  client.set_timeout(std::chrono::milliseconds(200));
  CHECK(client.get("/v1"));
  CHECK(calls == 1);
  CHECK(timeout == "200");
}

TEST_CASE("the token is sent but never traced") {
  std::string got;
  FakeServer server([&](const httplib::Request& request, httplib::Response& response) {
    got = request.get_header_value("Authorization");
    response.status = 200;
  });
  auto endpoints = parse_endpoints({server.url()});
  REQUIRE(endpoints);
  std::string said;
  Client::Options options;
  options.token = "s3cret";
  options.trace_level = 3;
  options.trace = [&](std::string_view line) { said.append(line).append("\n"); };
  Client client(*std::move(endpoints), options);
  CHECK(client.post("/v1", "{\"a\":1}"));
  CHECK(got == "Bearer s3cret");
  CHECK(said.find("s3cret") == std::string::npos);
  CHECK(said.find("{\"a\":1}") != std::string::npos);
}

TEST_CASE("a stream passes on its pieces, and an error its document") {
  FakeServer server([&](const httplib::Request& request, httplib::Response& response) {
    if (request.path == "/bad") {
      response.status = 404;
      response.set_content(R"({"code":"actor-not-found","detail":"none"})",
                           "application/problem+json");
      return;
    }
    response.set_chunked_content_provider("application/x-ndjson", [](std::size_t,
                                                                     httplib::DataSink& sink) {
      for (const std::string line : {"{\"id\":\"1\"}\n", "{\"id\":\"2\"}\n", "{\"id\":\"3\"}\n"})
        sink.write(line.data(), line.size());
      sink.done();
      return true;
    });
  });
  Client client = client_of({server.url()});
  std::string all;
  CHECK(client.stream({"GET", "/v1/events", {}, {}, {}}, [&](std::string_view piece) {
    all += piece;
    return true;
  }));
  CHECK(all == "{\"id\":\"1\"}\n{\"id\":\"2\"}\n{\"id\":\"3\"}\n");
  // Ended by the receiver: a success.
  CHECK(client.stream({"GET", "/v1/events", {}, {}, {}}, [&](std::string_view) { return false; }));
  const auto refused =
      client.stream({"GET", "/bad", {}, {}, {}}, [](std::string_view) { return true; });
  REQUIRE(!refused);
  CHECK(refused.error().code == "actor-not-found");
  CHECK(refused.error().exit == 3);
}

TEST_CASE("https endpoints are supported") {
  const auto address = http::Address::parse("https://n1.example:4258");
  REQUIRE(address);
  CHECK(address->tls);
  CHECK(address->to_string() == "https://n1.example:4258");
}

}  // namespace client_test
