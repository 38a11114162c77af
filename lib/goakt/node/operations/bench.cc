#include "goakt/node/operations/bench.h"

#include "goakt/base/histogram.h"
#include "goakt/base/resources.h"
#include "goakt/base/text.h"
#include "goakt/base/thread_role.h"
#include "goakt/base/uuid.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/operations/spawner.h"

#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <mutex>
#include <thread>
#include <vector>

namespace goakt::operations {

namespace {

using SteadyClock = std::chrono::steady_clock;
using google::protobuf::BytesValue;
using google::protobuf::StringValue;

class Echo final : public Actor {
  BytesValue echo(const BytesValue& message) { return message; }

 public:
  static constexpr auto handles = handlers(&Echo::echo);
};

class Sink final : public Actor {
  void take(const BytesValue&) {}

 public:
  static constexpr auto handles = handlers(&Sink::take);
};

// Tells the senders when to stop: after a common number of messages, or at a point in time.
class MessageQuota {
 public:
  MessageQuota(const BenchRequest& request, operations::Operation& operation)
      : operation_(operation), timed_(request.time.has_value()), left_(request.messages) {
    if (timed_) end_ = SteadyClock::now() + *request.time;
    if (!timed_) operation.set_total(request.messages);
  }

  // Returns how many of the `wanted` messages may be sent; 0 ends the benchmark.
  std::uint64_t take(std::uint64_t wanted) {
    if (operation_.is_cancelled()) return 0;
    if (timed_) return SteadyClock::now() < end_ ? wanted : 0;
    std::uint64_t left = left_.load(std::memory_order_relaxed);
    std::uint64_t taken;
    do {
      taken = std::min(left, wanted);
    } while (taken != 0 && !left_.compare_exchange_weak(left, left - taken));
    return taken;
  }

