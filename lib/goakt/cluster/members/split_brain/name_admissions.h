#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/members/node_names.h"
#include "goakt/cluster/members/split_brain/voter_table.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace goakt::cluster {

// Delays the registration of actor names while the distributed map may lack entries, for example
// after a network partition. A name that seems free may then still be in use. A registration
// proceeds once the other members have confirmed that they do not use the name, or once the map can
// be trusted again. It fails if a member uses the name, or after a timeout.
//
// The SplitBrainResolver owns this object and runs it in its strand. This node asks the other
// members about a name in the resolver's heartbeat messages.
class NameAdmissions {
 public:
  // A request to register an actor name, which waits until the other members have confirmed that
  // they do not use the name.
  struct Claim {
    std::string name;
    std::uint64_t version = 0;
    bool asks_all = false;
    Callback<void> done;
  };

  struct Options {
    // For how long a claim waits, and a question of another member is remembered.
    Duration patience{};
    // The times until a question is repeated.
    Duration first_retry{};
    Duration later_retry{};
    std::size_t max_asked_names = 0;
    NameOf name_of;
    std::function<void(const Voter&, const Claim&, bool is_repeated)> ask;
  };

  // How far the map can be trusted.
  enum class MapState : std::uint8_t { settled, lacks_member, merging };

  NameAdmissions(coro::Strand& strand, VoterTable& voters, Options options)
      : strand_(strand), voters_(voters), options_(std::move(options)) {}

  bool empty() const { return waiting_.empty(); }

  void add(TimePoint now, Claim claim) { waiting_.push_back({std::move(claim), now}); }

  // Asks the members, and completes the claims that need not wait any longer.
  void proceed(TimePoint now, MapState map);
  void refuse_all(const Error& error);
  // Takes a response that names an actor. `view` is that of this node.
  void on_answer(const Voter& voter, const Heartbeat& message, std::uint64_t view);

  // Another member asks about a name. Returns false if that cannot be remembered.
  bool note_question(TimePoint now, const std::string& name);
  void forget_old_questions(TimePoint now);

  // Thread-safe.
  bool has_asked_names() const noexcept { return has_asked_names_; }

 private:
  struct Admission : Claim {
    TimePoint since;
    TimePoint next_request = Voter::kNever;
    // The members that do not use the name.
    std::set<ProcessKey> confirmed = {};
  };

  // Asks the members that have not confirmed the name. Returns true if there are none.
  bool ask_members(TimePoint now, Admission& admission);

  coro::Strand& strand_;
  VoterTable& voters_;
  const Options options_;
  std::list<Admission> waiting_;
  // When other members have last asked about names. Their part of the map may be merging without
  // this node knowing it, so it asks them in turn before it claims such a name.
  std::map<std::string, TimePoint> asked_names_;
  std::atomic<bool> has_asked_names_ = false;
};

}  // namespace goakt::cluster
