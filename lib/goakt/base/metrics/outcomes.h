#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

// How the code of an application has fared on one node. See count_outcomes() for this node, and
// wire::GetOutcomes for another member. Plain values.
namespace goakt {

// What has happened to one kind since the process started. The counts include the actors that have
// stopped. They are read while actors run, so `handled` can be slightly below an earlier reading.
struct OutcomeCounts {
  // Messages whose handler has ended in any way, also with a refusal or a failure. For an activity,
  // these are its attempts.
  std::uint64_t handled = 0;
  // Those of them that have ended with an exception or ctx.err(). A refusal is no failure.
  std::uint64_t failed_messages = 0;
  // Starts, restarts and activations that were given up. An outage of the database does not count.
  std::uint64_t failed_starts = 0;
  std::uint64_t failed_restores = 0;  // of snapshots, and of events that a projection cannot read
  // Restarts by a supervisor. Each follows a failure, so failures() does not add them.
  std::uint64_t restarts = 0;

  std::uint64_t failures() const { return failed_messages + failed_starts + failed_restores; }

  std::uint64_t successes() const { return handled - std::min(handled, failed_messages); }

  std::uint64_t attempts() const { return successes() + failures(); }

  // Returns the share of the attempts that have failed, or 0 if there were none.
  double failure_ratio() const {
    return failures() == 0 ? 0 : static_cast<double>(failures()) / static_cast<double>(attempts());
  }

  // Returns what has happened after an earlier reading of the same process.
  OutcomeCounts since(const OutcomeCounts& earlier) const {
    const auto rise = [&](std::uint64_t OutcomeCounts::*count) {
      return this->*count - std::min(this->*count, earlier.*count);
    };
    return {rise(&OutcomeCounts::handled), rise(&OutcomeCounts::failed_messages),
            rise(&OutcomeCounts::failed_starts), rise(&OutcomeCounts::failed_restores),
            rise(&OutcomeCounts::restarts)};
  }

  OutcomeCounts& operator+=(const OutcomeCounts& other) {
    handled += other.handled;
    failed_messages += other.failed_messages;
    failed_starts += other.failed_starts;
    failed_restores += other.failed_restores;
    restarts += other.restarts;
    return *this;
  }

  bool operator==(const OutcomeCounts&) const = default;
};

enum class KindType : std::uint8_t { actor, grain, activity, projection };

constexpr std::string_view to_string(KindType type) {
  constexpr std::string_view kNames[] = {"actor", "grain", "activity", "projection"};
  return kNames[static_cast<std::size_t>(type)];
}

struct KindOutcomes {
  static constexpr std::chrono::seconds kHangingAfter{3};
  static constexpr std::chrono::minutes kRecent{2};
  static constexpr std::size_t kMaxSources = 3;
  static constexpr std::size_t kMaxErrorBytes = 1'024;

  std::string kind = {};  // that of a grain or projection is in lower case
  KindType type = KindType::actor;
  OutcomeCounts counts = {};

  // These describe the present.
  std::uint64_t actors = 0;     // for an activity, the attempts that run
  std::uint64_t suspended = 0;  // the actors that a failure has left suspended, except singletons
  // Handlers that were already running or waiting at a reading at least kHangingAfter ago. The
  // attempts of activities have timeouts, and fail instead.
  std::uint64_t hanging = 0;
  std::uint64_t waiting = 0;  // messages in mailboxes, or activities in line

  // Empty if nothing has failed. It may quote a payload, so viewers must not see it.
  std::string last_error = {};
  // Hashes that tell for whom the failures within kRecent have occurred: the end user who has sent
  // the message, or else the actor. Each class of actors contributes its latest kMaxSources.
  std::vector<std::uint64_t> sources = {};

  bool operator==(const KindOutcomes&) const = default;
};

// Sorted by kind and type. It lacks the kinds that have neither run nor failed on the node.
using Outcomes = std::vector<KindOutcomes>;

}  // namespace goakt
