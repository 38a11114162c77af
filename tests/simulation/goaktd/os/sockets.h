#pragma once

#include "tests/simulation/goaktd/os/files.h"
#include "tests/simulation/goaktd/os/network.h"

#include <chrono>
#include <deque>
#include <memory>
#include <string>
#include <utility>

// TCP and UDP on the Network. Their buffers have no limit, so a write never waits.
namespace sim::os {

class Socket : public File {
 public:
  Socket(Host& host, int protocol) : host_(host), protocol_(protocol) {}

  long bind(Endpoint local);
  void close() override;

  Endpoint local() const { return local_; }

 protected:
  // Returns the socket that gets a packet for that endpoint, or null.
  Socket* receiver_at(const Host& host, Endpoint endpoint) const;

  // Returns false if the host has lost its power since the socket was opened.
  bool exists() const { return boot_ == host_.boot; }

  Host& host_;
  const int boot_ = host_.boot;
  const int protocol_;
  Endpoint local_;
};

class UdpSocket final : public Socket {
 public:
  explicit UdpSocket(Host& host);

  short readiness() const override { return packets_.empty() ? POLLOUT : POLLIN | POLLOUT; }

  long send_to(std::string_view bytes, Endpoint to);
  long receive_from(std::span<char> buffer, Endpoint& from);

 private:
  std::deque<std::pair<Endpoint, std::string>> packets_;
};

// A listener, or one end of a connection. As in Linux, what is lost is sent again after a delay
// that doubles, so a connection can stay silent for long after its link has returned.
class TcpSocket final : public Socket {
 public:
  struct Options {
    Duration user_timeout{};  // zero: the default of Linux
    bool keeps_alive = false;
    Duration keep_alive_interval = std::chrono::hours(2);
    int keep_alive_probes = 9;
    bool resets_on_close = false;
  };

  explicit TcpSocket(Host& host);
  // Returns both ends of a connection within the host.
  static std::pair<std::shared_ptr<TcpSocket>, std::shared_ptr<TcpSocket>> make_pair(Host& host);

  short readiness() const override;
  long read(std::span<char> buffer) override;
  long write(std::string_view bytes) override;
  void close() override;

  long peek(std::span<char> buffer);

  void listen() { state_ = State::listening; }

  // Returns null if no connection waits.
  std::shared_ptr<TcpSocket> accept();
  long connect(Endpoint remote);
  void shut_down(int how);

  Endpoint remote() const { return remote_; }

  int take_error() { return std::exchange(error_, 0); }

  const Options& options() const { return options_; }

  void set_options(const Options& options);

 private:
  enum class State : std::uint8_t { unconnected, listening, connecting, connected, ended };

  std::shared_ptr<TcpSocket> self() {
    return std::static_pointer_cast<TcpSocket>(shared_from_this());
  }

  void link(TcpSocket& peer);
  void start_sending();
  void send(Duration retry_delay, TimePoint deadline);
  void arrive_at_listener();
  void arrive_at_peer();
  void keep_alive(int options_version, int failures);
  void respond(std::function<void()> response);
  void end(int error);

  State state_ = State::unconnected;
  Options options_;
  int options_version_ = 0;
  Endpoint remote_;
  Host* remote_host_ = nullptr;
  std::weak_ptr<TcpSocket> peer_;
  std::deque<std::shared_ptr<TcpSocket>> backlog_;
  std::string unsent_;
  std::string unread_;
  bool is_sending_ = false;
  bool has_ended_output_ = false;
  bool has_ended_input_ = false;
  bool is_closed_ = false;
  int error_ = 0;
};

}  // namespace sim::os
