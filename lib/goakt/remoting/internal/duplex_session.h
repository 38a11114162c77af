#pragma once

#include "goakt/actor/remote/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/duplex/channel.h"
#include "goakt/net/connection.h"
#include "goakt/remoting/internal/tell_stream.h"
#include "goakt/remoting/request.h"
#include "goakt/remoting/transport.h"

#include <atomic>
#include <deque>
#include <memory>
#include <string>
#include <vector>

namespace goakt::remoting {

// The server side of a duplex connection after the handshake. It passes each message to the handler
// of the equivalent legacy request. Requests run concurrently; tells are delivered in order, and
// one that waits for a mailbox keeps its credit and that of the following ones. A goaktd gets such
// a tell back instead (TellStream).
//
// Runs on its transport's thread; post() is thread-safe.
class DuplexSession final : public net::ConnectionHandler,
                            public std::enable_shared_from_this<DuplexSession>,
                            private duplex::Receiver {
 public:
  struct Options {
    std::uint32_t max_request_size;
    net::Endpoint peer;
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

  std::size_t on_data(std::string_view bytes) override;

  void on_drained() override { flush(); }

  void on_close(Status) override { is_open_ = false; }

  bool post(net::Function<void()> task) { return transport_->post(std::move(task)); }

 private:
  class Writer;

  enum class Kind : std::uint8_t { request, ask, tells };

  // What is needed to answer a message.
  struct Origin {
    Kind kind = Kind::request;
    std::uint64_t correlation = 0;  // 0: the response is discarded
    std::size_t cost = 0;           // of tells, which is granted when they have been delivered
    std::size_t size = 0;           // of the request's body
  };

  struct Response {
    Origin origin;
    net::Bytes frame;  // of the legacy protocol; empty if the handler has not responded
  };

  struct HeldTells {
    Origin origin;
    std::string metadata;
    std::string body;
  };

  void on_message(const duplex::Message& message, std::size_t cost) override;
  void on_tells(const wire::Batch& tells, const duplex::Message& message,
                std::size_t cost) override;
  // Passes the messages of actors to the handler of a legacy tell or ask.
  void handle_batch(const wire::Batch& batch, std::string_view metadata, Origin origin);
  void handle_tells(std::string_view metadata, std::string_view body, Origin origin);
  void handle(std::string_view type, std::string_view metadata, std::string_view body,
              Origin origin);
  void reject(Origin origin, wire::RemoteCode code, std::string why);
  void log_dropped_tells(std::string_view why) const;

  // These two are thread-safe. A goaktd records its unacknowledged tells as dead letters when the
  // connection ends, whereas those of GoAkt must still be delivered.
  bool is_abandoned() const { return !is_open_ && channel_.agreed().is_goaktd; }

  void respond(Response response);
  void send_responses();
  void send(Response response);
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
  std::atomic<bool> is_open_ = true;
  std::size_t open_requests_ = 0;
  std::size_t open_bytes_ = 0;
  bool is_delivering_ = false;  // the handler of tells has not responded yet
  std::deque<HeldTells> held_;  // behind those
  std::size_t held_bytes_ = 0;

  Mutex mutex_;
  std::vector<Response> responses_ GOAKT_GUARDED_BY(mutex_);
  bool is_send_due_ GOAKT_GUARDED_BY(mutex_) = false;  // send_responses() will be called
};

}  // namespace goakt::remoting
