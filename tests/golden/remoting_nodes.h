#pragma once

#include "goakt/actor/system.h"
#include "goakt/net/compression/compression.h"
#include "goakt/net/loop.h"
#include "goakt/remote/server.h"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

// Nodes with the actors and settings of the recorded ones (see remoting/README.md). Their actors
// have the recorded addresses, but the servers listen on other ports.
namespace golden {

class Node {
 public:
  Node(int port, const goakt::net::LoopGroup& loops);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  goakt::ActorSystem& system() { return *system_; }

  int port() const { return port_; }

  // The endpoint on which the server listens.
  const goakt::net::Endpoint& local() const { return server_->local(); }

  goakt::net::Compression compression() const { return compression_; }

  // Brings the actors into the state in which the exchange was recorded. `requests` is a list of
  // the contents of its requests.
  void prepare(const std::string& exchange, const nlohmann::json& requests);

 private:
  void spawn_actors();
  void spawn(const char* name);
  void spawn_child(const char* name);
  void panic(const char* name);
  void suspend(const char* name);
  void give_stash(int messages);

  int port_;
  goakt::net::Compression compression_ = goakt::net::Compression::none;
  std::unique_ptr<goakt::ActorSystem> system_;
  std::unique_ptr<goakt::remote::Server> server_;
  int stashed_ = 0;
  bool is_reinstated_ = false;  // the actor "sus2"
};

// What a client has received.
struct Received {
  std::vector<std::string> frames;
  bool is_closed = false;
};

enum class Until : std::uint8_t { response, closed };

// Sends the requests and waits until `count` responses have been received or, as requested, until
// the server has closed the connection.
Received exchange(const goakt::net::Loop& loop, const Node& node,
                  const std::vector<std::string>& requests, Until until, std::size_t count = 1);

}  // namespace golden
