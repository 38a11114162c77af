// D1 to D3: durable actors, beside the same saves without actors, and with indexes. Both engines
// flush each commit.

#include "goakt/durable/durable.h"

#include "bench/local/support.h"
#include "goakt/durable/storage/postgres/postgres.h"
#include "goakt/durable/storage/sqlite/sqlite.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"

#include <google/protobuf/type.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <cmath>
#include <string_view>
#include <utility>

namespace goakt::bench {

namespace {

using google::protobuf::BytesValue;

constexpr std::uint32_t kActors = 1'000;
constexpr std::size_t kStateBytes = 200;
constexpr std::uint64_t kAsks = 200'000;
constexpr std::uint64_t kSingleAsks = 2'000;
constexpr std::chrono::seconds kTimeout{30};

class Writer final : public Durable<BytesValue> {
  Empty write(const Empty&) {
    change().mutable_value()->assign(kStateBytes, static_cast<char>(++writes_));
    return {};
  }

  unsigned writes_ = 0;

 public:
  static constexpr std::string_view kind = "bench";
  static constexpr auto handles = handlers(&Writer::write);
};

// Has a state of the same size, with two fields that can have indexes.
class FieldWriter : public Durable<google::protobuf::Field> {
 protected:
  Empty write_fields(bool changes_them) {
    ++writes_;
    change().mutable_default_value()->assign(kStateBytes - 12,
                                             static_cast<char>('a' + writes_ % 26));
    change().set_name("status-" + std::to_string(changes_them ? writes_ % 4 : 0));
    change().set_number(changes_them ? writes_ : 1);
    return {};
  }

 private:
  int writes_ = 0;
};

class PlainWriter final : public FieldWriter {
  Empty write(const Empty&) { return write_fields(true); }

 public:
  static constexpr std::string_view kind = "plain";
  static constexpr auto handles = handlers(&PlainWriter::write);
};

template <bool kChanges>
class IndexedWriter final : public FieldWriter {
  Empty write(const Empty&) { return write_fields(kChanges); }

 public:
  static constexpr std::string_view kind = kChanges ? "moved" : "fixed";
  static constexpr auto indexes = goakt::indexes("name", "number");
  static constexpr auto handles = handlers(&IndexedWriter::write);
};

struct Asks {
  std::uint64_t count = 0;
};

// Keeps one ask in flight.
class Caller final : public Actor {
 public:
  Caller(GrainId writer, Finish* finish) : writer_(std::move(writer)), finish_(finish) {}

 private:
  Task<void> call(const Asks& asks, ReceiveContext& ctx) {
    for (std::uint64_t i = 0; i < asks.count; ++i) {
      const Empty empty;
      auto pending = ctx.ask<Empty>(writer_, empty, kTimeout);
      auto reply = co_await std::move(pending);
      if (!reply) give_up(reply.error());
    }
    finish_->one_done();
  }

  GrainId writer_;
  Finish* finish_;

 public:
  static constexpr auto handles = handlers(&Caller::call);
};

// All names have the same length, so that their order is that of their numbers.
std::string name_of(std::size_t writer) {
  return std::to_string(kActors + writer);
}

// The active writers of one class, each with a caller.
class Crowd {
 public:
  template <class A>
  Crowd(ActorSystem& system, std::type_identity<A>) {
    must(system.register_grain<A>());
    for (std::size_t i = 0; i < kActors; ++i) {
      const GrainId writer = GrainOf<A>(name_of(i));
      must(system.ask(writer, ActivateGrain(), kTimeout));
      callers_.push_back(must(system.spawn<Caller>(std::string(A::kind) + "-caller-" + name_of(i),
                                                   {}, writer, &finish_)));
    }
  }

  void ask(std::uint64_t count) {
    finish_.expect(kActors);
    for (const Pid& caller : callers_) must(caller.tell(Asks{count / kActors}));
    finish_.wait();
  }

 private:
  Finish finish_;
  std::vector<Pid> callers_;
};

std::unique_ptr<ActorSystem> start_with(const storage::Options& store) {
  SystemOptions options;
  options.state = store;
  return start_system(std::move(options));
}

// Returns the mean number of saves in a transaction while all writers were asked.
double measure_actors(Run& run, const storage::Options& store) {
  const auto system = start_with(store);
  Crowd crowd(*system, std::type_identity<Writer>());
  run.report_rate("", "op/s", kAsks, [&](std::uint64_t count) { crowd.ask(count); });
  const double batch = state_client(*system)->metrics().batch_size.mean();
  run.report("batch", batch, "saves");
  const GrainId first = GrainOf<Writer>(name_of(0));
  run.report_nanoseconds("one", kSingleAsks, [&](std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i) must(system->ask<Empty>(first, Empty(), kTimeout));
  });
  must(system->stop());
  return batch;
}

// Saves the rows of the writers [first, first + count) on a connection of its own.
class BareWriter {
 public:
  BareWriter(storage::Engine& engine, std::size_t first, std::size_t count)
      : connection_(engine.connect()) {
    BytesValue value;
    value.set_value(std::string(kStateBytes, 'x'));
    const storage::Value stored{std::string(value.GetTypeName()), value.SerializeAsString()};
    std::vector<std::string> ids;
    for (std::size_t i = 0; i < count; ++i)
      ids.push_back(std::string(Writer::kind) + "/" + name_of(first + i));
    const auto rows =
        must(connection_->load(std::vector<std::string_view>(ids.begin(), ids.end())));
    for (std::size_t i = 0; i < count; ++i)
      saves_.push_back({ids[i], rows[i].token, rows[i].version, stored, {}, rows[i].created});
  }

