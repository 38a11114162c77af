// What a read of a large durable state costs after the grain has called change(). The runtime then
// compares the whole state before each reply.

#include "bench/local/support.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/sqlite/sqlite.h"

#include <google/protobuf/type.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::bench {

namespace {

constexpr std::size_t kLargeStateBytes = 100'000;
constexpr std::size_t kLargeStateRecordBytes = 40;
constexpr std::uint64_t kLargeStateReads = 5'000;
constexpr std::chrono::seconds kLargeStateTimeout{30};

// Its state is either one long text, or many small messages.
class LargeReader : public Durable<google::protobuf::Type> {
  Empty fill(const google::protobuf::BoolValue& has_records) {
    google::protobuf::Type& all = change();
    if (!has_records.value()) {
      all.set_name(std::string(kLargeStateBytes, 'x'));
      return {};
    }
    for (std::size_t i = 0; i < kLargeStateBytes / kLargeStateRecordBytes; ++i) {
      google::protobuf::Field& item = *all.add_fields();
      item.set_number(static_cast<std::int32_t>(1'000 + i));  // three bytes with its tag
      item.set_name(std::string(kLargeStateRecordBytes - 7, 'x'));
    }
    return {};
  }

  google::protobuf::Int32Value count(const Empty&) const {
    google::protobuf::Int32Value records;
    records.set_value(state().fields_size());
    return records;
  }

 public:
  static constexpr std::string_view kind = "large";
  static constexpr auto handles = handlers(&LargeReader::fill, &LargeReader::count);
};

struct CachedLargeReader final : LargeReader {
  static constexpr std::string_view kind = "large-cached";
  static constexpr Reads reads = Reads::cached;
};

void measure_large_reads(Run& run, ActorSystem& system, std::string_view kind,
                         std::string_view metric, bool has_records) {
  const GrainId grain(kind, has_records ? "records" : "text");
  google::protobuf::BoolValue shape;
  shape.set_value(has_records);
  must(system.ask<Empty>(grain, shape, kLargeStateTimeout));
  run.report_nanoseconds(metric, kLargeStateReads, [&](std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i)
      must(system.ask<google::protobuf::Int32Value>(grain, Empty(), kLargeStateTimeout));
  });
}

GOAKT_BENCHMARK("durable-read-100k", "one read at a time of a durable state of 100 KB, on SQLite") {
  const ScratchFolder folder;
  SystemOptions options;
  options.state.engine =
      must(storage::open_sqlite(folder.file("state.db"), {.creates_store = true}));
  const auto system = start_system(std::move(options));
  must(system->register_grain<LargeReader>());
  must(system->register_grain<CachedLargeReader>());
  measure_large_reads(run, *system, LargeReader::kind, "", true);
  measure_large_reads(run, *system, LargeReader::kind, "text", false);
  measure_large_reads(run, *system, CachedLargeReader::kind, "cached", true);
  measure_large_reads(run, *system, CachedLargeReader::kind, "cached-text", false);
  must(system->stop());
}

}  // namespace

}  // namespace goakt::bench
