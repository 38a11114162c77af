#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/inspection/work.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/actor_filter.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/each_actor.h"
#include "goakt/server/admin/resources/grain_json.h"
#include "goakt/server/admin/resources/rates.h"
#include "goakt/server/admin/resources/work_json.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <thread>
#include <unordered_map>
#include <unordered_set>

namespace goakt::admin {

namespace {

using Clock = std::chrono::steady_clock;

// The resolution of the time of an actor's last activity.
constexpr std::int64_t kActivityResolutionMs = 10;

// The number of messages that each actor had handled at one time. Actors without any are omitted.
struct Sample {
  struct Entry {
    Pid pid;
    std::uint64_t processed;
  };

  Clock::time_point at;
  std::int64_t activity_ms = 0;
  std::vector<Entry> entries;

  static bool before(const Entry& a, const Entry& b) {
    return std::hash<Pid>()(a.pid) < std::hash<Pid>()(b.pid);
  }

  std::uint64_t processed_of(const Pid& pid) const {
    const Entry wanted{pid, 0};
    for (auto it = std::lower_bound(entries.begin(), entries.end(), wanted, before);
         it != entries.end() && !before(wanted, *it); ++it)
      if (it->pid == pid) return it->processed;
    return 0;
  }
};

struct Row {
  Pid pid;
  double rate = 0;
  double wait = 0;  // seconds
  double key = 0;
};

struct TopOptions {
  std::string by = "rate";
  std::size_t rows = 20;
  std::chrono::milliseconds window{1'000};
  bool system = false;
  // BusyActor::workers of the busiest grains and top-level actors.
  std::unordered_map<Pid, double> workers;

  double workers_of(const Pid& pid) const {
    const auto found = workers.find(pid);
    return found == workers.end() ? 0 : found->second;
  }
};

// Ranks actors by message rate or another metric. Computing rates requires two samples of all
// actors' message counts. The second sample of one request serves as the first sample of the next,
// so a client that polls waits for a sampling interval only once. Thread-safe.
class Sampler {
 public:
  explicit Sampler(const operations::LocalNode& node) : node_(node) {}

  // The first sample: that of an earlier request if it is recent, or else a new one.
  std::shared_ptr<const Sample> base(std::chrono::milliseconds window) {
    MutexLock lock(mutex_);
    const auto now = Clock::now();
    if (!last_ || now - last_->at > std::max<Clock::duration>(Rates::kLongestWindow, 2 * window))
      last_ = take_sample(nullptr, {}, nullptr);
    return last_;
  }

  // The rows with the largest keys, largest first; rates since `base`.
  std::vector<Row> top(const Sample& base, const TopOptions& options) {
    std::vector<Row> rows;
    auto sample = take_sample(&base, options, &rows);
    std::sort(rows.begin(), rows.end(), larger);
    MutexLock lock(mutex_);
    last_ = std::move(sample);
    return rows;
  }

 private:
  static bool larger(const Row& a, const Row& b) {
    if (a.key != b.key) return a.key > b.key;
    return a.rate != b.rate ? a.rate > b.rate
                            : goakt::internal::name_view(a.pid) < goakt::internal::name_view(b.pid);
  }

  static double key_of(const Row& row, const TopOptions& options) {
    const std::string& by = options.by;
    if (by == "rate") return row.rate;
    if (by == "latency") return row.wait;
    if (by == "work") return options.workers_of(row.pid);
    double value = 0;
    metric_of(row.pid, by, value);
    return value;
  }

  std::shared_ptr<const Sample> take_sample(const Sample* base, const TopOptions& options,
                                            std::vector<Row>* rows) {
    auto sample = std::make_shared<Sample>();
    sample->at = Clock::now();
    sample->activity_ms = activity_clock_ms(node_.system());
    const double seconds = base ? std::chrono::duration<double>(sample->at - base->at).count() : 1;
    for_each_actor_and_grain(node_.system(), options.system, [&](const Pid& pid) {
      const std::uint64_t processed = pid.processed_count();
      if (processed != 0) sample->entries.push_back({pid, processed});
      if (rows == nullptr) return;
      Row row{pid};
      if (processed != 0 && last_activity_ms(pid) + kActivityResolutionMs >= base->activity_ms) {
        const std::uint64_t before = base->processed_of(pid);
        row.rate = processed > before ? static_cast<double>(processed - before) / seconds : 0;
      }
      // Little's law: queue length divided by throughput. For an actor that has handled nothing,
      // the length of the interval is a lower bound.
      row.wait = static_cast<double>(pid.mailbox_depth()) / std::max(row.rate, 1 / seconds);
      row.key = key_of(row, options);
      keep(*rows, std::move(row), options.rows);
    });
    std::sort(sample->entries.begin(), sample->entries.end(), Sample::before);
    return sample;
  }

