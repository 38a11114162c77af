#include "goakt/net/reactor.h"

#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/async/sending_scope.h"
#include "goakt/goakt.h"
#include "goakt/net/internal/socket.h"
#include "goakt/net/internal/socket_stream.h"
#include "tests/unit/net/support.h"

#include <atomic>
#include <csignal>
#include <functional>
#include <future>
#include <latch>
#include <pthread.h>
#include <string>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

namespace reactor_test {

using namespace goakt;
using namespace goakt::net;
using namespace std::chrono_literals;

namespace {

struct Do {
  std::function<void()> run;
};

struct Done {};

class Doer final : public Actor {
  void act(const Do& m) { m.run(); }

 public:
  static constexpr auto handles = handlers(&Doer::act);
};

std::string thread_name() {
  char name[16] = {};
  ::pthread_getname_np(::pthread_self(), name, sizeof name);
  return name;
}

std::string thread_of(const Loop& loop) {
  std::string name;
  on_loop(loop, [&] { name = thread_name(); });
  return name;
}

// Returns true if the calling thread has run the task itself.
bool post_and_wait(const Loop& loop, const std::function<void()>& task) {
  const auto thread = std::make_shared<std::promise<std::thread::id>>();
  auto ran_on = thread->get_future();
  {
    const SendingScope sending;
    loop.post([&task, thread] {
      task();
      thread->set_value(std::this_thread::get_id());
    });
  }
  return ran_on.get() == std::this_thread::get_id();
}

// Each attempt may lose a race with another thread.
bool succeeds_once(const std::function<bool()>& attempt) {
  for (const auto end = std::chrono::steady_clock::now() + kTimeout;
       std::chrono::steady_clock::now() < end; std::this_thread::sleep_for(1ms))
    if (attempt()) return true;
  return false;
}

// An actor system that serves a reactor with an echo server.
struct Served {
  explicit Served(SystemOptions options)
      : system(must(RemoteAccess::create_system("test", std::move(options),
                                                {.poller = reactor->poller()}))) {}

  ~Served() { unblock.set_value(); }

  Pid spawn() { return must(system->spawn<Doer>("doer-" + std::to_string(++actors))); }

  // Returns when a worker has run `first` and is blocked in the same handler.
  void block_worker(const std::function<void()>& first = [] {}) {
    const auto has_begun = std::make_shared<std::latch>(1);
    REQUIRE(spawn().tell(Do{[first, has_begun, gate = unblocked] {
      first();
      has_begun->count_down();
      gate.wait();
    }}));
    has_begun->wait();
  }

  bool echoes() const {
    const RawSocket peer(listener.local());
    peer.write("ping");
    return peer.read(4) == "ping";
  }

