#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/net/alarm.h"
#include "goakt/remote/duplex/message.h"
#include "goakt/remote/internal/client_connection.h"
#include "goakt/remote/internal/link.h"
#include "goakt/remote/internal/tell_sender.h"
#include "goakt/remote/peer_client.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::remote {

// Delivers the messages of death watch (watch, unwatch and Terminated) to one peer. Thread-safe.
//
// If the peer is a goaktd, the messages arrive once and in order: they are numbered and sent in
// batches, and each batch is sent again until the peer acknowledges it. The caller of send() gives
// each message a lifetime. A message that is still undelivered after that time is dropped, unless
// the peer is a member of the cluster. If the peer is not a goaktd, each message is sent once, as a
// plain request or tell.
//
// At most one batch is in flight, which gives this object the following states:
//
//   idle ──> sending ──> idle
//              │  ^
//              v  │  retry after a pause, or when another message is queued
//             failed
class SystemMessages final : public std::enable_shared_from_this<SystemMessages> {
 public:
  // Beyond this number of messages, further ones fail with remote_send_backpressure.
  static constexpr std::size_t kMaxPending = 1'000'000;
  // The limits of a batch, which fits into the smallest frame. A larger message is sent alone.
  static constexpr std::size_t kMaxBatchMessages = 256;
  static constexpr std::size_t kMaxBatchBytes = 8 * 1024;

  // `node` is HOST:PORT of the peer.
  SystemMessages(const RemoteAccess& runtime, const ClientOptions& options, std::string node,
                 std::shared_ptr<Link> link, std::shared_ptr<TellSender> tells);

  // Sends the frame of a request. Calls `on_response` once, on any thread, unless the frame has
  // become a plain tell.
  void send(std::string frame, Duration lifetime, ClientConnection::ResponseHandler on_response);

  // Finds out whether the peer responds, and which process it is (report_node_response).
  // A peer that is not a goaktd gets the frame `plain` instead. Calls `done` once, on any thread.
  // Error: unreachable.
  void probe(std::string plain, TimePoint deadline, std::function<void(Status)> done);

  bool is_idle();
  void add_stats(ClientStats& sums);

  // Waits until all messages are delivered, an attempt fails or `deadline` passes. The others fail.
  void close(TimePoint deadline);

 private:
  enum class State : std::uint8_t { idle, sending, failed };

  struct Entry {
    std::uint64_t number;
    std::string frame;
    TimePoint queued;
    TimePoint expiry;
    ClientConnection::ResponseHandler on_response;
  };

  using Entries = std::list<Entry>;

  // Sends the oldest messages, unless a batch is in flight.
  void send_batch();
  void on_response(Entries batch, const Result<duplex::Message>& response);
  void report_process(std::uint64_t process, std::uint64_t losses);
  // Call it for a message that is given up while this node keeps running.
  void count_if_terminated(std::string_view frame) const;
  void retry_later(Entries batch, const Error& why);
  void schedule_retry(TimePoint time) GOAKT_REQUIRES(mutex_);
  void send_plainly(Entries batch);
  void give_up(Entries entries, const Error& why);

  const RemoteAccess runtime_;
  const Duration attempt_timeout_;
  const Duration plain_timeout_;
  const std::string node_;
  const std::uint64_t id_;
  const std::shared_ptr<Link> link_;
  const std::shared_ptr<TellSender> tells_;
  std::atomic<std::uint64_t> failed_{0};

  Mutex mutex_;
  CondVar settled_;
  State state_ GOAKT_GUARDED_BY(mutex_) = State::idle;
  Entries queued_ GOAKT_GUARDED_BY(mutex_);  // behind the batch in flight
  std::size_t in_flight_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::uint64_t last_number_ GOAKT_GUARDED_BY(mutex_) = 0;
  // No message expires before this time.
  TimePoint next_expiry_ GOAKT_GUARDED_BY(mutex_) = TimePoint::max();
  // The first of the attempts that have failed since the last response.
  std::optional<TimePoint> failing_since_ GOAKT_GUARDED_BY(mutex_);
  net::Alarm retry_ GOAKT_GUARDED_BY(mutex_);
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::remote
