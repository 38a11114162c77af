#include "goakt/node/crash_log_store.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/names/io/crash_check.h"
#include "goakt/cluster/records/io/crashes.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <system_error>
#include <vector>

namespace goakt::node {

namespace {

WallTime wall_time() {
  return SystemClock::instance().wall();
}

std::string read_crash_file(const std::string& path) {
  return read_file(path, SIZE_MAX).value_or("");
}

}  // namespace

CrashLogStore::CrashLogStore(Quarantine& quarantine, NodeProcess self, std::string file, Logger log,
                             telemetry::AddEvent add_event, std::function<void()> on_verdict_ended)
    : quarantine_(quarantine),
      self_(std::move(self)),
      file_(std::move(file)),
      log_(std::move(log)),
      add_event_(std::move(add_event)),
      on_verdict_ended_(std::move(on_verdict_ended)),
      strand_(std::make_shared<coro::Strand>(SystemClock::instance(), thread_.executor())),
      own_{.process = self_} {
  // The quarantine outlives this object, but a closed strand runs nothing.
  const auto post = [strand = strand_](Step step) {
    strand->after(Duration::zero(), std::move(step));
  };
  Quarantine::StoreHooks hooks;
  hooks.here = own_.process.node;
  hooks.on_change = [this, post] { post([this] { review(); }); };
  hooks.synchronize = [this, post](const Step& done) {
    post([this, done] { strand_->start(synchronize(done)); });
  };
  hooks.receive_note = [&quarantine](const std::string& bytes) {
    quarantine.merge(records::decode_crashes(bytes));
  };
  hooks.begin_attempt = [this, post](const Quarantine::Attempt& attempt, const Step& done) {
    post([this, attempt, done] { begin_attempt(attempt, done); });
  };
  hooks.end_attempt = [this, post] { post([this] { end_attempt(); }); };
  quarantine_.open(std::move(hooks));
  strand_->run([this] {
    CrashLog found = records::decode_crashes(read_crash_file(file_ + ".pb"));
    in_file_ = found.notes();
    found.merge(records::former_crash_log(read_crash_file(file_ + ".json")));
    // The decoder rejects a note that is not valid.
    if (const auto last = SignalNote::read(file_ + ".signal"))
      found.merge(records::decode_crashes(records::encode_crashes({*last})));
    nodes_in_file_.insert(own_.process.node);
    for (const CrashNote& note : found.notes()) nodes_in_file_.insert(note.process.node);
    quarantine_.merge(found);
    // A process has only one note, so one that is read again still counts once.
    if (std::error_code ignored; write_file()) std::filesystem::remove(file_ + ".signal", ignored);
    review();
  });
}

CrashLogStore::~CrashLogStore() {
  close();
}

void CrashLogStore::close() {
  strand_->close();
  saver_.reset();
  thread_.stop();
}

void CrashLogStore::await(Duration limit, std::function<void(Step)> begin) {
  const auto outcome = Completion<>::of([&](auto done) {
    strand_->after(Duration::zero(), [begin, done] { begin([done] { done(Status()); }); });
  });
  outcome->wait_for(limit);
}

// -- The life of the process

void CrashLogStore::join(const Cluster& cluster) {
  // The members that are absent may have written to the records just before.
  const auto catch_up = [this](const Step& done) {
    strand_->start(synchronize([this, done] {
      note_absent_members();
      review();
      if (done) done();
    }));
  };
  // Of two members that begin an attempt at the same time, at least one learns of the other here,
  // because the transaction depends on all notes.
  const records::Records::Change save = [this](records::Transaction& transaction) {
    quarantine_.merge(records::crash_log_of(transaction.list(records::kCrashes)));
    records::write_crash_log(quarantine_.log(), transaction);
  };
  await(cluster::kCrashCountTimeout, [this, cluster, save, catch_up](const Step& done) {
    cluster_ = cluster;
    saver_.emplace(*cluster.records, thread_.executor(), save, [] {});
    catch_up(done);
  });
  cluster.records->follow(
      [this, strand = strand_](const records::Snapshot& before, const records::Snapshot& after) {
        if (after.changed_keys(records::kCrashes.name, before).empty()) return;
        strand->after(Duration::zero(), [this, after] {
          quarantine_.merge(records::crash_log_of(after.list(records::kCrashes)));
        });
      });
  cluster.view->on_change([strand = strand_, catch_up] {
    strand->after(Duration::zero(), [catch_up] { catch_up(Step()); });
  });
}

void CrashLogStore::note_ready() {
  strand_->after(Duration::zero(), [this] {
    is_ready_ = true;
    review();
  });
}

void CrashLogStore::note_crash(Blame blame) {
  await(cluster::kCrashCountTimeout, [this, blame = std::move(blame)](const Step& done) {
    // The cause is known, so the actors that were taken over are innocent.
    own_ = {.process = own_.process,
            .sequence = SignalNote::kSequence,
            .blame = blame,
            .has_ended = true};
    publish_note({}, done);
  });
}

void CrashLogStore::note_stop() {
  await(std::chrono::seconds(1), [this](const Step& done) {
    is_stopping_ = true;
    if (!own_.is_open()) return done();
    set_attempt({});
    own_.takeovers = 0;
    publish_note({}, done);
  });
}

// -- Risky work

void CrashLogStore::set_attempt(const Quarantine::Attempt& attempt) {
  own_.blame = attempt.blame;
  own_.is_first_attempt =
      attempt.blame && !quarantine_.log().has_crashed(attempt.blame->actor, wall_time());
  own_.resumed = attempt.resumed;
}

void CrashLogStore::begin_attempt(const Quarantine::Attempt& attempt, const Step& done) {
  if (is_stopping_ || own_.has_ended) return;
  set_attempt(attempt);
  publish_note(done);
}

void CrashLogStore::end_attempt() {
  if (!own_.is_open() || (!own_.blame && own_.resumed.empty())) return;
  set_attempt({});
  publish_note();
}

void CrashLogStore::take_over(cluster::ActorRecord former, Callback<cluster::Takeovers> done) {
  strand_->after(Duration::zero(), [this, former = std::move(former), done = std::move(done)] {
    strand_->start(note_takeover(former, done));
  });
}

coro::Task<> CrashLogStore::note_takeover(cluster::ActorRecord former,
                                          Callback<cluster::Takeovers> done) {
  const bool is_in_a_row =
      quarantine_.was_taken_over_last(cluster::process_of(former.owner), former.takeovers.last);
  const cluster::Takeovers next{is_in_a_row ? former.takeovers.count + 1 : 1, wall_time()};
  if (is_stopping_ || own_.has_ended)
    co_return strand_->reply<cluster::Takeovers>(std::move(done), next);
  probation_end_ = strand_->now() + cluster::kTakeoverProbation;
  if (own_.takeovers == 0) {
    own_.takeovers_since = next.last;
    strand_->start(end_probation());
  }
  // The delay counts from the time of the note, which a long relocation therefore renews.
  if (next.count > own_.takeovers || next.last - own_.time > cluster::kTakeoverProbation) {
    own_.takeovers = std::max(own_.takeovers, next.count);
    awaited_ = own_.sequence + 1;
    const Step go_on = [this, sequence = awaited_] {
      if (awaited_ != sequence) return;
      awaited_ = 0;
      shared_.notify(*strand_);
    };
    strand_->after(cluster::kTakeoverNoteTimeout, go_on);
    publish_note({}, go_on, former.owner.node);
  }
  if (awaited_ != 0) {
    co_await shared_;
    probation_end_ = strand_->now() + cluster::kTakeoverProbation;
  }
  strand_->reply<cluster::Takeovers>(std::move(done), next);
}

coro::Task<> CrashLogStore::end_probation() {
  while (strand_->now() < probation_end_) co_await strand_->sleep(probation_end_ - strand_->now());
  if (std::exchange(own_.takeovers, 0) != 0) publish_note();
}

// -- Sharing

void CrashLogStore::publish_note(Step on_stored, Step on_announced, cluster::NodeAddress failed) {
  ++own_.sequence;
  own_.time = wall_time();
  quarantine_.change([this](CrashLog& log) { log.add(own_); });
  strand_->start(announce_note(std::move(on_stored), std::move(on_announced), std::move(failed)));
}

coro::Task<> CrashLogStore::announce_note(Step on_stored, Step on_announced,
                                          cluster::NodeAddress failed) {
  std::vector<coro::Pending<Status>> responses;
  if (cluster_) {
    const wire::AnnounceCrashNote request{records::encode_crashes(std::vector<CrashNote>(1, own_))};
    for (const cluster::NodeAddress& node :
         cluster_->view->get().addresses_of_peers(&cluster::Abilities::takes_notices)) {
      auto response = cluster_->peers->call(node, request, cluster::kCrashNoteTimeout).on(*strand_);
      if (node != failed) responses.push_back(std::move(response));
    }
  }
  // The requests must not wait for the disk.
  co_await strand_->yield();
  auto saving = synchronize(std::move(on_stored));
  co_await saving;
  for (auto& response : responses) static_cast<void>(co_await response);
  if (on_announced) on_announced();
}

coro::Task<> CrashLogStore::synchronize(Step done) {
  write_file();
  if (saver_) {
    auto saving = strand_->call_posted<void>(std::bind_front(&records::Saver::wake, &*saver_));
    static_cast<void>(co_await saving);
  }
  if (done) done();
}

// A process that is only out of reach withdraws its note later, which undoes this.
void CrashLogStore::note_absent_members() {
  std::set<std::string> present{own_.process.node};
  const cluster::ClusterView view = cluster_->view->get();
  for (const cluster::Member& peer : view.peers()) present.insert(peer.address().text());
  const CrashLog log = quarantine_.log();
  for (const CrashNote& note : log.notes())
    if (!present.contains(note.process.node)) quarantine_.note_end(note.process);
}

// -- Consequences

void CrashLogStore::review() {
  bool has_marked = false;
  quarantine_.change([&](CrashLog& log) {
    for (CrashNote note : std::vector(log.notes())) {
      if (note.process.node != own_.process.node || note.process == own_.process) continue;
      if (!note.is_open() && (!note.has_ended || note.is_back || !is_ready_)) continue;
      note.has_ended = true;
      note.is_back = is_ready_;
      log.add(note);
      has_marked = true;
    }
  });
  if (has_marked && saver_) saver_->wake();
  write_file();
  report_verdicts();
}

// Most nodes never need the file, so they do not create it.
bool CrashLogStore::write_file() {
  std::vector<CrashNote> notes = quarantine_.log().notes();
  std::erase_if(
      notes, [this](const CrashNote& note) { return !nodes_in_file_.contains(note.process.node); });
  const auto names_actors = [](const CrashNote& note) {
    return note.blame || !note.resumed.empty();
  };
  if (notes == in_file_ || (in_file_.empty() && std::ranges::none_of(notes, names_actors)))
    return true;
  std::error_code ignored;
  const bool is_written =
      replace_data_file(file_ + ".pb", records::encode_crashes(notes)).has_value();
  if (is_written)
    std::filesystem::remove(file_ + ".json", ignored);
  else
    log_.error("the crash log cannot be written", {{"file", file_ + ".pb"}});
  in_file_ = std::move(notes);
  return is_written;
}

void CrashLogStore::report_verdicts() {
  quarantine_.refresh();
  const WallTime now = wall_time();
  std::set<std::pair<std::string, bool>> current;
  for (const Verdict& verdict : quarantine_.verdicts()) {
    // The timer follows another clock than the verdicts, so it does not wait for long.
    const WallTime expiry = std::min(verdict.until.value_or(now), now + kHoldOff);
    if (verdict.until && (next_expiry_ == WallTime() || expiry < next_expiry_)) {
      next_expiry_ = expiry;
      strand_->after(std::max(expiry - now, Duration::zero()), [this, expiry] {
        if (next_expiry_ != expiry) return;
        next_expiry_ = {};
        report_verdicts();
      });
    }
    const std::pair key(verdict.name, !verdict.until);
    if (!current.insert(key).second || reported_.contains(key)) continue;
    const std::string reason = verdict.describe();
    if (verdict.until)
      log_.warn("work is held off after a crash", {{"name", verdict.name}, {"reason", reason}});
    else
      log_.error("an actor is quarantined", {{"actor", verdict.name}, {"reason", reason}});
    add_event_(verdict.until ? "actor.held-off" : "actor.quarantined", verdict.name, reason);
  }
  if (!std::ranges::includes(current, reported_)) on_verdict_ended_();
  reported_ = std::move(current);
}

}  // namespace goakt::node
