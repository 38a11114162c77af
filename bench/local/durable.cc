// D1 and D2: durable actors, beside the same saves without actors. Both engines flush each commit.

#include "goakt/actor/durable.h"

#include "bench/local/support.h"
#include "goakt/actor/durability/state_access.h"
#include "goakt/state/client.h"
#include "goakt/state/postgres/postgres.h"
#include "goakt/state/sqlite/sqlite.h"

#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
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

// Returns the mean number of saves in a transaction while all writers were asked.
double measure_actors(Run& run, const state::Options& store) {
  Finish finish;
  SystemOptions options;
  options.state = store;
  const auto system = start_system(std::move(options));
  must(system->register_grain<Writer>());
  std::vector<GrainId> writers;
  std::vector<Pid> callers;
  for (std::size_t i = 0; i < kActors; ++i) {
    writers.push_back(GrainOf<Writer>(name_of(i)));
    must(system->ask(writers[i], ActivateGrain(), kTimeout));
    callers.push_back(must(system->spawn<Caller>("caller-" + name_of(i), {}, writers[i], &finish)));
  }
  run.report_rate("", "op/s", kAsks, [&](std::uint64_t count) {
    finish.expect(kActors);
    for (const Pid& caller : callers) must(caller.tell(Asks{count / kActors}));
    finish.wait();
  });
  const double batch = state_client(*system)->metrics().batch_size.mean();
  run.report("batch", batch, "saves");
  run.report_nanoseconds("one", kSingleAsks, [&](std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i)
      must(system->ask<Empty>(writers[0], Empty(), kTimeout));
  });
  must(system->stop());
  return batch;
}

// Saves the rows of the writers [first, first + count) on a connection of its own.
class BareWriter {
 public:
  BareWriter(state::Engine& engine, std::size_t first, std::size_t count)
      : connection_(engine.connect()) {
    BytesValue value;
    value.set_value(std::string(kStateBytes, 'x'));
    const state::Value stored{value.GetTypeName(), value.SerializeAsString()};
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
    std::vector<const state::Save*> batch;
    for (std::size_t i = 0; i < size; ++i) {
      state::Save& save = saves_[next_++ % saves_.size()];
      ++save.version;
      batch.push_back(&save);
    }
    std::ranges::sort(batch);  // by id
    for (const state::Saved& saved : must(connection_->save(batch)))
      if (!saved) give_up(Error(ErrorCode::state_conflict, "a save was refused"));
  }

 private:
  std::unique_ptr<state::Connection> connection_;
  std::vector<state::Save> saves_;
  std::size_t next_ = 0;
};

void measure_bare(Run& run, const state::Options& store, std::size_t batch) {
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

void measure(Run& run, std::shared_ptr<state::Engine> engine) {
  const state::Options store{.engine = std::move(engine)};
  const double batch = measure_actors(run, store);
  measure_bare(run, store, static_cast<std::size_t>(std::lround(batch)));
}

GOAKT_BENCHMARK("durable-sqlite", "D1, D2: 1,000 durable actors of 200 bytes; 1,000 asks, or one") {
  // In the current folder, because /tmp may be a memory disk.
  std::string folder = "sqlite-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr)
    give_up(Error(ErrorCode::internal, "cannot create " + folder));
  measure(run, must(state::open_sqlite(folder + "/state.db")));
  std::filesystem::remove_all(folder);
}

// This workload exists only if there is a database for it.
[[maybe_unused]] const bool has_postgres = [] {
  static const char* const url = std::getenv("GOAKT_BENCH_POSTGRES");
  if (url == nullptr) return false;
  Registration("durable-postgres", "D1, D2: the same on PostgreSQL", [](Run& run) {
    measure(run, state::open_postgres([] { return std::string(url); }));
  });
  return true;
}();

}  // namespace

}  // namespace goakt::bench
