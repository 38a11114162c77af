#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/address.h"
#include "goakt/base/mutex.h"
#include "goakt/remote/duplex/message.h"
#include "goakt/remote/internal/backlog.h"
#include "goakt/remote/internal/client_connection.h"
#include "goakt/remote/internal/connector.h"
#include "goakt/remote/internal/link.h"
#include "goakt/remote/internal/tell_buffer.h"
#include "goakt/remote/internal/tell_order.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/metadata.h"
#include "goakt/remote/wire/payload.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::remote {

// Sends the tells for one peer, in order and in batches of one frame each. Up to
// ClientOptions::max_frames_in_flight frames are in flight. A frame that is not acknowledged is not
// sent again, because the peer may have delivered it; its messages become dead letters.
//
// If the peer is a goaktd and a receiver's mailbox is full, the peer sends that tell back, and also
// the following tells for the same receiver. They are then sent again from a Backlog for that
// receiver, so that they delay no other receiver.
//
// Thread-safe.
class TellSender final : public std::enable_shared_from_this<TellSender> {
 public:
  TellSender(const RemoteAccess& runtime, const ClientOptions& options,
             std::shared_ptr<Connector> connector, std::shared_ptr<Link> link);

  // Errors: those of TellBuffer::add; remoting_disabled after drain().
  [[nodiscard]] Status tell(const Address& to, const Pid& sender,
                            const wire::OutgoingPayload& payload,
                            std::span<const wire::Header> headers, bool is_limited);
  // Sends the messages in the body of a RemoteTellRequest that this node has accepted earlier.
  void tell_accepted(std::string_view body);

  // Returns false if a request for that actor cannot overtake a tell.
  bool has_pending_tells(const Address& receiver);
  // Resumes the request when the earlier tells for that actor are in its mailbox or have become
  // dead letters, or at its expiry; possibly before it returns.
  void after_tells(const Address& receiver, TellOrder::Request request);
  // Returns true if so many requests wait that further ones for that actor should fail.
  bool holds_too_many_requests(const Address& receiver);

  // As Client::mark_tells. Returns an empty function if that sender has no tells on their way.
  std::function<bool()> mark_tells(const std::string& sender);
  // As Client::mark_all_tells, for the addresses of this peer.
  std::function<bool(const Address&)> mark_all_tells();

  // Returns true if nothing is queued or in flight, and frees the buffers then.
  bool release_if_idle();

  // Returns the number of tells that have become dead letters.
  std::uint64_t failed_tells() const { return failed_tells_; }

  void add_stats(ClientStats& sums);
  // Appends the receivers for which a tell has waited since that time, or longer.
  void add_congested(TimePoint since, std::vector<std::string>& receivers);

  // Rejects further tells, and waits until `deadline` for the others to be acknowledged.
  void drain(TimePoint deadline);
  // The remaining tells become dead letters.
  void close();

 private:
  using FramePtr = std::shared_ptr<TellFrame>;
  using Requests = std::vector<TellOrder::Request>;

  // Returns true if a frame should be sent now. The caller must then bring about a flush().
  bool claim_flush() GOAKT_REQUIRES(mutex_);
  // Returns true if a response is due on `connection_`.
  bool is_in_flight() const GOAKT_REQUIRES(mutex_);
  void request_flush();

  // Call these on the thread of `connection`. The one that replaces it may have another thread.
  void flush(ClientConnection& connection);
  void on_acknowledged(ClientConnection& connection, FramePtr frame,
                       const Result<duplex::Message>& response);
  void take_back(const TellFrame& frame, const std::vector<std::uint32_t>& returned);
  void resend(ClientConnection& connection, const std::string& receiver);
  void on_resent(ClientConnection& connection, const std::string& receiver, const TellFrame& frame,
                 const Result<duplex::Message>& response);

  // Also drops the receivers that the peer does not have from the cache of names.
  Status read_response(const TellFrame& frame, const Result<duplex::Message>& response,
                       std::vector<std::uint32_t>* returned = nullptr);
  // For the tells of the frame to those of the `missing` receivers that are grains.
  void follow_missed(const TellFrame& frame, const std::set<std::string_view>& missing);

  // Returns true if the backlogs leave room for a tell to that receiver.
  bool admits(std::string_view receiver, std::size_t bytes) const GOAKT_REQUIRES(mutex_);
  bool has_backlog_of(std::string_view sender) const GOAKT_REQUIRES(mutex_);
  // Takes the request and returns true if the backlog of its receiver has tells that precede it.
  bool hold_behind_backlog(TellOrder::Request& request) GOAKT_REQUIRES(mutex_);

  // Notes that tells of the tell buffer have ended, and returns the requests that may follow them
  // now.
  Requests take_due_requests(std::size_t finished_tells) GOAKT_REQUIRES(mutex_);
  void schedule_expiry() GOAKT_REQUIRES(mutex_);
  void dead_letter_queued(const Error& why);
  void dead_letter(const TellFrame& frame, const Error& why);

  const RemoteAccess runtime_;
  const TellBuffer::Limits limits_;
  const std::size_t max_frames_in_flight_;
  const Duration timeout_;
  const std::shared_ptr<Connector> connector_;
  const std::shared_ptr<Link> link_;
  std::atomic<std::uint64_t> failed_tells_{0};

  Mutex mutex_;
  CondVar frames_done_;
  TellBuffer buffer_ GOAKT_GUARDED_BY(mutex_);
  // The path of the most recent sender, because consecutive messages often have the same one.
  Pid last_sender_ GOAKT_GUARDED_BY(mutex_);
  std::string last_sender_path_ GOAKT_GUARDED_BY(mutex_);
  std::size_t last_sender_slot_ GOAKT_GUARDED_BY(mutex_) = TellOrder::slot_of_sender({});
  // A sender has had an address that GoAkt (Go) cannot parse.
  bool has_long_senders_ GOAKT_GUARDED_BY(mutex_) = false;
  // All frames in flight are on this connection. It is only compared.
  const ClientConnection* connection_ GOAKT_GUARDED_BY(mutex_) = nullptr;
  std::size_t frames_in_flight_ GOAKT_GUARDED_BY(mutex_) = 0;  // of the tell buffer
  TellOrder order_ GOAKT_GUARDED_BY(mutex_);
  // By the address of the receiver. Each has one frame in flight or is in `resends_`, which is
  // empty unless a frame of the tell buffer is in flight.
  std::map<std::string, Backlog, std::less<>> backlogs_ GOAKT_GUARDED_BY(mutex_);
  std::vector<std::string> resends_ GOAKT_GUARDED_BY(mutex_);
  std::size_t backlog_bytes_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::uint64_t backlog_tells_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::uint64_t last_backlog_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool is_expiry_scheduled_ GOAKT_GUARDED_BY(mutex_) = false;
  // flush() is running or has been requested.
  bool is_flushing_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_draining_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::remote
