#pragma once

#include "goakt/cluster/gossip/context.h"
#include "goakt/cluster/gossip/membership.h"
#include "goakt/cluster/gossip/stream.h"

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::gossip {

// Manages all open TCP streams of a Memberlist, inbound and outbound. A stream carries an exchange
// of member tables (push/pull), a ping, or an application's message. Each stream has a deadline, at
// which it is closed whatever its state.
class StreamSessions {
 public:
  // Called once when an outbound session ends. `error` is empty on success.
  using Done = std::function<void(const std::string& error, StreamFault fault)>;

  StreamSessions(Context& context, Membership& membership)
      : context_(context), membership_(membership) {}

  // Open outbound sessions.
  void push_pull(const Endpoint& with, bool join, Done done);
  void ping(const Endpoint& target, std::string name, std::uint32_t seq, TimePoint deadline,
            Done done);
  void send_user(const Endpoint& to, std::string bytes, Done done);
  void ask(const Endpoint& to, std::string_view bytes, TimePoint deadline,
           std::function<void(const std::string& error, StreamFault, std::string response)> done);
  void respond(StreamId id, std::string bytes);

  // Inputs: see the functions of Memberlist with these names.
  StreamId accepted(const Endpoint& from);
  void opened(StreamId id);
  void received(StreamId id, std::string_view bytes);
  void closed(StreamId id, const std::string& why, StreamFault fault);

  // Closes all streams without calling Done.
  void close_all();

  std::size_t size() const noexcept { return sessions_.size(); }

  // Number of open inbound streams.
  std::size_t inbound() const noexcept { return inbound_; }

 private:
  struct Session {
    Session(const WireOptions& wire, StreamReader::Side s) : side(s), reader(wire, s) {}

    StreamId id = 0;
    StreamReader::Side side;
    StreamReader reader;
    Endpoint peer;
    std::string request;
    // The expected response. Without one, the stream is closed as soon as the request is written.
    std::optional<Kind> response;
    // The members in the response are checked, and not merged.
    bool only_checks = false;
    // Sequence number of a ping.
    std::uint32_t seq = 0;
    // Set for pings and ask(). Other sessions get a new deadline once they are connected.
    std::optional<TimePoint> fixed_deadline;
    // Set for ask(): receives the response.
    std::shared_ptr<std::string> answer;
    bool is_connected = false;
    // Inbound: the application has the request.
    bool awaits_application = false;
    std::size_t received = 0;
    TimerId timer;
    Done done;
  };

  using Sessions = std::map<StreamId, std::unique_ptr<Session>>;

  Session& add(StreamId id, StreamReader::Side side, const Endpoint& peer);
  Session& open(const Endpoint& to, std::string request, std::optional<Kind> response, Done done);
  void arm(Session& session);
  void finish(StreamId id, const std::string& error, StreamFault fault = StreamFault::other);
  // Handles the request of an inbound stream.
  void serve(Session& session, StreamMessage message);
  // Handles the response on an outbound stream. Returns an error, or an empty string.
  std::string take_response(const Session& session, StreamMessage message);
  void write(StreamId id, std::string message);
  std::string merge(const PushPull& remote);

  Context& context_;
  Membership& membership_;
  Sessions sessions_;
  std::size_t inbound_ = 0;
  // Bytes received on the inbound streams that are open.
  std::size_t inbound_bytes_ = 0;
};

}  // namespace goakt::gossip
