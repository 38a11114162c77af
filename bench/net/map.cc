// C4: one member of the distributed map, with one client on loopback and values of 64 bytes.

#include "bench/net/second_process.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/dmap/resp.h"

#include <cstdlib>
#include <fstream>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <optional>
#include <sys/socket.h>

namespace goakt::bench {

namespace {

constexpr std::uint64_t kSingle = 10'000;
constexpr std::uint64_t kPipelined = 100'000;
constexpr std::uint64_t kPerWrite = 64;
constexpr const char* kMap = "goakt.dmap";

struct ServerAddress {
  std::uint16_t port = 0;
  pid_t process = 0;
};

void serve(int in, int out) {
  const auto service = must(dmap::MapService::open({}));
  const net::Endpoint& local = service->local();
  service->run(dmap::MemberRecord::make(local.to_string(), 1, "{}"));
  service->start();
  const ServerAddress address{local.port(), ::getpid()};
  if (::write(out, &address, sizeof address) != sizeof address) return;
  char end = 0;
  (void)!::read(in, &end, 1);
}

// The member that is measured: that of the environment variable GOAKT_BENCH_MAP (PORT:PROCESS),
// which bench/peers/olric sets, or one of our own.
class Server {
 public:
  Server() {
    if (const char* other = std::getenv("GOAKT_BENCH_MAP")) {
      char* end = nullptr;
      address_.port = static_cast<std::uint16_t>(std::strtoul(other, &end, 10));
      address_.process = static_cast<pid_t>(std::strtol(end + 1, nullptr, 10));
      return;
    }
    own_.emplace(serve);
    if (::read(own_->in(), &address_, sizeof address_) != sizeof address_)
      give_up(Error(ErrorCode::internal, "the member has not started"));
  }

  std::uint16_t port() const { return address_.port; }

  // Resident memory in bytes.
  double memory() const {
    std::ifstream file("/proc/" + std::to_string(address_.process) + "/statm");
    double total = 0;
    double resident = 0;
    file >> total >> resident;
    return resident * static_cast<double>(::sysconf(_SC_PAGESIZE));
  }

 private:
  std::optional<SecondProcess> own_;
  ServerAddress address_;
};

class Client {
 public:
  explicit Client(std::uint16_t port) : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(port);
    const int yes = 1;
    ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    if (::connect(socket_, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
      give_up(Error(ErrorCode::unreachable, "cannot connect to the member"));
  }

  ~Client() { ::close(socket_); }

  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Sends requests in one write and waits for their replies, each of which has `reply_size` bytes.
  void exchange(const std::string& requests, std::size_t replies, std::size_t reply_size) {
    for (std::size_t sent = 0; sent < requests.size();) {
      const auto written = ::write(socket_, requests.data() + sent, requests.size() - sent);
      if (written <= 0) give_up(Error(ErrorCode::connection_lost));
      sent += static_cast<std::size_t>(written);
    }
    received_.resize(replies * reply_size);
    for (std::size_t got = 0; got < received_.size();) {
      const auto read = ::read(socket_, received_.data() + got, received_.size() - got);
      if (read <= 0) give_up(Error(ErrorCode::connection_lost));
      got += static_cast<std::size_t>(read);
    }
    if (received_[0] == '-') give_up(Error(ErrorCode::internal, received_));
  }

 private:
  int socket_;
  std::string received_;
};

std::string key(std::uint64_t number) {
  return "actors::bench-" + std::to_string(number);
}

// Sends the requests in groups. `request` makes the request for a number.
template <class Request>
void pipeline(Client& client, std::uint64_t count, std::size_t reply_size, Request request) {
  for (std::uint64_t i = 0; i < count;) {
    std::string requests;
    std::uint64_t group = 0;
    for (; group < kPerWrite && i < count; ++group, ++i) requests += request(i);
    client.exchange(requests, group, reply_size);
  }
}

// Reports the rates of requests one by one and in groups.
template <class Request>
void measure(Run& run, Client& client, std::size_t reply_size, Request request) {
  run.report_rate("", "op/s", kSingle, [&](std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i) client.exchange(request(i), 1, reply_size);
  });
  run.report_rate("pipelined", "op/s", kPipelined,
                  [&](std::uint64_t count) { pipeline(client, count, reply_size, request); });
}

std::string put(std::uint64_t number) {
  static const std::string value(64, 'v');
  return dmap::encode_request({"dm.put", kMap, key(number), value});
}

}  // namespace

GOAKT_BENCHMARK("map-put",
                "C4: a client writes entries of the distributed map, one by one and 64 "
                "per write; memory of an entry") {
  const Server server;
  Client client(server.port());
  const double before = server.memory();
  measure(run, client, std::string_view("+OK\r\n").size(), put);
  run.report("rss", (server.memory() - before) / static_cast<double>(run.count(kPipelined)),
             "B/entry");
}

GOAKT_BENCHMARK("map-get",
                "C4: a client reads entries of the distributed map, one by one and 64 "
                "per write") {
  const Server server;
  Client client(server.port());
  pipeline(client, run.count(kPipelined), std::string_view("+OK\r\n").size(), put);
  measure(run, client, std::string_view("$64\r\n\r\n").size() + 64, [](std::uint64_t number) {
    return dmap::encode_request({"dm.get", kMap, key(number)});
  });
}

}  // namespace goakt::bench
