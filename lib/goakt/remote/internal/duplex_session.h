#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/net/connection.h"
#include "goakt/remote/duplex/channel.h"
#include "goakt/remote/internal/duplex_stream.h"
#include "goakt/remote/internal/handler_context.h"
#include "goakt/remote/internal/handlers/connection_handles.h"
#include "goakt/remote/internal/tell_stream.h"
#include "goakt/remote/request.h"
#include "goakt/remote/transport.h"

#include <atomic>
#include <deque>
#include <memory>
#include <string>
#include <vector>

namespace goakt::remote {

// The server side of a duplex connection after the handshake. It delivers asks to actors, and
// passes other requests to the handler that is registered for their type. Asks and requests run
// concurrently.
//
// Tells are delivered in order. While a tell waits for room in a mailbox, the session withholds the
// flow-control credit for it and for the following tells, which slows the sender down. If the
// sender is a goaktd, the session sends such a tell back instead (see TellStream).
//
// It runs on the connection's thread; post() is thread-safe.
class DuplexSession final : public net::ConnectionHandler,
                            public std::enable_shared_from_this<DuplexSession>,
                            private duplex::Receiver {
 public:
  struct Options {
    HandlerContext* node;  // the handlers keep it alive
    std::uint32_t max_request_size;
    net::Endpoint peer;
    bool is_client;  // see PeerIdentity
    TellSource source = {};
  };

  // The transport must have been started, with a handler that passes its events to the result.
  static std::shared_ptr<DuplexSession> start(const RemoteAccess& runtime,
                                              std::shared_ptr<const Handlers> handlers,
                                              std::unique_ptr<Transport> transport,
                                              const duplex::Hello& agreed, const Options& options);

  // Use start(); public for std::make_shared.
  DuplexSession(const RemoteAccess& runtime, std::shared_ptr<const Handlers> handlers,
                std::unique_ptr<Transport> transport, const duplex::Hello& agreed,
                const Options& options);
  ~DuplexSession() override;

  std::size_t on_data(std::string_view bytes) override;

  void on_drained() override { flush(); }

  void on_close(Status) override { is_open_ = false; }

  bool post(net::Function<void()> task) { return transport_->post(std::move(task)); }

 private:
  class Call;

  // The data that a DuplexSession keeps about a received message in order to answer or acknowledge
  // it later, such as its correlation id.
  struct Origin {
    bool is_tell = false;
    std::uint64_t correlation = 0;  // 0: the response is discarded
    std::size_t cost = 0;           // of tells, which is granted when they have been delivered
    std::size_t size = 0;           // of the request's body
  };

  struct HeldTells {
    Origin origin;
    std::string metadata;
    std::string body;
  };

  void on_message(const duplex::Message& message, std::size_t cost) override;
  void on_tells(const wire::Batch& tells, const duplex::Message& message,
                std::size_t cost) override;
  void handle_ask(const duplex::Message& ask);
  // Passes tells in one of GoAkt's own forms to the handler of a RemoteTellRequest.
  void handle_goakt_tells(const wire::Batch& tells, std::string_view metadata, std::size_t cost);
  void handle_tells(std::string_view metadata, std::string_view body, Origin origin);
  void handle(std::string_view type, std::string_view metadata, std::string_view body,
              Origin origin);
  // Returns an unused entry of the table, which stays in use until its response has been sent.
  Call& open_call(Origin origin);
  // Checks a call that has been opened, and returns its metadata.
  RequestResult<wire::Metadata> admit(const Origin& origin, std::string_view metadata) const;
  void refuse(Call& call, const wire::RemoteError& why);
  void log_dropped_tells(std::string_view why) const;

  // These two are thread-safe. A goaktd records its unacknowledged tells as dead letters when the
  // connection ends, whereas those of GoAkt must still be delivered.
  bool is_abandoned() const { return !is_open_ && channel_.agreed().is_goaktd; }

  void respond(Call& call);
  void send_responses();
  void send_response(Call& call);
  void close_call(Call& call);
  void on_tells_delivered(std::size_t cost);
  void flush();
  void schedule_tick();
  void tick();
  void close();

  const RemoteAccess runtime_;
  const std::shared_ptr<const Handlers> handlers_;
  const std::unique_ptr<Transport> transport_;
  const Options options_;
  duplex::Channel channel_;
  DuplexOutput output_;
  ConnectionHandles handles_;
  std::atomic<bool> is_open_ = true;
  std::vector<std::unique_ptr<Call>> calls_;  // open or unused
  Call* unused_calls_ = nullptr;
  std::size_t open_requests_ = 0;
  std::size_t open_bytes_ = 0;
  bool is_delivering_ = false;  // the handler of tells has not responded yet
  std::deque<HeldTells> held_;  // behind those
  std::size_t held_bytes_ = 0;

  Mutex mutex_;
  // The list of the calls that have a response, oldest first, and the link at its end.
  Call* answered_ GOAKT_GUARDED_BY(mutex_) = nullptr;
  Call** answered_end_ GOAKT_GUARDED_BY(mutex_) = &answered_;
  bool is_send_due_ GOAKT_GUARDED_BY(mutex_) = false;  // send_responses() will be called
};

}  // namespace goakt::remote
