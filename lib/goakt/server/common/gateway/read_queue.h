#pragma once

#include "goakt/net/loop.h"

#include <array>
#include <chrono>
#include <cstdint>
#include <deque>

namespace goakt::server {

// Runs blocking reads of events on a loop that has a thread of its own. Their classes take turns,
// and the other tasks of the loop run between the rounds. Call it on the loop, which must stop
// before the queue is destroyed.
class ReadQueue {
 public:
  enum class Class : std::uint8_t {
    live,      // for followers that had all events until now
    catch_up,  // for other followers
    page,      // for requests that do not follow
    join,      // for requests that begin to follow
  };

  // A turn ends with the read that exceeds this time.
  static constexpr std::chrono::milliseconds kTurn{1};

  explicit ReadQueue(const net::Loop& loop) : loop_(loop) {}

  void add(Class of, net::Loop::Task read);

 private:
  void schedule();
  void run_round();

  const net::Loop loop_;
  std::array<std::deque<net::Loop::Task>, 4> queues_;
  bool is_scheduled_ = false;
};

}  // namespace goakt::server
