// R1 to R3: actors on other nodes, over loopback. Beside the anchors tcp_framed_pb, tcp_framed_hand
// (R1) and tcp_pp, tcp_pp_spin (R2).

#include "bench/counts/counters.h"
#include "bench/local/support.h"
#include "bench/net/second_process.h"
#include "goakt/node/node.h"
#include "goakt/node/remoting.h"
#include "goakt/remote/peer_client.h"

#include <google/protobuf/wrappers.pb.h>

#include <cstring>
#include <random>
#include <span>
#include <thread>
#include <unistd.h>

namespace goakt::bench {

namespace {

using google::protobuf::BytesValue;

constexpr std::uint64_t kTells = 1'000'000;
constexpr std::uint64_t kAsks = 5'000;
constexpr std::chrono::seconds kTimeout{30};

// The values of remoting.compression and remoting.protocol.
struct Link {
  const char* compression = "none";
  const char* protocol = "auto";
};

constexpr const char* kLegacy = "legacy";

// A node with remoting, but without a cluster.
class Node {
 public:
  Node(const std::string& name, const Link& link) {
    const config::Settings::KeyValues flags = {{"system.name", name},
                                               {"remoting.enabled", "true"},
                                               {"remoting.port", "0"},
                                               {"remoting.compression", link.compression},
                                               {"remoting.protocol", link.protocol}};
    node_ = must(node::Node::create(must(config::Settings::load(flags, {})), Kinds()));
    must(node_->start());
  }

  ActorSystem& system() { return node_->system(); }

  std::uint16_t port() const { return node_->remoting()->port(); }

  Pid pid(const std::string& node, std::uint16_t port, const std::string& actor) {
    return must(node_->remoting()->client().pid_of(must(
        Address::parse("goakt://" + node + "@127.0.0.1:" + std::to_string(port) + "/" + actor))));
  }

 private:
  std::unique_ptr<node::Node> node_;
};

// The other process: says its port, then, for each count that it is sent, the nanoseconds between
// the first message and the last.
class Far {
 public:
  explicit Far(const Link& link)
      : process_([&](int in, int out) { serve(in, out, link); }),
        port_(static_cast<std::uint16_t>(read_number(process_.in()))) {}

  std::uint16_t port() const { return port_; }

  void expect(std::uint64_t count) {
    write_number(process_.out(), count);
    read_number(process_.in());  // it is ready
  }

  double seconds() { return static_cast<double>(read_number(process_.in())) * 1e-9; }

 private:
  class Sink final : public Actor {
   public:
    Sink(const std::atomic<std::uint64_t>& expected, int out) : expected_(expected), out_(out) {}

    void take(const BytesValue&) {
      if (seen_++ == 0) first_ = Clock::now();
      if (seen_ < expected_.load(std::memory_order_relaxed)) return;
      seen_ = 0;
      const auto took = std::chrono::duration_cast<std::chrono::nanoseconds>(Clock::now() - first_);
      write_number(out_, static_cast<std::uint64_t>(took.count()));
    }

    static constexpr auto handles = handlers(&Sink::take);

   private:
    const std::atomic<std::uint64_t>& expected_;
    const int out_;
    std::uint64_t seen_ = 0;
    Clock::time_point first_;
  };

  class Echo final : public Actor {
    BytesValue echo(const BytesValue& message) { return message; }

   public:
    static constexpr auto handles = handlers(&Echo::echo);
  };

  static void serve(int in, int out, const Link& link) {
    std::atomic<std::uint64_t> expected{0};
    Node node("far", link);
    must(node.system().spawn<Sink>("sink", {}, std::cref(expected), out));
    must(node.system().spawn<Echo>("echo"));
    must(node.system().spawn<Echo>("bulk"));
    write_number(out, node.port());
    for (std::uint64_t count; ::read(in, &count, sizeof count) == sizeof count;) {
      expected.store(count, std::memory_order_relaxed);
      write_number(out, 0);
    }
  }

  static void write_number(int to, std::uint64_t number) {
    if (::write(to, &number, sizeof number) != sizeof number) ::_exit(1);
  }

