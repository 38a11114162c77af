#pragma once

#include "goakt/actor/event_stream.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/node/telemetry/fair_ring.h"
#include "goakt/node/telemetry/recent_names.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::telemetry {

// An event of a node, as the admin API shows it.
struct EventRecord {
  std::uint64_t id = 0;
  WallTime time;
  std::string type;   // "actor.suspended", "deadletter"
  std::string actor;  // the path; empty if the event is not about an actor
  std::string reason;
  std::string error{};  // follows the reason; unlike that, it may quote a payload
  std::string data{};   // further details as a JSON object, or empty
};

// Adds an event that has just happened to the log of a node. Thread-safe.
using AddEvent = std::function<void(std::string_view type, std::string actor, std::string reason)>;

// The most recent events of a node, which readers can list and follow. When the log is full, it
// drops the oldest event of the most frequent type. Thread-safe.
class GOAKT_INTERNAL_API EventLog {
 public:
  static constexpr std::size_t kKept = 8'192;  // events

  // `origin` identifies this run of the node in the ids of events: "3f2a91".
  explicit EventLog(std::string origin) : origin_(std::move(origin)) {}

  // Returns the subscription with which an actor system fills the log. It may outlive the log.
  SubscribeOptions subscription() const;

  // Adds an event that does not come from the actor system: "operation.changed", "config.reloaded".
  void add(EventRecord record);
  // The same for one that has just happened, and has no further details.
  void add(std::string_view type, std::string actor, std::string reason);

  // The events that are kept, oldest first. The ids have gaps where events were lost.
  std::vector<EventRecord> kept();

  // Returns true if "actor/NAME", "grain/KIND/NAME", "node/NODE" or "dc/ID" has recently started or
  // ended, as far as this node has seen it. That is known for longer than the events are kept.
  bool is_recent(std::string_view object) const;

  // See SequenceRing::after().
  RingPage<EventRecord> after(std::uint64_t id, std::size_t most);
  // The id of the most recent event, 0 if there is none.
  std::uint64_t last_id();

  // The id as clients see it, "3f2a91-000184467". They send it back to continue after that event.
  std::string id_text(std::uint64_t id) const;
  // Returns nothing for a text that is no id, or one of another run.
  std::optional<std::uint64_t> parse_id(std::string_view text) const;

 private:
  struct Records {
    void append(EventRecord record);
    void note_subject(const Event& event);
    void note_actor(std::string_view address);

    // Each sort has its own, so that grains displace no actors, and neither displace members.
    RecentNames short_lived;
    RecentNames actors;
    RecentNames places;
    Mutex mutex;  // Publishers take it, so it is held for one event or one short page at a time.
    FairRing<EventRecord> ring GOAKT_GUARDED_BY(mutex){kKept};
  };

  const std::string origin_;
  const std::shared_ptr<Records> records_ = std::make_shared<Records>();
};

}  // namespace goakt::telemetry
