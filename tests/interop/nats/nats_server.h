#pragma once

#include "goakt/base/clock.h"
#include "tests/interop/server_process.h"
#include "tests/skip.h"

#include <chrono>
#include <string>
#include <thread>

namespace goakt::nats {

// Generous, because the machine may be busy.
constexpr Duration kTimeout = std::chrono::seconds(60);

// A real server on loopback.
class NatsServer {
 public:
  // `settings` are those of a configuration file.
  explicit NatsServer(const std::string& settings = {}, const std::string& ip = "127.0.0.1")
      : address_(ip + ":" + std::to_string(free_tcp_port())),
        file_(folder_.write("nats.conf", "listen: \"" + address_ + "\"\n" + settings)) {
    testing::require_program("nats-server", "nats-server");
    start();
  }

  void start() { process_.start({"nats-server", "-c", file_}, folder_.path() / "log"); }

  void kill() { process_.kill(); }

  void pause() const { process_.pause(); }

  void resume() const { process_.resume(); }

  std::string url() const { return "nats://" + address_; }

 private:
  const TestFolder folder_;
  const std::string address_;
  const std::string file_;
  ServerProcess process_;
};

// Repeats a call until it returns true.
template <class Call>
bool eventually(Call is_done) {
  const TimePoint limit = SystemClock::instance().now() + kTimeout;
  while (SystemClock::instance().now() < limit) {
    if (is_done()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return false;
}

}  // namespace goakt::nats
