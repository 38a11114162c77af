#include "discovery/nats/nats_provider.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/net/nats/nats_client.h"
#include "tests/interop/nats/nats_server.h"
#include "tests/unit/net/identity.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdlib>
#include <memory>
#include <netinet/in.h>
#include <string>
#include <sys/socket.h>
#include <thread>
#include <utility>
#include <vector>

namespace nats_test {

using namespace goakt;
using namespace goakt::discovery;
using nats::eventually;
using nats::kTimeout;
using nats::NatsServer;
using namespace std::chrono_literals;

namespace {

using Addresses = std::vector<std::string>;

NatsOptions options_for(const std::vector<const NatsServer*>& servers) {
  NatsOptions options;
  for (const NatsServer* server : servers) options.client.servers.push_back(server->url());
  options.client.server_timeout = 10s;
  options.subject = "goakt-gossip";
  options.response_time = 10s;
  return options;
}

std::unique_ptr<Provider> node(int port, NatsOptions options) {
  return make_nats({.system = "orders", .address = "127.0.0.1:" + std::to_string(port)},
                   std::move(options));
}

bool is_published(Provider& provider) {
  return eventually([&] { return provider.publish(kTimeout).has_value(); });
}

// Searches as PeerFinder does: only publish() replaces a connection that is lost.
bool finds(Provider& provider, const Addresses& expected) {
  return eventually([&] {
    if (!provider.publish(kTimeout)) return false;
    const auto found = provider.find(kTimeout);
    return found && *found == expected;
  });
}

Status publish_error(NatsOptions options) {
  return node(1, std::move(options))->publish(kTimeout);
}

// Makes the writes of this process to the server fail, without waking the threads that read.
void break_writes_to(const NatsServer& server) {
  for (int descriptor = 0; descriptor < 1'024; ++descriptor) {
    sockaddr_in peer{};
    socklen_t size = sizeof peer;
    if (::getpeername(descriptor, reinterpret_cast<sockaddr*>(&peer), &size) == 0 &&
        peer.sin_family == AF_INET &&
        server.url().ends_with(":" + std::to_string(ntohs(peer.sin_port))))
      REQUIRE(::shutdown(descriptor, SHUT_WR) == 0);
  }
}

}  // namespace

TEST_CASE("nodes with the same subject find each other until they leave") {
  const NatsServer server;
  const auto first = node(1, options_for({&server}));
  const auto second = node(2, options_for({&server}));
  NatsOptions options = options_for({&server});
  options.subject = "another-cluster";
  const auto stranger = node(3, options);
  for (Provider* provider : {first.get(), second.get(), stranger.get()})
    REQUIRE(is_published(*provider));
  CHECK(finds(*first, {"127.0.0.1:1", "127.0.0.1:2"}));
  CHECK(finds(*second, {"127.0.0.1:1", "127.0.0.1:2"}));

  REQUIRE(second->remove(kTimeout));
  const auto third = node(4, options_for({&server}));
  REQUIRE(is_published(*third));
  CHECK(finds(*third, {"127.0.0.1:1", "127.0.0.1:4"}));
}

TEST_CASE("a node is told about a newcomer") {
  const NatsServer server;
  const auto first = node(1, options_for({&server}));
  REQUIRE(is_published(*first));
  std::thread newcomer([&] { CHECK(is_published(*node(2, options_for({&server})))); });
  const TimePoint start = SystemClock::instance().now();
  first->wait_for_change(kTimeout);
  CHECK(SystemClock::instance().now() - start < kTimeout);
  newcomer.join();
}

TEST_CASE("nodes find each other again after a restart of the server") {
  NatsServer server;
  const auto first = node(1, options_for({&server}));
  const auto second = node(2, options_for({&server}));
  REQUIRE(is_published(*first));
  REQUIRE(is_published(*second));
  server.kill();
  CHECK(eventually([&] { return !first->publish(kTimeout); }));
  server.start();
  CHECK(is_published(*first));
  CHECK(is_published(*second));
  CHECK(finds(*first, {"127.0.0.1:1", "127.0.0.1:2"}));
}

TEST_CASE("a server that hangs is an error until it responds again") {
  const NatsServer server;
  NatsOptions options = options_for({&server});
  options.client.server_timeout = 500ms;
  const auto provider = node(1, options);
  REQUIRE(is_published(*provider));
  server.pause();
  const Status status = provider->publish(kTimeout);
  REQUIRE_FALSE(status);
  CHECK(status.error().is(ErrorCode::request_timeout));
  server.resume();
  CHECK(is_published(*provider));
  CHECK(finds(*provider, {"127.0.0.1:1"}));
}

TEST_CASE("a flush fails on a broken connection whose loss has not been noticed yet") {
  const NatsServer server;
  Result<nats::Client> client = fail(ErrorCode::unreachable);
  REQUIRE(eventually([&] {
    client = nats::Client::connect(options_for({&server}).client);
    return client.has_value();
  }));
  REQUIRE(client->flush(kTimeout));
  server.pause();  // Otherwise it would close the connection.
  break_writes_to(server);
  const Status flushed = client->flush(kTimeout);
  REQUIRE_FALSE(flushed);
  CHECK(flushed.error().is(ErrorCode::connection_lost));
}

TEST_CASE("a node finds a hundred others") {
  const NatsServer server;
  std::vector<std::unique_ptr<Provider>> nodes;
  Addresses addresses;
  for (int port = 1'000; port <= 1'100; ++port) {
    nodes.push_back(node(port, options_for({&server})));
    REQUIRE(is_published(*nodes.back()));
    addresses.push_back("127.0.0.1:" + std::to_string(port));
  }
  CHECK(finds(*nodes.front(), addresses));
}

TEST_CASE("responses that are repeated or that nobody understands are ignored") {
  const NatsServer server;
  const NatsOptions options = options_for({&server});
  const auto provider = node(1, options);
  REQUIRE(is_published(*provider));
  nats::Options raw = options.client;
  auto client = nats::Client::connect(raw);
  REQUIRE(client);
  const auto subscription = client->subscribe(options.subject, [&](const nats::Message& message) {
    // This is also a valid message, but of another kind: the request itself.
    for (const std::string& response : {std::string("\xff garbage"), message.data})
      CHECK(client->publish(message.reply_to, response));
  });
  REQUIRE(subscription);
  REQUIRE(client->flush(kTimeout));
  CHECK(finds(*provider, {"127.0.0.1:1"}));
}

TEST_CASE("nodes use another server if theirs has failed") {
  const std::string first_port = std::to_string(free_tcp_port());
  const std::string second_port = std::to_string(free_tcp_port());
  const auto cluster = [](const std::string& own, const std::string& other) {
    return "cluster { name: test, listen: 127.0.0.1:" + own +
           ", routes: [nats://127.0.0.1:" + other + "] }\n";
  };
  NatsServer first_server(cluster(first_port, second_port));
  const NatsServer second_server(cluster(second_port, first_port));
  const auto first = node(1, options_for({&first_server}));
  REQUIRE(is_published(*first));
  {
    // The servers know each other once a node of one finds a node of the other.
    const auto other = node(2, options_for({&second_server}));
    REQUIRE(is_published(*other));
    REQUIRE(finds(*first, {"127.0.0.1:1", "127.0.0.1:2"}));
  }
  const auto second = node(2, options_for({&first_server, &second_server}));
  REQUIRE(is_published(*second));
  CHECK(finds(*first, {"127.0.0.1:1", "127.0.0.1:2"}));
  first_server.kill();
  CHECK(is_published(*second));
  // The first server has told this node about the second one.
  CHECK(is_published(*first));
  CHECK(finds(*first, {"127.0.0.1:1", "127.0.0.1:2"}));
}

TEST_CASE("a node that is cancelled stops searching, and can still be withdrawn") {
  const NatsServer server;
  NatsOptions options = options_for({&server});
  options.response_time = kTimeout;
  const auto provider = node(1, options);
  REQUIRE(is_published(*provider));
  std::thread canceller([&] { provider->cancel(); });
  const auto found = provider->find(kTimeout);
  REQUIRE_FALSE(found);
  CHECK(found.error().is(ErrorCode::request_canceled));
  canceller.join();
  CHECK(provider->remove(kTimeout));
}

TEST_CASE("credentials are required by the server") {
  const NatsServer with_user("authorization { user: goakt, password: secret }\n");
  NatsOptions options = options_for({&with_user});
  CHECK(eventually([&] {
    const Status status = publish_error(options);
    return !status && status.error().is(ErrorCode::permission_denied);
  }));
  options.client.username = "goakt";
  options.client.password = "secret";
  CHECK(publish_error(options));

  const NatsServer with_token("authorization { token: secret }\n");
  options = options_for({&with_token});
  options.client.token = "secret";
  CHECK(is_published(*node(1, options)));
}

TEST_CASE("a subject that the server does not permit is an error") {
  const NatsServer server(
      "authorization { users: [ { user: a, password: b, permissions: { subscribe: x } } ] }\n");
  NatsOptions options = options_for({&server});
  options.client.username = "a";
  options.client.password = "b";
  CHECK(eventually([&] {
    const Status status = publish_error(options);
    return !status && status.error().is(ErrorCode::permission_denied);
  }));
}

TEST_CASE("the certificates of server and client are verified") {
  const TestFolder folder;
  const net::Identity authority("CA");
  const net::Identity server_identity("server", &authority, "IP:127.0.0.1");
  const net::Identity client_identity("client", &authority);
  const std::string ca = folder.write("ca.pem", authority.certificate());
  const auto write = [&](const std::string& name, const net::Identity& identity) {
    return std::pair(folder.write(name + ".pem", identity.certificate()),
                     folder.write(name + ".key", identity.key()));
  };
  const auto [server_cert, server_key] = write("server", server_identity);
  const auto [client_cert, client_key] = write("client", client_identity);
  const NatsServer server("tls { cert_file: \"" + server_cert + "\", key_file: \"" + server_key +
                          "\", ca_file: \"" + ca + "\", verify: true }\n");
  NatsOptions options = options_for({&server});
  options.client.tls.ca_file = ca;
  options.client.tls.cert_file = client_cert;
  options.client.tls.key_file = client_key;
  CHECK(is_published(*node(1, options)));

  NatsOptions others = options;
  others.client.tls.ca_file = client_cert;
  CHECK_FALSE(publish_error(others));
  others = options;
  others.client.tls.server_name = "another-host";
  CHECK_FALSE(publish_error(others));
  others = options;
  others.client.tls.cert_file = others.client.tls.key_file = {};
  CHECK_FALSE(publish_error(others));
}

TEST_CASE("a server with a host name must prove that name instead of its address") {
  const TestFolder folder;
  for (const std::string subject : {"DNS:localhost", "IP:127.0.0.1"}) {
    const net::Identity identity("server", nullptr, subject.c_str());
    const std::string certificate = folder.write("server.pem", identity.certificate());
    const NatsServer server("tls { cert_file: \"" + certificate + "\", key_file: \"" +
                            folder.write("server.key", identity.key()) + "\" }\n");
    NatsOptions options = options_for({&server});
    options.client.tls.ca_file = certificate;
    const bool has_name = subject == "DNS:localhost";
    // This also waits for the server.
    if (!has_name) REQUIRE(is_published(*node(1, options)));
    const std::string url = server.url();
    options.client.servers = {"localhost" + url.substr(url.rfind(':'))};
    CHECK((has_name ? is_published(*node(1, options)) : !publish_error(options)));
  }
}

TEST_CASE("a certificate can be replaced while the node runs") {
  const TestFolder folder;
  const auto write = [&] {
    const net::Identity identity("server", nullptr, "IP:127.0.0.1");
    folder.write("server.key", identity.key());
    return folder.write("server.pem", identity.certificate());
  };
  const std::string certificate = write();
  NatsServer server("tls { cert_file: \"" + certificate + "\", key_file: \"" +
                    (folder.path() / "server.key").string() + "\" }\n");
  NatsOptions options = options_for({&server});
  options.client.tls.ca_file = certificate;
  const auto provider = node(1, options);
  REQUIRE(is_published(*provider));
  server.kill();
  write();
  server.start();
  CHECK(is_published(*provider));
  CHECK(finds(*provider, {"127.0.0.1:1"}));
}

TEST_CASE("errors name their cause, but no password") {
  NatsOptions options;
  options.client.servers = {"nats://127.0.0.1:" + std::to_string(free_tcp_port())};
  Status status = publish_error(options);
  REQUIRE_FALSE(status);
  CHECK(status.error().is(ErrorCode::unreachable));

  options.client.servers = {"nats://user:secret@127.0.0.1:4222"};
  status = publish_error(options);
  REQUIRE_FALSE(status);
  CHECK(status.error().is(ErrorCode::invalid_argument));
  CHECK(status.error().message().find("secret") == std::string::npos);

  options.client.servers = {"http://127.0.0.1:4222"};
  status = publish_error(options);
  REQUIRE_FALSE(status);
  CHECK(status.error().is(ErrorCode::invalid_argument));
}

}  // namespace nats_test