  // Saves the next `size` rows in one transaction.
  void commit(std::size_t size) {
    std::vector<const storage::Save*> batch;
    for (std::size_t i = 0; i < size; ++i) {
      storage::Save& save = saves_[next_++ % saves_.size()];
      ++save.version;
      batch.push_back(&save);
    }
    std::ranges::sort(batch);  // by id
    for (const storage::Saved& saved : must(connection_->save(batch)))
      if (!saved) give_up(Error(ErrorCode::state_conflict, "a save was refused"));
  }

 private:
  std::unique_ptr<storage::Connection> connection_;
  std::vector<storage::Save> saves_;
  std::size_t next_ = 0;
};

void measure_bare(Run& run, const storage::Options& store, std::size_t batch) {
  // A row is in at most one batch at a time, so large batches leave connections unused.
  const auto connections = static_cast<unsigned>(std::min(store.connections, kActors / batch));
  const std::size_t rows = kActors / connections;
  std::vector<BareWriter> writers;
  for (unsigned i = 0; i < connections; ++i) writers.emplace_back(*store.engine, i * rows, rows);
  run.report_rate("bare", "op/s", kAsks, [&](std::uint64_t count) {
    std::atomic<std::uint64_t> next{0};
    on_threads(connections, [&](unsigned i) {
      for (std::uint64_t done; (done = next.fetch_add(batch)) < count;)
        writers[i].commit(std::min<std::uint64_t>(batch, count - done));
    });
  });
  BareWriter single(*store.engine, 0, 1);
  run.report_nanoseconds("bare-one", kSingleAsks, [&](std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i) single.commit(1);
  });
}

void measure(Run& run, std::shared_ptr<storage::Engine> engine) {
  const storage::Options store{.engine = std::move(engine)};
  const double batch = measure_actors(run, store);
  measure_bare(run, store, static_cast<std::size_t>(std::lround(batch)));
}

// The classes take turns, because the speed of a disk varies by more than they differ.
void measure_indexes(Run& run, std::shared_ptr<storage::Engine> engine) {
  constexpr std::uint64_t kAsksOfTurn = 20'000;
  const auto system = start_with({.engine = std::move(engine)});
  Crowd crowds[] = {{*system, std::type_identity<PlainWriter>()},
                    {*system, std::type_identity<IndexedWriter<false>>()},
                    {*system, std::type_identity<IndexedWriter<true>>()}};
  const char* const metrics[] = {"", "unchanged", "changed"};
  double seconds[std::size(crowds)] = {};
  const std::uint64_t turns = run.count(20);
  for (Crowd& crowd : crowds) crowd.ask(2 * kActors);
  for (std::uint64_t turn = 0; turn < turns; ++turn) {
    for (std::size_t i = 0; i < std::size(crowds); ++i) {
      const auto start = Clock::now();
      crowds[i].ask(kAsksOfTurn);
      seconds[i] += seconds_since(start);
    }
  }
  for (std::size_t i = 0; i < std::size(crowds); ++i)
    run.report(metrics[i], static_cast<double>(turns * kAsksOfTurn) / seconds[i], "op/s");
  must(system->stop());
}

GOAKT_BENCHMARK("durable-sqlite", "D1, D2: 1,000 durable actors of 200 bytes; 1,000 asks, or one") {
  const ScratchFolder folder;
  measure(run, must(storage::open_sqlite(folder.file("state.db"), {.creates_store = true})));
}

GOAKT_BENCHMARK("indexes-sqlite", "D3: 1,000 durable actors without indexes, and with two") {
  const ScratchFolder folder;
  measure_indexes(run,
                  must(storage::open_sqlite(folder.file("state.db"), {.creates_store = true})));
}

// These workloads exist only if there is a database for them.
[[maybe_unused]] const bool has_postgres = [] {
  static const char* const url = std::getenv("GOAKT_BENCH_POSTGRES");
  if (url == nullptr) return false;
  Registration("durable-postgres", "D1, D2: the same on PostgreSQL", [](Run& run) {
    measure(run, storage::open_postgres([] { return std::string(url); }, {.creates_store = true}));
  });
  Registration("indexes-postgres", "D3: the same on PostgreSQL", [](Run& run) {
    measure_indexes(
        run, storage::open_postgres([] { return std::string(url); }, {.creates_store = true}));
  });
  return true;
}();

}  // namespace

}  // namespace goakt::bench