  const std::shared_ptr<Reactor> reactor = std::make_shared<Reactor>();
  const LoopGroup loops{reactor};
  const Loop loop = loops.make();
  const Listener listener = must(Listener::open(loops, {}, [](Connection connection, const Loop&) {
    TestConnection::start(std::move(connection), echo);
  }));
  std::promise<void> unblock;
  const std::shared_future<void> unblocked = unblock.get_future().share();
  const std::unique_ptr<ActorSystem> system;
  int actors = 0;
};

}  // namespace

TEST_CASE("workers serve a reactor while their system runs, and its own thread at other times") {
  Served served({.workers = 2});
  CHECK(thread_of(served.loop) == "goakt-io");
  CHECK(served.echoes());
  REQUIRE(served.system->start());
  CHECK(succeeds_once([&] { return thread_of(served.loop) == "goakt-worker"; }));
  CHECK(served.echoes());
  REQUIRE(served.system->stop());
  CHECK(succeeds_once([&] { return thread_of(served.loop) == "goakt-io"; }));
  CHECK(served.echoes());
}

TEST_CASE("the watchdog serves sockets, timers and tasks while all workers are blocked") {
  std::promise<void> has_run;
  std::promise<std::string> timer_thread;
  Served served({.workers = 2});
  REQUIRE(served.system->start());
  served.block_worker();
  served.block_worker([&] { served.loop.post([&] { has_run.set_value(); }); });
  CHECK(has_run.get_future().wait_for(kTimeout) == std::future_status::ready);
  CHECK(served.echoes());
  Timer timer(served.loop);
  on_loop(served.loop, [&] { timer.start(1ms, [&] { timer_thread.set_value(thread_name()); }); });
  CHECK(timer_thread.get_future().get() == "goakt-watchdog");
}

TEST_CASE("a long turn of one loop does not stop the others while no handler runs") {
  std::latch has_begun(1);
  Served served({.workers = 2});
  REQUIRE(served.system->start());
  const auto& pool = goakt::internal::System::of(*served.system).dispatcher.normal();
  REQUIRE(succeeds_once([&] { return !pool.is_watched(); }));
  // The worker that polls runs the callback of a timer itself.
  Timer timer(served.loop);
  on_loop(served.loop, [&] {
    timer.start(10ms, [&has_begun, gate = served.unblocked] {
      has_begun.count_down();
      gate.wait();
    });
  });
  has_begun.wait();
  CHECK(served.echoes());
}

TEST_CASE("a callback that waits for an actor leaves that actor to another worker") {
  Served served({.workers = 2});
  REQUIRE(served.system->start());
  const Pid doer = served.spawn();
  // A callback must not wait. One that does so nevertheless is not seen by the watchdog.
  for (int i = 0; i < 10; ++i) {
    on_loop(served.loop, [&] {
      const auto reply = doer.ask<Done>(Do{[] {}}, kTimeout);
      CHECK((!reply && reply.error().is(ErrorCode::no_reply)));
    });
  }
}

TEST_CASE("a reactor outlives a system whose workers are stuck") {
  Served served({.shutdown_timeout = 50ms, .workers = 1});
  REQUIRE(served.system->start());
  served.block_worker();
  CHECK(!served.system->stop());
  CHECK(succeeds_once([&] { return thread_of(served.loop) == "goakt-io"; }));
  CHECK(served.echoes());
}

TEST_CASE("a thread that waits runs the loop that it has activated, if the reactor allows that") {
  const auto nothing = [] {};
  const LoopThread lent({.lends_turns = true});
  CHECK(succeeds_once([&] { return post_and_wait(lent, nothing); }));
  const LoopThread kept;
  for (int i = 0; i < 10; ++i) CHECK(!post_and_wait(kept, nothing));
  Served served({.workers = 2});
  REQUIRE(served.system->start());
  CHECK(succeeds_once([&] { return post_and_wait(served.loop, nothing); }));
}

TEST_CASE("a thread that is held up before it sends does not hold up the loop") {
  const LoopThread loop({.lends_turns = true});
  on_loop(loop, [] {});
  const SendingScope sending;
  loop.post([] {});
  std::thread([&] { on_loop(loop, [] {}); }).join();
}

TEST_CASE("the tells of a loop keep their order when it changes threads") {
  constexpr int kRounds = 200;
  int sent = 0;
  int received = 0;
  std::atomic<int> misplaced = 0;
  std::latch all_received(2 * kRounds);
  Served served({.workers = 2});
  REQUIRE(served.system->start());
  const Pid receiver = served.spawn();
  const auto tell_next = [&] {
    static_cast<void>(receiver.tell(Do{[&, number = sent++] {
      if (number != received++) ++misplaced;
      all_received.count_down();
    }}));
  };
  // The first tell is sent by this thread, and the second by the worker that takes the loop.
  for (int i = 0; i < kRounds; ++i) {
    post_and_wait(served.loop, tell_next);
    on_loop(served.loop, tell_next);
  }
  all_received.wait();
  CHECK(misplaced == 0);
}

TEST_CASE("TLS raises no SIGPIPE, so any thread may run a connection") {
  std::thread([] {
    sigset_t signals;
    ::sigemptyset(&signals);
    ::sigaddset(&signals, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    int ends[2] = {-1, -1};
    CHECK(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) == 0);
    const net::internal::Descriptor socket(ends[0]);
    ::close(ends[1]);
    const auto tls = must(TlsContext::client({.verify = false}));
    net::internal::TlsPeer peer;
    const auto stream = net::internal::tls_stream(socket.get(), *tls, Endpoint::loopback(), peer);
    CHECK(stream->handshake().state == net::internal::IoState::failed);
    ::sigpending(&signals);
    CHECK(::sigismember(&signals, SIGPIPE) == 0);
  }).join();
}

}  // namespace reactor_test
