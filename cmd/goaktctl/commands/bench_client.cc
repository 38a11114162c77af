#include "commands/bench_client.h"

#include "commands/bench_result.h"
#include "exit_codes.h"
#include "goakt/base/resources.h"
#include "goakt/base/uuid.h"
#include "requests/query.h"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <thread>

namespace goaktctl {

namespace {

using Clock = std::chrono::steady_clock;

// The shared state of the sender threads. It ends when all messages are sent or one has failed.
class BenchRun {
 public:
  BenchRun(const ClientBench& bench, std::string target, std::string body)
      : bench_(bench), target_(std::move(target)), body_(std::move(body)) {}

  void send(goakt::admin::Client client) {
    std::vector<std::int64_t> times;
    while (take()) {
      const auto begin = Clock::now();
      const auto answer = client.post(target_, body_);
      if (!answer) {
        std::lock_guard lock(mutex_);
        if (!failure_) failure_ = answer.error();
        stopped_ = true;
        break;
      }
      times.push_back(std::chrono::nanoseconds(Clock::now() - begin).count());
    }
    std::lock_guard lock(mutex_);
    nanos_.insert(nanos_.end(), times.begin(), times.end());
  }

  // The latencies of all messages and the first error. Call them when all senders have returned.
  std::vector<std::int64_t>& nanos() { return nanos_; }

  const std::optional<goakt::admin::CallFailure>& failure() const { return failure_; }

 private:
  // Returns false if there is nothing more to send.
  bool take() {
    if (stopped_) return false;
    if (bench_.messages > 0) return taken_.fetch_add(1) < bench_.messages;
    return Clock::now() - begin_ < bench_.time;
  }

  const ClientBench& bench_;
  const std::string target_;
  const std::string body_;
  const Clock::time_point begin_ = Clock::now();
  std::atomic<std::uint64_t> taken_{0};
  std::atomic<bool> stopped_{false};
  std::mutex mutex_;  // guards the members below
  std::vector<std::int64_t> nanos_;
  std::optional<goakt::admin::CallFailure> failure_;
};

Json result_of(std::vector<std::int64_t>& nanos, double seconds, double cpu, bool asks) {
  std::sort(nanos.begin(), nanos.end());
  const auto at = [&](double part) -> std::int64_t {
    if (nanos.empty()) return 0;
    const auto index = static_cast<std::size_t>(part * static_cast<double>(nanos.size() - 1));
    return nanos[index];
  };
  Json latency = {
      {"p50", at(0.5)}, {"p90", at(0.9)}, {"p99", at(0.99)}, {"p99_9", at(0.999)}, {"max", at(1)}};
  return {{"type", asks ? "ask" : "tell"},
          {"from", "client"},
          {"messages", nanos.size()},
          {"seconds", seconds},
          {"perSecond", seconds > 0 ? static_cast<double>(nanos.size()) / seconds : 0.0},
          {"latencyNanos", std::move(latency)},
          {"cpuSeconds", cpu}};
}

int measure(Session& session, const ClientBench& bench, const std::string& name) {
  BenchRun run(bench, session.with_node(actor_target(name, bench.asks ? "/ask" : "/messages")),
               bench.body);
  const double cpu = goakt::cpu_seconds();
  const auto begin = Clock::now();
  std::vector<std::thread> senders;
  for (std::size_t i = 0; i < bench.senders; ++i)
    senders.emplace_back([&run, client = session.new_client(session.settings().duration(
                                    "timeout"))]() mutable { run.send(std::move(client)); });
  for (std::thread& sender : senders) sender.join();
  const double seconds = std::chrono::duration<double>(Clock::now() - begin).count();
  if (run.failure()) return session.report(*run.failure());
  print_bench_result(session,
                     result_of(run.nanos(), seconds, goakt::cpu_seconds() - cpu, bench.asks));
  return Exit::ok;
}

}  // namespace

int run_client_bench(Session& session, const ClientBench& bench) {
  const std::string where = bench.target.empty() ? "an actor of " + bench.kind : bench.target;
  if (const auto planned = session.print_plan("bench", where, "would measure requests to " + where))
    return *planned;
  if (!bench.target.empty()) return measure(session, bench, bench.target);
  const std::string name = "bench-" + goakt::make_ulid();
  int exit = Exit::ok;
  if (!session.post("/v1/actors", {{"name", name}, {"kind", bench.kind}}, exit)) return exit;
  exit = measure(session, bench, name);
  int ignored = Exit::ok;
  session.send(
      {"DELETE", Query(actor_target(name)).add_switch("ifExists", true).target(), {}, {}, {}},
      ignored);
  return exit;
}

}  // namespace goaktctl
