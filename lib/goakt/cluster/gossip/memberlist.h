#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/gossip/config.h"
#include "goakt/cluster/gossip/context.h"
#include "goakt/cluster/gossip/crash_detector.h"
#include "goakt/cluster/gossip/delegate.h"
#include "goakt/cluster/gossip/membership.h"
#include "goakt/cluster/gossip/outputs.h"
#include "goakt/cluster/gossip/packet_sender.h"
#include "goakt/cluster/gossip/prober.h"
#include "goakt/cluster/gossip/stream_sessions.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::gossip {

// The gossip protocol of one cluster member, compatible with HashiCorp's memberlist. It is a state
// machine without sockets, threads or clocks: its behaviour depends only on its configuration, its
// random seed and its inputs. docs/internals/protocols.md#gossip describes the protocol.
//
// An input is a function call that reports an event, such as a received packet, together with the
// current time. It may produce outputs, such as packets to send, which the caller must fetch with
// take_outputs() and execute in order. To run the timers, the caller must also call advance() at
// the time that wakeup() returns. Inputs never fail: invalid data from peers is dropped and
// counted.
//
// Not thread-safe. The delegate must outlive the object.
class GOAKT_INTERNAL_API Memberlist {
 public:
  // The configuration must be valid (Config::validate).
  Memberlist(Config config, Delegate& delegate, std::uint64_t seed);
  Memberlist(const Memberlist&) = delete;
  Memberlist& operator=(const Memberlist&) = delete;

  // Starts the protocol. Call before all other inputs.
  void start(TimePoint now);
  // Closes all streams and ends all calls without notifying other members.
  void stop(TimePoint now);

  // Inputs from the network. After a suspension of the process, pass all data that waits in the
  // sockets before calling advance(): it may contain refutations of suspicions that have timed out.
  void packet_received(TimePoint now, const Endpoint& from, std::string_view bytes);
  // The operating system has rejected a packet. Speeds up failure detection.
  void packet_send_failed(TimePoint now, PacketId packet);
  // A peer has opened a stream. Returns the id of the stream for the other functions.
  StreamId stream_accepted(TimePoint now, const Endpoint& from);
  // A stream that OpenStream requested is connected.
  void stream_opened(TimePoint now, StreamId stream);
  void stream_received(TimePoint now, StreamId stream, std::string_view bytes);
  // The peer has closed the stream, or it has failed for the reason `why`.
  void stream_closed(TimePoint now, StreamId stream, const std::string& why = {},
                     StreamFault fault = StreamFault::other);

  // A connection of the application to the member has ended, or could not be opened. If its process
  // has ended as well, this is noticed at once. False alarms do no harm.
  void connection_lost(TimePoint now, std::string_view member);
  // The application knows that the member has failed. If it has not, it refutes that.
  void declare_dead(TimePoint now, const std::string& member);

  // Runs all timers that are due, in order.
  void advance(TimePoint now);

  // Returns when to call advance() next.
  std::optional<TimePoint> wakeup() const;

  // Asynchronous calls. Each ends with one CallDone, immediately or later.
  //
  // Performs a push/pull with each address in turn. Fails if none succeeds. The member's own
  // address may be among them and counts as a success.
  CallId join(TimePoint now, std::vector<Endpoint> addresses);
  // Broadcasts that this member leaves.
  CallId leave(TimePoint now, Duration timeout);
  // Broadcasts new metadata.
  CallId update(TimePoint now, std::string meta, Duration timeout);
  // Sends application data to a member over a stream.
  CallId send(TimePoint now, std::string_view member, std::string bytes);

  // The same for an address, whether a member is present there or not.
  CallId send_to(TimePoint now, const Endpoint& to, std::string bytes);
  // Tells the member at that address of this one in a packet, so that it need not wait for gossip.
  void announce_to(TimePoint now, const Endpoint& to);
  // Sends application data to an address in a packet, which may get lost.
  void send_best_effort_to(TimePoint now, const Endpoint& to, std::string_view bytes);

  // Sends application data to an address, where it is a UserRequest, and waits for the response.
  // HashiCorp's memberlist takes it for an ordinary message, so the fault is closed_by_peer then.
  CallId ask(TimePoint now, const Endpoint& to, std::string_view bytes, Duration timeout);
  // Does nothing if the stream has ended.
  void respond(TimePoint now, StreamId stream, std::string bytes);

  // A muted member sends and accepts nothing but these requests and their responses. To the others,
  // its machine has failed. Its calls fail as soon as they are connected.
  void mute(bool is_muted) { context_.is_muted = is_muted; }

  // Adopts probe_interval, probe_timeout and tcp_pings of a valid profile. Probes and suspicions
  // that have begun keep their deadlines.
  void probe_like(const Config& profile);

  Outputs take_outputs() { return std::exchange(context_.outputs, {}); }

  // Returns the members that are present, including this one.
  std::vector<MemberInfo> members() const;

  const Config& config() const noexcept { return context_.config; }

  const Membership& membership() const noexcept { return membership_; }

  const Prober& prober() const noexcept { return prober_; }

  const StreamSessions& streams() const noexcept { return streams_; }

  const Counters& counters() const noexcept { return context_.counters; }

  // Returns the health score (Awareness): 0 is healthy.
  int health() const noexcept { return context_.health.score(); }

 private:
  struct Join {
    std::vector<Endpoint> addresses;
    std::size_t next = 0;
    std::size_t reached = 0;
    std::string errors;
    StreamFault last_fault = StreamFault::other;
  };

  // The clock of the protocol never goes back.
  void set_time(TimePoint now);
  bool has_gossip() const;
  void handle_message(std::string_view bytes, const Endpoint& from);
  template <class M, class Handler>
  void decode_and(std::string_view body, Handler handler);
  void schedule_probe(TimePoint due);
  void schedule_push_pull(Duration delay);
  void push_pull();
  void join_next(CallId call);
  // Ends the call when the returned function is called, or with an error after `timeout`.
  BroadcastQueue::Finished finish_within(CallId call, Duration timeout, std::string what);
  void finish_call(CallId call, std::string error);
  // Ends the leave and update calls if no other member is present any more. If all members leave at
  // once, nobody is left to receive their broadcasts.
  void finish_calls_without_peers();

  Context context_;
  Membership membership_;
  PacketSender packets_;
  StreamSessions streams_;
  Prober prober_;
  CrashDetector crashes_;
  std::map<CallId, Join> joins_;
  // The timeouts of leave and update calls that have not ended.
  std::map<CallId, TimerId> broadcast_calls_;
  // The next round of gossip. It is no timer, so that rounds without a message wake no thread.
  TimePoint next_gossip_ = TimePoint::max();
  bool running_ = false;
};

}  // namespace goakt::gossip
