#pragma once

#include "goakt/remote/transport.h"
#include "goakt/testkit/cluster/world.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace goakt::testkit {

// The simulated TCP connections of one node of a TestCluster. Their bytes travel over simulated
// network links (Channel), which add latency and are subject to network partitions.
class Sockets final : public remote::Dialer, public std::enable_shared_from_this<Sockets> {
 public:
  // The processes that accept connections, by HOST:PORT.
  using Listeners = std::map<std::string, Sockets*>;
  using Accept = std::function<void(std::unique_ptr<remote::Transport>)>;

  // `world` and `listeners` must outlive it.
  Sockets(World& world, Listeners& listeners, Machine machine, Duration dial_timeout)
      : world_(world), listeners_(listeners), machine_(machine), dial_timeout_(dial_timeout) {}

  void listen(const std::string& address, Accept accept);
  // Drops the bytes that have not arrived, resets the connections, and runs no more tasks. It must
  // be called, because connections and their handlers own each other.
  void close();

  void dial(const std::string& host, std::uint16_t port,
            net::Function<void(Result<std::unique_ptr<remote::Transport>>)> done) override;

 private:
  class End;
  class Stream;

  // Returns false after close().
  bool post(Duration delay, World::Task task);

  World& world_;
  Listeners& listeners_;
  const Machine machine_;
  const Duration dial_timeout_;
  Accept accept_;
  std::vector<std::shared_ptr<End>> ends_;  // that are open
  bool is_closed_ = false;
};

}  // namespace goakt::testkit