  static std::uint64_t read_number(int from) {
    std::uint64_t number = 0;
    if (::read(from, &number, sizeof number) != sizeof number)
      give_up(Error(ErrorCode::internal, "the other process has ended"));
    return number;
  }

  SecondProcess process_;
  std::uint16_t port_;
};

// Waits where a full tell buffer refuses, as GoAkt does inside.
template <class Fill>
void tell(const Pid& to, Fill fill) {
  for (;;) {
    const Status told = to.tell(fill);
    if (told) return;
    if (!told.error().is(ErrorCode::remote_send_backpressure)) give_up(told.error());
    std::this_thread::sleep_for(std::chrono::microseconds(50));
  }
}

// Returns the seconds between the first message and the last, as the sink sees them.
double tell_sink(Far& far, const Pid& sink, unsigned threads, std::uint64_t count) {
  far.expect(count / threads * threads);
  on_threads(threads, [&](unsigned) {
    std::string payload(62, 'x');  // 64 bytes with its tag and length
    for (std::uint64_t i = 0; i < count / threads; ++i) {
      std::memcpy(payload.data(), &i, sizeof i);
      tell(sink, [&](BytesValue& message) { message.set_value(payload); });
    }
  });
  return far.seconds();
}

void remote_tell(Run& run, unsigned threads, const Link& link) {
  Far far(link);
  Node near("near", link);
  const Pid sink = near.pid("far", far.port(), "sink");
  const std::uint64_t count = run.count(kTells);
  tell_sink(far, sink, threads, count / 10);
  run.report("", static_cast<double>(count - 1) / tell_sink(far, sink, threads, count), "msg/s");
}

void ask_with(const Pid& to, const std::string& payload) {
  must(to.ask<BytesValue>([&](BytesValue& message) { message.set_value(payload); }, kTimeout));
}

void remote_ask(Run& run, const Link& link) {
  Far far(link);
  Node near("near", link);
  const Pid echo = near.pid("far", far.port(), "echo");
  const std::string payload(62, 'x');
  const auto ask = [&] { ask_with(echo, payload); };
  for (std::uint64_t i = 0; i < run.count(kAsks); ++i) ask();
  report_ask(run, kAsks, ask);
}

void remote_ask_beside_large(Run& run) {
  Far far({});
  Node near("near", {});
  const Pid echo = near.pid("far", far.port(), "echo");
  const Pid bulk = near.pid("far", far.port(), "bulk");
  std::uint64_t large_asks = 0;
  const auto start = Clock::now();
  std::jthread large([&](const std::stop_token& stop) {
    for (const std::string payload(15'000'000, 'x'); !stop.stop_requested(); ++large_asks)
      ask_with(bulk, payload);
  });
  const std::string payload(62, 'x');
  report_ask(run, 2'000, [&] { ask_with(echo, payload); });
  large.request_stop();
  large.join();
  run.report("large", seconds_since(start) * 1e9 / static_cast<double>(large_asks), "ns");
}

// What the callers share. It must outlive their node.
struct Load {
  Pid target;
  std::atomic<bool> is_over{false};
  std::atomic<std::uint64_t> replies{0};
  Finish finish;
};

// Makes a caller ask that many times, or until the load is over.
struct Asks {
  std::uint64_t count = 0;
  std::vector<std::uint32_t>* nanoseconds = nullptr;  // If set, it gets the time of each ask.
};

// Has one ask in flight.
class Caller final : public Actor {
 public:
  explicit Caller(Load& load) : load_(load) {}

  Task<void> call(const Asks& asks, ReceiveContext& ctx) {
    BytesValue message;
    message.set_value(std::string(62, 'x'));
    Clock::time_point start;
    for (std::uint64_t i = 0; i < asks.count && !load_.is_over; ++i) {
      if (asks.nanoseconds != nullptr) start = Clock::now();
      const auto reply = co_await ctx.ask<BytesValue>(load_.target, message, kTimeout);
      if (asks.nanoseconds != nullptr) asks.nanoseconds->push_back(nanoseconds_since(start));
      if (reply) load_.replies.fetch_add(1, std::memory_order_relaxed);
    }
    load_.finish.one_done();
  }

  static constexpr auto handles = handlers(&Caller::call);

 private:
  Load& load_;
};

std::vector<Pid> spawn_callers(Node& near, Load& load, unsigned count) {
  std::vector<Pid> callers;
  for (unsigned i = 0; i < count; ++i)
    callers.push_back(
        must(near.system().spawn<Caller>("caller" + std::to_string(i), {}, std::ref(load))));
  return callers;
}

void start_callers(std::span<const Pid> callers, Load& load, const Asks& each) {
  load.finish.expect(static_cast<std::uint32_t>(callers.size()));
  for (const Pid& caller : callers) must(caller.tell(Asks(each)));
}

// Returns when each caller has had all of its replies.
void run_callers(std::span<const Pid> callers, Load& load, const Asks& each) {
  load.replies = 0;
  start_callers(callers, load, each);
  load.finish.wait();
  if (load.replies != each.count * callers.size())
    give_up(Error(ErrorCode::internal, "an ask has failed"));
}

void remote_ask_of_actor(Run& run) {
  Load load;
  Far far({});
  Node near("near", {});
  load.target = near.pid("far", far.port(), "echo");
  const auto caller = spawn_callers(near, load, 1);
  const auto pass = [&](std::uint64_t count) { run_callers(caller, load, {count}); };
  pass(run.count(kAsks));
  run.report_nanoseconds("", kAsks, pass);
  std::vector<std::uint32_t> samples;
  samples.reserve(run.count(kAsks));
  run_callers(caller, load, {run.count(kAsks), &samples});
  run.report_percentiles("", samples);
}

// Counts replies for a fixed time, because with a connection for each ask, some of them fail.
void remote_asks_in_flight(Run& run, unsigned callers, const Link& link) {
  Load load;
  Far far(link);
  Node near("near", link);
  load.target = near.pid("far", far.port(), "echo");
  start_callers(spawn_callers(near, load, callers), load, {UINT64_MAX});
  const std::chrono::milliseconds duration(run.count(1'000));
  std::this_thread::sleep_for(duration / 2);
  const auto start = Clock::now();
  const std::uint64_t before = load.replies;
  std::this_thread::sleep_for(duration);
  run.report("", static_cast<double>(load.replies - before) / seconds_since(start), "op/s");
  load.is_over = true;
  load.finish.wait();
}

void count_remote_calls(Run& run) {
  constexpr unsigned kCallers = 256;
  Counters counters(run);
  Load load;
  Far far({});
  Node near("near", {});
  load.target = near.pid("far", far.port(), "echo");
  const Pid sink = near.pid("far", far.port(), "sink");
  const auto callers = spawn_callers(near, load, kCallers);
  const std::string payload(62, 'x');
  counters.report("ask", 200, [&](std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i) ask_with(load.target, payload);
  });
  counters.report("ask-actor", 200, [&](std::uint64_t count) {
    run_callers(std::span(callers).first(1), load, {count});
  });
  counters.report("ask-256", 16 * kCallers,
                  [&](std::uint64_t count) { run_callers(callers, load, {count / kCallers}); });
  counters.report("tell", run.count(50'000),
                  [&](std::uint64_t count) { tell_sink(far, sink, 1, count); });
}

class Received final : public Actor {
 public:
  explicit Received(std::atomic<std::uint64_t>& all) : all_(all) {}

  void take(const Empty&) { all_.fetch_add(1, std::memory_order_relaxed); }

  static constexpr auto handles = handlers(&Received::take);

 private:
  std::atomic<std::uint64_t>& all_;
};

void remote_mesh(Run& run) {
  constexpr std::size_t kNodes = 10;
  constexpr unsigned kThreads = 20;
  const std::size_t actors = run.count(2'000);
  std::atomic<std::uint64_t> received{0};
  std::vector<std::unique_ptr<Node>> nodes;
  for (std::size_t n = 0; n < kNodes; ++n) {
    nodes.push_back(std::make_unique<Node>("n" + std::to_string(n), Link()));
    for (std::size_t a = 0; a < actors; ++a)
      must(nodes[n]->system().spawn<Received>("a" + std::to_string(a), {}, std::ref(received)));
  }
  // [from][to][actor]
  std::vector<std::vector<std::vector<Pid>>> handles(kNodes, std::vector<std::vector<Pid>>(kNodes));
  for (std::size_t from = 0; from < kNodes; ++from)
    for (std::size_t to = 0; to < kNodes; ++to)
      for (std::size_t a = 0; from != to && a < actors; ++a)
        handles[from][to].push_back(
            nodes[from]->pid("n" + std::to_string(to), nodes[to]->port(), "a" + std::to_string(a)));

  std::atomic<std::uint64_t> sent{0};
  const auto start = Clock::now();
  const auto end = start + (run.is_quick() ? std::chrono::seconds(1) : std::chrono::seconds(10));
  on_threads(kThreads, [&](unsigned thread) {
    std::minstd_rand random(thread + 1);
    std::uint64_t told = 0;
    for (; Clock::now() < end; ++told) {
      const std::size_t from = random() % kNodes;
      const std::size_t to = (from + 1 + random() % (kNodes - 1)) % kNodes;
      const Pid& pid = handles[from][to][random() % actors];
      for (;;) {
        const Status accepted = pid.tell([](Empty&) {});
        if (accepted) break;
        if (!accepted.error().is(ErrorCode::remote_send_backpressure)) give_up(accepted.error());
        std::this_thread::yield();
      }
    }
    sent.fetch_add(told, std::memory_order_relaxed);
  });
  const double seconds = seconds_since(start);
  std::this_thread::sleep_for(std::chrono::seconds(1));
  const auto delivered = static_cast<double>(received.load());
  run.report("", delivered / seconds, "msg/s");
  run.report("delivered", delivered / static_cast<double>(sent.load()), "of-sent");
}

}  // namespace

GOAKT_BENCHMARK("remote-tell", "R1: one thread tells a sink in another process, 64 bytes each") {
  remote_tell(run, 1, {});
}

GOAKT_BENCHMARK("remote-tell-legacy", "R1 with the legacy protocol") {
  remote_tell(run, 1, {.protocol = kLegacy});
}

GOAKT_BENCHMARK("remote-tell-4", "R1 with four threads") {
  remote_tell(run, 4, {});
}

GOAKT_BENCHMARK("remote-tell-zstd", "R1 with zstd") {
  remote_tell(run, 1, {.compression = "zstd"});
}

GOAKT_BENCHMARK("remote-ask", "R2: one thread asks an actor in another process, 64 bytes") {
  remote_ask(run, {});
}

GOAKT_BENCHMARK("remote-ask-actor", "R2: one actor asks an actor in another process, 64 bytes") {
  remote_ask_of_actor(run);
}

GOAKT_BENCHMARK("counts-remote", "what the operations of the remote workloads cost") {
  count_remote_calls(run);
}

GOAKT_BENCHMARK("remote-ask-legacy", "R2 with the legacy protocol") {
  remote_ask(run, {.protocol = kLegacy});
}

GOAKT_BENCHMARK("remote-ask-beside-large", "R2 while another actor echoes 15 MB") {
  remote_ask_beside_large(run);
}

GOAKT_BENCHMARK("remote-ask-256", "256 actors ask one actor in another process, 64 bytes") {
  remote_asks_in_flight(run, 256, {});
}

GOAKT_BENCHMARK("remote-ask-256-legacy", "The same with the legacy protocol") {
  remote_asks_in_flight(run, 256, {.protocol = kLegacy});
}

GOAKT_BENCHMARK("remote-ask-4096", "4,096 actors ask one actor in another process, 64 bytes") {
  remote_asks_in_flight(run, 4096, {});
}

GOAKT_BENCHMARK("remote-mesh", "R3: ten systems of 2000 actors tell each other, empty messages") {
  remote_mesh(run);
}

}  // namespace goakt::bench
