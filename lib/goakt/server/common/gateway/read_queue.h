#pragma once

#include "goakt/net/loop.h"
#include "goakt/server/common/gateway/event_reader.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace goakt::server {

// A queue of blocking reads of events from the database. It runs them in batches, on an event loop
// that has a thread of its own. Each read has a Class, and the classes are served round robin, so
// that none starves. Other tasks of the loop run between the rounds. Call it on that loop, which
// must stop before the queue is destroyed.
class ReadQueue {
 public:
  enum class Class : std::uint8_t {
    live,      // for followers that had all events until now
    catch_up,  // for other followers
    page,      // for requests that do not follow
    join,      // for requests that begin to follow
  };

  struct Read {
    storage::EventQuery query;
    EventReader::Done done;
  };

  // Called when a batch is formed. Returns nothing if the read is no longer needed.
  using Prepare = net::Function<std::optional<Read>()>;
  // Performs the first reads of a batch, at least one, and returns their number.
  using Perform = net::Function<std::size_t(Class, std::span<Read>)>;

  // A turn ends with the request that exceeds this time.
  static constexpr std::chrono::milliseconds kTurn{1};

  ReadQueue(const net::Loop& loop, Perform perform) : loop_(loop), perform_(std::move(perform)) {}

  void add(Class of, Prepare prepare);

 private:
  // The waiting reads of one Class, and the batch of them that is in progress.
  struct Lane {
    // Forms the next batch if the last one is done. Returns false if there is nothing to read.
    bool fill_batch();

    std::vector<Read> batch;
    std::deque<Prepare> waiting;
  };

  void schedule();
  void run_round();

  const net::Loop loop_;
  Perform perform_;
  std::array<Lane, 4> lanes_;
  bool is_scheduled_ = false;
};

}  // namespace goakt::server