  // Keeps the `most` largest rows, as a heap with the smallest of them in front.
  static void keep(std::vector<Row>& rows, Row row, std::size_t most) {
    if (rows.size() == most) {
      if (!larger(row, rows.front())) return;
      std::pop_heap(rows.begin(), rows.end(), larger);
      rows.pop_back();
    }
    rows.push_back(std::move(row));
    std::push_heap(rows.begin(), rows.end(), larger);
  }

  const operations::LocalNode& node_;
  Mutex mutex_;
  std::shared_ptr<const Sample> last_ GOAKT_GUARDED_BY(mutex_);
};

// Ranks the receivers of the dead letters that are kept.
std::vector<Row> by_dead_letters(const operations::LocalNode& node, std::size_t most) {
  DeadLetterQuery all;
  all.limit = SIZE_MAX;
  std::unordered_set<std::string> receivers;
  for (const DeadLetter& letter : node.system().dead_letters(all))
    receivers.insert(letter.receiver);
  std::vector<Row> rows;
  for (const std::string& path : receivers) {
    const auto pid = find_actor(node.system(), path, NameMatch::exact, ActorScope::user);
    if (pid)
      rows.push_back({*pid, 0, 0, static_cast<double>(node.system().dead_letters_count(path))});
  }
  std::sort(rows.begin(), rows.end(), [](const Row& a, const Row& b) { return a.key > b.key; });
  if (rows.size() > most) rows.resize(most);
  return rows;
}

Pid find_busy_actor(const BusyActor& actor, const operations::LocalNode& node) {
  if (!actor.is_grain) return LocalActors(node.system()).find({}, actor.name);
  const auto grain = GrainId::from_text(actor.name);
  return grain ? GrainAccess(node.system()).find(*grain) : Pid();
}

HandlerResult top(const Request& request, const operations::LocalNode& node, Sampler& sampler) {
  const auto rows_wanted = query_number(request, "rows", 20, 1, 1'000);
  if (!rows_wanted) return problem(rows_wanted.error());
  const auto window = query_number(request, "windowMs", 1'000, 10, 10'000);
  if (!window) return problem(window.error());
  TopOptions options;
  if (!request.query_value("by").empty()) options.by = request.query_value("by");
  options.rows = static_cast<std::size_t>(*rows_wanted);
  options.window = std::chrono::milliseconds(*window);
  options.system = query_flag(request, "system");
  if (options.by == "cpu") {
    return problem(
        ProblemDetails(Problem::feature_disabled,
                       "the processor time of single actors is not measured")
            .with_hint("use by=work, by=rate or by=latency; with system.metrics, /metrics has "
                       "goakt_message_processing_seconds by kind"));
  }
  const auto base = sampler.base(options.window);
  const auto age = Clock::now() - base->at;
  // An interval of nearly the requested length is sufficient, so that a client that repeats the
  // request regularly does not wait.
  if (age < options.window * 9 / 10) std::this_thread::sleep_for(options.window - age);
  const auto measured = Clock::now() - base->at;
  const WorkReport report = report_work(node.system());
  for (const BusyActor& actor : report.busiest)
    if (const Pid pid = find_busy_actor(actor, node)) options.workers[pid] = actor.workers;
  const auto rows = options.by == "deadletters" ? by_dead_letters(node, options.rows)
                                                : sampler.top(*base, options);
  Json items = Json::array();
  for (const Row& row : rows) {
    Json item = actor_summary(row.pid, node);
    if (const auto grain = grain_of(row.pid)) item.set("name", grain->path());
    if (options.by != "deadletters") item.set("waitSeconds", row.wait);
    item.set("ratePerSecond", row.rate).set("workers", rounded_work(options.workers_of(row.pid)));
    if (options.by == "deadletters") item.set("deadLetters", static_cast<std::uint64_t>(row.key));
    items.push_back(std::move(item));
  }
  Json json = list_json(std::move(items));
  json.set("by", options.by).set("node", node.name()).set("actors", node.system().num_actors());
  json.set("grains", GrainAccess(node.system()).count());
  json.set("work", work_json(report.work).set("workers", report.workers));
  json.set("windowMs", std::chrono::duration_cast<std::chrono::milliseconds>(measured).count());
  return json_response(json);
}

}  // namespace

void add_top_routes(Router& router, const operations::LocalNode& node) {
  router.add("GET", "/v1/top", Role::viewer,
             [&node, sampler = std::make_shared<Sampler>(node)](const Request& request) {
               return top(request, node, *sampler);
             });
}

}  // namespace goakt::admin
