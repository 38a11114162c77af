#pragma once

#include "goakt/actor/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/net/function.h"
#include "goakt/remoting/client.h"
#include "goakt/remoting/internal/client_connection.h"
#include "goakt/remoting/internal/connection_pool.h"
#include "goakt/remoting/internal/connector.h"
#include "goakt/remoting/internal/lane.h"
#include "goakt/remoting/internal/outbox.h"
#include "goakt/remoting/internal/tell_order.h"
#include "goakt/remoting/transport.h"
#include "goakt/wire/serializers.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace google::protobuf {
class MessageLite;
}

namespace goakt::wire {
struct Metadata;
}

namespace goakt::remoting {

// The outbound side of remoting for one peer. Tells share one connection and keep their order; up
// to ClientOptions::max_frames_in_flight frames are in flight. Asks share a second
// connection and other requests a third; with a legacy peer, each takes one from a pool.
// An ask waits until the earlier tells for its actor have been acknowledged.
//
// A frame that is not acknowledged is not sent again, because the peer may have delivered it. Its
// messages become dead letters.
//
// Thread-safe.
class RemoteEndpoint final : public RemoteRoute,
                             public std::enable_shared_from_this<RemoteEndpoint> {
 public:
  RemoteEndpoint(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer, ClientOptions options,
                 std::string host, std::uint16_t port);

  Status deliver(const Address& to, Envelope* message) override;
  Status deliver_held(const Address& to, Envelope* message) override;
  Status deliver_or_return(const Address& to, Message& ask,
                           std::function<void(Message)> on_missing) override;
  void watch(const Address& actor, const Pid& watcher, std::function<void(Status)> done) override;
  void unwatch(const Address& actor, const Pid& watcher) override;
  void command(const Address& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) override;

  // See Lane::call.
  void call(net::Bytes frame, TimePoint deadline, ClientConnection::ResponseHandler on_response);
  // The same on the connection of tells, with their timeout. The peer must respond at once.
  void call_with_tells(net::Bytes frame, ClientConnection::ResponseHandler on_response);

  // See Client::lost_connections.
  std::uint64_t lost_connections() const { return lost_connections_; }

  void add_stats(ClientStats& sums);

  // Rejects further messages and waits until `deadline` for queued ones to be acknowledged. The
  // remaining messages become dead letters.
  void close(TimePoint deadline);

 private:
  enum class LinkState : std::uint8_t { down, dialing, up };

  struct Call {
    net::Bytes frame;
    ClientConnection::ResponseHandler on_response;
  };

  using ConnectionPtr = std::shared_ptr<ClientConnection>;

  Status tell(const Address& to, const Message& message, bool is_limited);
  // Sends a request whose response has no content. `metadata` may be null.
  void request(const google::protobuf::MessageLite& request, const wire::Metadata* metadata,
               TimePoint deadline, std::string_view response_type,
               std::function<void(Status)> done);

  // Sends a request with metadata on that lane when the earlier tells for `actor` have been
  // acknowledged or have become dead letters. The wait ends at `expiry`, and counts towards
  // `deadline`. Errors: those of Lane::call.
  void call_after_tells(Lane& lane, const Address& actor, wire::Buffer frame, TimePoint deadline,
                        TimePoint expiry, ClientConnection::ResponseHandler on_response);
  void schedule_expiry() GOAKT_REQUIRES(mutex_);
  void flush_actor(const Address& actor, Duration timeout, std::function<void(Status)> done);
  void finish_tells(std::size_t count);

  // Returns true if a frame should be sent now.
  bool should_flush() const GOAKT_REQUIRES(mutex_);
  // Returns true if the peer has been found to speak duplex since the connection was opened.
  bool is_outdated() const GOAKT_REQUIRES(mutex_);
  void dial();
  void connected(Result<ConnectionPtr> made);
  void disconnected();
  // Call these on the thread of `connection`. The one that replaces it may have another thread.
  void send(ClientConnection& connection, Call call) const;
  // Sends frames until should_flush() is false, or the connection has ended.
  void flush(ClientConnection& connection);
  void on_tell_acknowledged(const ClientConnection& connection, std::shared_ptr<TellFrame> frame,
                            Result<std::string_view> response);

  void post_flush(const ConnectionPtr& connection);
  // Also lets the calls fail that wait for a connection.
  void dead_letter_queued(const Error& why);
  void dead_letter_frame(const TellFrame& frame, const Error& why);

  const RemoteAccess runtime_;
  const ClientOptions options_;
  const std::string host_;
  const std::uint16_t port_;
  const std::shared_ptr<ConnectionPool> pool_;
  const std::shared_ptr<Connector> connector_;
  const std::shared_ptr<Lane> asks_;
  const std::shared_ptr<Lane> requests_;
  std::atomic<std::uint64_t> lost_connections_{0};
  std::atomic<std::uint64_t> failed_tells_{0};

  Mutex mutex_;
  CondVar frames_done_;
  Outbox outbox_ GOAKT_GUARDED_BY(mutex_);
  // The path of the most recent sender, because consecutive messages often have the same one.
  Pid last_sender_ GOAKT_GUARDED_BY(mutex_);
  std::string last_sender_path_ GOAKT_GUARDED_BY(mutex_);
  // The connection of tells. It is null unless the link is up.
  LinkState link_ GOAKT_GUARDED_BY(mutex_) = LinkState::down;
  ConnectionPtr connection_ GOAKT_GUARDED_BY(mutex_);
  // Those of call_with_tells(), while the link is being dialed.
  std::vector<Call> calls_ GOAKT_GUARDED_BY(mutex_);
  std::size_t frames_in_flight_ GOAKT_GUARDED_BY(mutex_) = 0;
  TellOrder order_ GOAKT_GUARDED_BY(mutex_);
  bool is_expiry_scheduled_ GOAKT_GUARDED_BY(mutex_) = false;
  // flush() is running or has been posted.
  bool is_flushing_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::remoting