 private:
  operations::Operation& operation_;
  const bool timed_;
  std::atomic<std::uint64_t> left_;
  SteadyClock::time_point end_;
};

struct BenchResult {
  std::uint64_t count = 0;
  Histogram latency;
  Status status;
};

template <class Value>
Message message_of(std::size_t size) {
  Value message;
  message.set_value(std::string(size, 'x'));
  return Message::of(std::move(message));
}

BenchResult send_tells(const Pid& to, const BenchRequest& request, MessageQuota& quota,
                       operations::Operation& operation) {
  BenchResult result;
  while (const std::uint64_t count = quota.take(64)) {
    while (to.mailbox_depth() > request.in_flight && !operation.is_cancelled())
      std::this_thread::yield();
    for (std::uint64_t i = 0; i < count; ++i) {
      auto message = request.message->copy();
      result.status =
          message ? to.tell(*std::move(message)) : unexpected(std::move(message).error());
      if (!result.status) return result;
    }
    result.count += count;
    operation.item_done(count);
  }
  return result;
}

BenchResult send_asks(const Pid& to, const BenchRequest& request, MessageQuota& quota,
                      operations::Operation& operation) {
  BenchResult result;
  std::uint64_t unreported = 0;
  while (quota.take(1) != 0) {
    auto message = request.message->copy();
    if (!message) {
      result.status = unexpected(std::move(message).error());
      break;
    }
    const auto begin = SteadyClock::now();
    const auto reply = to.ask(*std::move(message), std::chrono::seconds(5));
    if (!reply) {
      result.status = unexpected(reply.error().clone());
      break;
    }
    result.latency.record(static_cast<std::uint64_t>(
        std::chrono::duration_cast<std::chrono::nanoseconds>(SteadyClock::now() - begin).count()));
    ++result.count;
    if (++unreported == 256) operation.item_done(std::exchange(unreported, 0));
  }
  operation.item_done(unreported);
  return result;
}

BenchResult spawn_many(const LocalNode& node, const Spawner& spawner, const std::string& prefix,
                       const BenchRequest& request, MessageQuota& quota,
                       operations::Operation& operation) {
  BenchResult result;
  std::vector<Pid> spawned;
  while (quota.take(1) != 0) {
    const std::string name = prefix + std::to_string(spawned.size());
    const auto begin = SteadyClock::now();
    SpawnRequest spawn;
    spawn.name = name;
    spawn.kind = request.kind;
    auto pid =
        request.kind.empty() ? Result<Pid>(node.system().spawn<Sink>(name)) : spawner.spawn(spawn);
    if (!pid) {
      result.status = unexpected(std::move(pid).error());
      break;
    }
    result.latency.record(static_cast<std::uint64_t>(
        std::chrono::duration_cast<std::chrono::nanoseconds>(SteadyClock::now() - begin).count()));
    spawned.push_back(*pid);
    ++result.count;
    operation.item_done();
  }
  for (const Pid& pid : spawned) static_cast<void>(pid.stop());
  for (const Pid& pid : spawned) static_cast<void>(pid.stop_blocking());
  return result;
}

std::string to_json(const BenchRequest& request, const BenchResult& result, double seconds,
                    double cpu) {
  constexpr const char* kTypes[] = {"tell", "ask", "spawn"};
  char text[640];
  const Histogram& h = result.latency;
  const auto at = [&](double percent) {
    return static_cast<unsigned long long>(h.percentile(percent));
  };
  int size = std::snprintf(
      text, sizeof text,
      "{\"kind\":\"Bench\",\"type\":\"%s\",\"messages\":%llu,\"seconds\":%s,"
      "\"perSecond\":%s,\"cpuSeconds\":%s,\"sizeBytes\":%zu,\"senders\":%zu",
      kTypes[static_cast<std::size_t>(request.type)], static_cast<unsigned long long>(result.count),
      format_fixed(seconds, 6).c_str(),
      format_fixed(seconds > 0 ? static_cast<double>(result.count) / seconds : 0, 1).c_str(),
      format_fixed(cpu, 6).c_str(), request.size, request.senders);
  std::string json(text, static_cast<std::size_t>(size));
  if (h.count() > 0) {
    size = std::snprintf(text, sizeof text,
                         ",\"latencyNanos\":{\"p50\":%llu,\"p90\":%llu,\"p99\":%llu,"
                         "\"p99_9\":%llu,\"max\":%llu,\"mean\":%s}",
                         at(50), at(90), at(99), at(99.9), static_cast<unsigned long long>(h.max()),
                         format_fixed(h.mean(), 1).c_str());
    json.append(text, static_cast<std::size_t>(size));
  }
  size = std::snprintf(text, sizeof text,
                       ",\"environment\":{\"cores\":%u,\"build\":\"%s\",\"compiler\":\"g++ %s\"}}",
                       std::thread::hardware_concurrency(),
#ifdef NDEBUG
                       "release",
#else
                       "debug",
#endif
                       __VERSION__);
  json.append(text, static_cast<std::size_t>(size));
  return json;
}

// Runs `send(i)` on a thread for each sender and merges the results.
template <class Send>
BenchResult run_senders(std::size_t senders, Send send) {
  BenchResult all;
  std::mutex mutex;  // guards all
  std::vector<std::thread> threads;
  for (std::size_t i = 0; i < senders; ++i) {
    threads.emplace_back([&, i] {
      name_thread("goakt-bench", ThreadRole::application);
      BenchResult own = send(i);
      std::lock_guard lock(mutex);
      all.count += own.count;
      all.latency.merge(own.latency);
      if (!own.status && all.status) all.status = std::move(own.status);
    });
  }
  for (std::thread& thread : threads) thread.join();
  return all;
}

}  // namespace

Result<Message> bench_message(const Kind* kind, std::size_t size) {
  if (kind == nullptr || kind->accepts.empty()) return message_of<BytesValue>(size);
  const auto takes = [&](const MessageType& type) {
    return std::find(kind->accepts.begin(), kind->accepts.end(), &type) != kind->accepts.end();
  };
  if (takes(message_type<BytesValue>())) return message_of<BytesValue>(size);
  if (takes(message_type<StringValue>())) return message_of<StringValue>(size);
  return unexpected(
      Error(ErrorCode::invalid_message, kind->name + " takes neither bytes nor a string")
          .with_hint("choose a message: goaktctl bench --type NAME --json '{...}'"));
}

Status run_bench(const LocalNode& node, const Spawner& spawner, const BenchRequest& options,
                 operations::Operation& operation) {
  using Type = BenchRequest::Type;
  BenchRequest request = options;
  if (!request.message)
    request.message = std::make_shared<const Message>(message_of<BytesValue>(request.size));
  const std::string name = "bench-" + make_ulid();
  Pid target;
  bool own_target = false;
  if (request.type != Type::spawn) {
    if (!request.target.empty()) {
      GOAKT_TRY(target, find_here(node, request.target));
    } else if (!request.kind.empty()) {
      SpawnRequest spawn;
      spawn.name = name;
      spawn.kind = request.kind;
      GOAKT_TRY(target, spawner.spawn(spawn));
      own_target = true;
    } else if (request.type == Type::ask) {
      GOAKT_TRY(target, node.system().spawn<Echo>(name));
      own_target = true;
    } else {
      GOAKT_TRY(target, node.system().spawn<Sink>(name));
      own_target = true;
    }
  }
  operation.set_phase("measuring");
  const std::uint64_t handled_before = target ? target.processed_count() : 0;
  const std::string path = target ? target.path() : std::string();
  const std::uint64_t lost_before = node.system().dead_letters_count(path);
  MessageQuota quota(request, operation);
  const double cpu_before = cpu_seconds();
  const auto begin = SteadyClock::now();
  BenchResult result = run_senders(request.senders, [&](std::size_t i) {
    switch (request.type) {
      case Type::tell:
        return send_tells(target, request, quota, operation);
      case Type::ask:
        return send_asks(target, request, quota, operation);
      default:
        return spawn_many(node, spawner, name + "-" + std::to_string(i) + "-", request, quota,
                          operation);
    }
  });
  // A tell returns before its message is handled.
  while (request.type == Type::tell && target.is_running() && !operation.is_cancelled() &&
         target.processed_count() < handled_before + result.count)
    std::this_thread::sleep_for(std::chrono::microseconds(50));
  const double seconds = std::chrono::duration<double>(SteadyClock::now() - begin).count();
  const double cpu = cpu_seconds() - cpu_before;
  // The count includes a message that is still being handled. Stopping the actor waits for it, so
  // that its dead letter, if any, is counted below.
  if (own_target) static_cast<void>(target.stop_blocking());
  const std::uint64_t lost = node.system().dead_letters_count(path) - lost_before;
  GOAKT_CHECK(std::move(result.status));
  if (target && lost != 0)
    return fail(ErrorCode::unhandled,
                "the target did not handle " + std::to_string(lost) + " messages");
  operation.set_result(to_json(request, result, seconds, cpu));
  return {};
}

}  // namespace goakt::operations
