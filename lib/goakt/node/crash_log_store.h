#pragma once

#include "goakt/actor/quarantine/crash_log.h"
#include "goakt/actor/quarantine/quarantine.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/async/task_thread.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/cluster/records/saver.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/node/signal_note.h"
#include "goakt/node/telemetry/event_log.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {
class CurrentView;
}

namespace goakt::wire {
class RpcClient;
}

namespace goakt::node {

// Persists and replicates the crash log, which lists the actors that have crashed a process. Nodes
// use this log to decide which actors to quarantine
// (docs/internals/membership.md#actors-that-crash-their-node).
//
// In a cluster, the notes spread as records. A process that dies cannot rely on those, so it also
// writes its own note to a file, for its successor, and sends it once to the members, which must
// know the cause before they notice the failure. An idle cluster causes no work. Thread-safe.
class GOAKT_INTERNAL_API CrashLogStore {
 public:
  // The components that a CrashLogStore needs in order to share this node's record of crashes with
  // the other members of the cluster.
  struct Cluster {
    std::shared_ptr<cluster::CurrentView> view;
    std::shared_ptr<wire::RpcClient> peers;
    std::shared_ptr<records::Records> records;
  };

  // Reads the file, whose path is given without its extension. `quarantine` and what `add_event`
  // uses must exist until close(). `on_verdict_ended` is called when a verdict has ended, and must
  // not block.
  CrashLogStore(Quarantine& quarantine, NodeProcess self, std::string file, Logger log,
                telemetry::AddEvent add_event, std::function<void()> on_verdict_ended);
  // Calls close().
  ~CrashLogStore();
  CrashLogStore(const CrashLogStore&) = delete;
  CrashLogStore& operator=(const CrashLogStore&) = delete;

  // Blocks until the records have been read, for a few seconds at most.
  void join(const Cluster& cluster);
  // The node is ready, so nobody need wait for it any more.
  void note_ready();

  // Returns the means by which a signal handler leaves a note for the next process.
  SignalNote signal_note() const { return SignalNote(file_ + ".signal", self_); }

  // The process is about to die. Blocks until all that can be reached know why.
  void note_crash(Blame blame);
  // The node stops in order, which must not look like a crash. Blocks for a second at most.
  void note_stop();
  void close();

  // See cluster::RegistryOptions::take_over.
  void take_over(cluster::ActorRecord former, Callback<cluster::Takeovers> done);

 private:
  using Step = std::function<void()>;

  // Runs `begin` inside the strand, and waits until it has called its argument.
  void await(Duration limit, std::function<void(Step)> begin);

  // The rest runs inside the strand.

  void begin_attempt(const Quarantine::Attempt& attempt, const Step& done);
  void end_attempt();
  void set_attempt(const Quarantine::Attempt& attempt);
  // `on_stored` is called when the file and the records have the note, or have failed, and
  // `on_announced` when the members except `failed` have also responded.
  void publish_note(Step on_stored = {}, Step on_announced = {}, cluster::NodeAddress failed = {});
  coro::Task<> announce_note(Step on_stored, Step on_announced, cluster::NodeAddress failed);
  coro::Task<> synchronize(Step done);
  void note_absent_members();
  coro::Task<> note_takeover(cluster::ActorRecord former, Callback<cluster::Takeovers> done);
  coro::Task<> end_probation();

  // Acts on the current log.
  void review();
  // Returns false if the write has failed.
  bool write_file();
  void report_verdicts();

  Quarantine& quarantine_;
  const NodeProcess self_;
  const std::string file_;
  const Logger log_;
  const telemetry::AddEvent add_event_;
  const std::function<void()> on_verdict_ended_;
  TaskThread thread_{"goakt-crashes"};
  const std::shared_ptr<coro::Strand> strand_;

  std::optional<Cluster> cluster_;
  std::optional<records::Saver> saver_;
  CrashNote own_;
  bool is_ready_ = false;
  bool is_stopping_ = false;
  // When the note no longer mentions takeovers.
  TimePoint probation_end_{};
  // The sequence number of the note for which the takeovers wait, or 0.
  std::uint64_t awaited_ = 0;
  coro::Signal shared_;

  // The file has the notes of the nodes that have used it.
  std::set<std::string> nodes_in_file_;
  std::vector<CrashNote> in_file_;
  // The names of the verdicts, and whether each is a quarantine.
  std::set<std::pair<std::string, bool>> reported_;
  WallTime next_expiry_{};
};

}  // namespace goakt::node
