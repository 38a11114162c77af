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

// A queue of blocking database reads that fetch the events of durable grains. It runs the reads in
// batches, on an event loop with a dedicated thread. The reads are divided into categories (Class),
// which are served round robin, so that none starves. Other tasks of the loop run between the
// rounds.
//
// Call all methods on that loop. The loop must stop before the queue is destroyed.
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
  // The part of a ReadQueue for one category of reads (Class). It holds the reads that are waiting,
  // and the batch that is in progress.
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
