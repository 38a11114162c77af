#include "goakt/actor/ports/remote.h"
#include "goakt/remote/client_remote_nodes.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/stream_refs/drain.h"
#include "goakt/remote/wire/stream_messages.h"
#include "goakt/streams.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace testkit_stream_refs_test {

using namespace goakt;
using namespace std::chrono_literals;
using Number = google::protobuf::Int64Value;
using Text = google::protobuf::StringValue;

constexpr std::int64_t kEndless = INT64_MAX;

Number number(std::int64_t value) {
  return make<Number>([&](Number& made) { made.set_value(value); });
}

template <class T>
T must(Result<T> result) {
  REQUIRE_MESSAGE(result.has_value(), (result ? "" : result.error().message()));
  return *std::move(result);
}

// What a test sees of one stream. It outlives the actors.
struct Flow {
  enum class Ending : std::uint8_t { success, error, exception };

  std::int64_t length = kEndless;
  Ending ending = Ending::success;
  Duration interval = {};          // before each element
  std::int64_t wanted = kEndless;  // the reader cancels after so many
  bool is_stalled = false;         // the reader takes nothing

  std::int64_t produced = 0;
  std::weak_ptr<int> source = {};  // expires with the source's frame
  std::int64_t consumed = 0;
  bool has_gap = false;
  std::optional<Status> read = {};
  std::optional<Status> written = {};

  std::optional<ErrorCode> read_error() const { return code_of(read); }

  std::optional<ErrorCode> write_error() const { return code_of(written); }

  static std::optional<ErrorCode> code_of(const std::optional<Status>& status) {
    if (!status || *status) return std::nullopt;
    return status->error().code();
  }
};

using FlowPtr = std::shared_ptr<Flow>;

FlowPtr flow_of(Flow flow) {
  return std::make_shared<Flow>(std::move(flow));
}

Stream<Number> count_up(FlowPtr flow, std::shared_ptr<int>) {
  ReceiveContext& ctx = co_await current_context;
  while (flow->produced < flow->length) {
    if (flow->interval != Duration()) GOAKT_CO_CHECK(co_await ctx.sleep(flow->interval));
    Number next = number(flow->produced++);
    co_yield next;
  }
  if (flow->ending == Flow::Ending::exception) throw std::runtime_error("thrown");
  if (flow->ending == Flow::Ending::error) co_return fail("test.Dry", "the well is dry");
  co_return Status();
}

Stream<Number> numbers(const FlowPtr& flow) {
  const auto life = std::make_shared<int>();
  flow->source = life;
  return count_up(flow, life);
}

struct Read {
  FlowPtr flow;
  std::shared_ptr<Stream<Number>> stream;
};

struct Write {
  FlowPtr flow;
  SinkRef<Number> sink;
};

class User final : public Actor {
  Task<> read(const Read& order, ReceiveContext& ctx) {
    Flow& flow = *order.flow;
    Stream<Number> input = std::move(*order.stream);
    while (flow.consumed < flow.wanted) {
      const Number* const element = co_await input.next(ctx);
      if (element == nullptr) break;
      flow.has_gap |= element->value() != flow.consumed++;
      while (flow.is_stalled)
        if (const Status woken = co_await ctx.sleep(1s); !woken) co_return;
    }
    flow.read = input.status();
  }

  Task<> write(const Write& order, ReceiveContext& ctx) {
    Stream<Number> output = numbers(order.flow);
    order.flow->written = co_await output.into(ctx, order.sink);
  }

 public:
  static constexpr auto handles = handlers(&User::read, &User::write);
};

Pid new_user(TestKit& kit) {
  static int count = 0;
  return kit.spawn<User>("user-" + std::to_string(++count));
}

Pid read(TestKit& kit, const FlowPtr& flow, Stream<Number> stream) {
  const Pid user = new_user(kit);
  kit.tell(user, Read{flow, std::make_shared<Stream<Number>>(std::move(stream))});
  return user;
}

Pid write(TestKit& kit, const FlowPtr& flow, const SinkRef<Number>& sink) {
  const Pid user = new_user(kit);
  kit.tell(user, Write{flow, sink});
  return user;
}

std::size_t ends_of(TestKit& kit) {
  std::size_t count = 0;
  for (const Pid& actor : kit.system().scan_actors(0, SIZE_MAX, true).actors)
    count += actor.name().starts_with("src-") || actor.name().starts_with("sink-");
  return count;
}

// One kind of reference, within one node or between two.
struct Way {
  TestCluster& cluster;
  bool is_sink;
  std::size_t writer;
  std::size_t reader;

  void connect(const FlowPtr& flow) const {
    TestKit& from = cluster.node(writer);
    TestKit& to = cluster.node(reader);
    if (!is_sink) {
      read(to, flow, must(numbers(flow).offer(from.system())).read());
      return;
    }
    stream::Accepted<Number> accepted = must(stream::accept<Number>(to.system()));
    read(to, flow, std::move(accepted.elements));
    write(from, flow, accepted.ref);
  }

  void await_end(const Flow& flow) const {
    cluster.run_until([&] { return flow.read && (flow.written || !is_sink); }, 60s);
  }

  // Nothing is left, long before any timeout, and no message was in vain.
  void check_clean(const Flow& flow) const {
    cluster.advance(1s);
    CHECK(flow.source.expired());
    CHECK_FALSE(flow.has_gap);
    for (const std::size_t node : {writer, reader}) {
      CHECK(ends_of(cluster.node(node)) == 0);
      CHECK(cluster.node(node).dead_letters().empty());
    }
  }
};

enum class Nodes : std::uint8_t { one_or_two, two };

void for_each_way(Nodes nodes, std::uint64_t seeds, const std::function<void(const Way&)>& test) {
  for (const bool is_sink : {false, true})
    for (std::size_t reader = nodes == Nodes::two ? 1 : 0; reader < 2; ++reader) {
      CAPTURE(is_sink);
      CAPTURE(reader);
      with_seeds(seeds, {.nodes = 2}, {}, [&](TestCluster& cluster) {
        test({cluster, is_sink, 0, reader});
      });
    }
}

TEST_CASE("all elements pass a reference in order, and nothing is left behind") {
  for_each_way(Nodes::one_or_two, 2, [](const Way& way) {
    for (const std::int64_t length : {0, 1, 256, 1024, 3001}) {
      const FlowPtr flow = flow_of({.length = length});
      way.connect(flow);
      way.await_end(*flow);
      CHECK(flow->consumed == length);
      CHECK_FALSE(flow->read_error());
      CHECK_FALSE(flow->write_error());
      way.check_clean(*flow);
    }
  });
}

TEST_CASE("an element does not wait for a full batch, and a silent source keeps its stream") {
  for_each_way(Nodes::one_or_two, 1, [](const Way& way) {
    const FlowPtr flow = flow_of({.length = 2, .interval = 40s});
    way.connect(flow);
    way.cluster.advance(41s);
    CHECK(flow->consumed == 1);
    way.await_end(*flow);
    CHECK(flow->consumed == 2);
    CHECK_FALSE(flow->read_error());
  });
}

TEST_CASE("a stalled reader stops an endless source, for as long as it likes") {
  for_each_way(Nodes::one_or_two, 1, [](const Way& way) {
    const FlowPtr flow = flow_of({.wanted = 4'000, .is_stalled = true});
    way.connect(flow);
    way.cluster.advance(40s);
    // One batch with the consumer, four with the reader and one with the writer. Three chunks are
    // on the way from the actor that calls into().
    CHECK(flow->produced <= (way.is_sink ? 9 : 6) * 256 + 1);
    flow->is_stalled = false;
    way.await_end(*flow);
    CHECK(flow->consumed == 4'000);
    way.check_clean(*flow);
  });
}

// An element of 100 kB, which is more than a batch.
template <class T>
T heavy(const Number&) {
  if constexpr (std::same_as<T, Text>)
    return make<Text>([](Text& text) { text.mutable_value()->resize(100'000); });
  else
    return T(100'000, 'x');
}

template <class T>
Stream<Number> writing_to(Stream<T> input, SinkRef<T> sink) {
  ReceiveContext& ctx = co_await current_context;
  co_return co_await input.into(ctx, sink);
}

template <class T>
void check_that_few_wait(const Way& way) {
  TestKit& from = way.cluster.node(way.writer);
  TestKit& to = way.cluster.node(way.reader);
  const FlowPtr flow = flow_of({.wanted = 1, .is_stalled = true});
  Stream<T> output = numbers(flow).map(heavy<T>);
  Stream<T> input;
  if (way.is_sink) {
    stream::Accepted<T> accepted = must(stream::accept<T>(to.system()));
    must(from.system().run("writer", writing_to(std::move(output), accepted.ref)));
    input = std::move(accepted.elements);
  } else {
    input = must(std::move(output).offer(from.system())).read();
  }
  read(to, flow, std::move(input).map([](const T&) { return number(0); }));
  way.cluster.advance(5s);
  CHECK(flow->consumed == 1);
  CHECK(flow->produced <= (way.is_sink ? 9 : 6));
  flow->is_stalled = false;
  way.cluster.advance(2s);
  way.check_clean(*flow);
}

TEST_CASE("few large elements wait for a stalled reader, and few whose size is unknown") {
  for_each_way(Nodes::one_or_two, 1, [](const Way& way) {
    check_that_few_wait<Text>(way);
    if (way.reader == way.writer) check_that_few_wait<std::string>(way);
  });
}

TEST_CASE("a reader that cancels at any element ends the source and both ends") {
  for_each_way(Nodes::one_or_two, 3, [](const Way& way) {
    for (const Duration interval : {Duration(), Duration(1ms)}) {
      const auto wanted = static_cast<std::int64_t>(1 + way.cluster.random().below(600));
      const FlowPtr flow = flow_of({.interval = interval, .wanted = wanted});
      way.connect(flow);
      way.await_end(*flow);
      if (way.is_sink) CHECK(flow->write_error() == ErrorCode::request_canceled);
      way.check_clean(*flow);
    }
  });
}

TEST_CASE("the error of a source follows its elements, with its type") {
  for_each_way(Nodes::one_or_two, 2, [](const Way& way) {
    const FlowPtr flow = flow_of({.length = 1'500, .ending = Flow::Ending::error});
    way.connect(flow);
    way.await_end(*flow);
    CHECK(flow->consumed == 1'500);
    REQUIRE(flow->read_error());
    CHECK(flow->read->error().type_name() == "test.Dry");
    CHECK(flow->read->error().message() == "the well is dry");
    if (way.is_sink) CHECK(flow->write_error() == ErrorCode::user);
    way.check_clean(*flow);
  });
}

TEST_CASE("an exception of a source fails the stream, and the actor that calls into()") {
  TestKit kit;
  const FlowPtr offered = flow_of({.length = 3, .ending = Flow::Ending::exception});
  read(kit, offered, must(numbers(offered).offer(kit.system())).read());
  kit.run_until([&] { return offered->read.has_value(); });
  CHECK(offered->consumed == 3);
  REQUIRE(offered->read_error());
  CHECK(offered->read->error().message().find("thrown") != std::string::npos);

  const FlowPtr written = flow_of({.length = 3, .ending = Flow::Ending::exception});
  stream::Accepted<Number> accepted = must(stream::accept<Number>(kit.system()));
  read(kit, written, std::move(accepted.elements));
  kit.expect_failure(write(kit, written, accepted.ref));
  kit.run_until([&] { return written->read.has_value(); });
  CHECK(written->read_error());
}

TEST_CASE("a writer that stops fails the stream of its sink") {
  TestKit kit;
  const FlowPtr flow = flow_of({.interval = 1s});
  stream::Accepted<Number> accepted = must(stream::accept<Number>(kit.system()));
  read(kit, flow, std::move(accepted.elements));
  const Pid writer = write(kit, flow, accepted.ref);
  kit.advance(2500ms);
  REQUIRE(writer.stop());
  kit.run();
  CHECK(flow->consumed == 2);
  CHECK(flow->read_error() == ErrorCode::request_canceled);
  CHECK(ends_of(kit) == 0);
}

TEST_CASE("a reference can be used once") {
  for_each_way(Nodes::one_or_two, 1, [](const Way& way) {
    TestKit& from = way.cluster.node(way.writer);
    TestKit& to = way.cluster.node(way.reader);
    const FlowPtr first = flow_of({.length = 5, .interval = 1s});
    std::function<void(const FlowPtr&)> use;
    if (way.is_sink) {
      stream::Accepted<Number> accepted = must(stream::accept<Number>(to.system()));
      read(to, first, std::move(accepted.elements));
      use = [&, ref = accepted.ref](const FlowPtr& flow) { write(from, flow, ref); };
    } else {
      use = [&, ref = must(numbers(first).offer(from.system()))](const FlowPtr& flow) {
        read(to, flow, ref.read());
      };
    }
    use(first);
    // While the stream runs, and after its end.
    for (const Duration pause : {2s, 5s}) {
      way.cluster.advance(pause);
      const FlowPtr late = flow_of({});
      use(late);
      way.cluster.advance(1s);
      CHECK((way.is_sink ? late->write_error() : late->read_error()) == ErrorCode::actor_not_found);
    }
    CHECK(first->consumed == 5);
    CHECK_FALSE(first->read_error());
    way.check_clean(*first);
  });
}

TEST_CASE("an unused reference expires after 30 seconds, or is discarded") {
  TestKit kit;
  const FlowPtr unused = flow_of({});
  const FlowPtr discarded = flow_of({});
  const FlowPtr waiting = flow_of({});
  must(numbers(unused).offer(kit.system()));
  must(numbers(discarded).offer(kit.system())).discard(kit.system());
  must(stream::accept<Number>(kit.system()));
  read(kit, waiting, must(stream::accept<Number>(kit.system())).elements);
  kit.advance(29s);
  CHECK(discarded->source.expired());
  CHECK(ends_of(kit) == 2);
  kit.advance(2s);
  CHECK(unused->source.expired());
  CHECK(unused->produced + discarded->produced == 0);
  CHECK(waiting->read_error() == ErrorCode::request_timeout);
  CHECK(ends_of(kit) == 0);
}

TEST_CASE("an element of another type fails both ends") {
  for_each_way(Nodes::one_or_two, 1, [](const Way& way) {
    TestKit& from = way.cluster.node(way.writer);
    TestKit& to = way.cluster.node(way.reader);
    const FlowPtr flow = flow_of({.length = 1});
    const auto as_number = [](const Text&) { return number(0); };
    if (way.is_sink) {
      stream::Accepted<Text> accepted = must(stream::accept<Text>(to.system()));
      read(to, flow, std::move(accepted.elements).map(as_number));
      write(from, flow, {accepted.ref});
    } else {
      const SourceRef<Text> ref{must(numbers(flow).offer(from.system()))};
      read(to, flow, ref.read().map(as_number));
    }
    way.await_end(*flow);
    CHECK(flow->consumed == 0);
    CHECK(flow->read_error() == ErrorCode::invalid_message);
    if (way.is_sink) CHECK(flow->write_error() == ErrorCode::invalid_message);
    way.check_clean(*flow);
  });
}

TEST_CASE("elements without a serializer stay on their node") {
  with_seeds(1, {.nodes = 2}, {}, [](TestCluster& cluster) {
    for (const std::size_t node : {0u, 1u}) {
      const FlowPtr flow = flow_of({});
      const auto ref = must(stream::from({0, 1, 2}).offer(cluster.node(0).system()));
      read(cluster.node(node), flow, ref.read().map(number));
      cluster.run_until([&] { return flow->read.has_value(); });
      CHECK(flow->consumed == (node == 0 ? 3 : 0));
      CHECK((flow->read_error() == ErrorCode::invalid_message) == (node == 1));
    }
  });
}

TEST_CASE("batches fit into the smallest frames") {
  const TestClusterOptions options{.nodes = 2, .settings = {{"remoting.max-frame-size", "16384"}}};
  with_seeds(1, options, {}, [](TestCluster& cluster) {
    const FlowPtr flow = flow_of({.length = 100});
    const auto pad = [](const Number& n) {
      return make<Text>(
          [&](Text& text) { text.mutable_value()->resize(5'000 + std::size_t(n.value())); });
    };
    const auto measure = [](const Text& text) { return number(std::ssize(text.value()) - 5'000); };
    const auto ref = must(numbers(flow).map(pad).offer(cluster.node(0).system()));
    read(cluster.node(1), flow, ref.read().map(measure));
    cluster.run_until([&] { return flow->read.has_value(); });
    CHECK(flow->consumed == 100);
    CHECK_FALSE(flow->has_gap);
  });
}

TEST_CASE("a missing batch fails the stream, whichever message reveals it") {
  const auto batch = [](std::uint64_t position, std::int64_t value) {
    wire::StreamBatch made{"s", position, {}, std::make_unique<std::vector<Message>>()};
    made.elements->push_back(Message::of(number(value)));
    return Message::of(std::move(made));
  };
  Message witnesses[] = {batch(2, 2), Message::of(wire::StreamBatch{"s", 2}),
                         Message::of(wire::StreamComplete{"s", 2})};
  for (Message& witness : witnesses) {
    TestKit kit;
    const FlowPtr flow = flow_of({});
    stream::Accepted<Number> accepted = must(stream::accept<Number>(kit.system()));
    const Pid endpoint = LocalActors(kit.system()).find({}, accepted.ref.name);
    read(kit, flow, std::move(accepted.elements));
    TestProbe writer = kit.probe();
    writer.tell(endpoint, wire::StreamSubscribe{"s", true});
    CHECK(writer.expect<wire::StreamRequest>()->batches == 4);
    writer.tell(endpoint, batch(0, 0));
    writer.tell(endpoint, std::move(witness));
    CHECK(writer.expect<wire::StreamError>()->error().is(ErrorCode::connection_lost));
    kit.run();
    CHECK(flow->consumed == 1);
    CHECK(flow->read_error() == ErrorCode::connection_lost);
    CHECK(stream_metrics(kit.system()).at(0).errors == 1);
  }
}

TEST_CASE("a broken link leaves a stream whole or fails it, and a lasting one fails it") {
  for_each_way(Nodes::two, 4, [](const Way& way) {
    const FlowPtr flow = flow_of({.length = 300, .interval = 10ms});
    way.connect(flow);
    way.cluster.advance(way.cluster.random().below(2'900) * 1ms);
    way.cluster.partition({0}, {1});
    const bool is_lasting = way.cluster.seed() == 1;
    if (!is_lasting) {
      way.cluster.advance(way.cluster.random().below(9'000) * 1ms);
      way.cluster.heal();
    }
    way.await_end(*flow);
    CHECK_FALSE(flow->has_gap);
    if (is_lasting) CHECK(flow->read_error());
    if (flow->consumed != 300) CHECK(flow->read_error());
    if (flow->consumed != 300 && way.is_sink) CHECK(flow->write_error());
    way.cluster.advance(60s);
    CHECK(flow->source.expired());
    CHECK(ends_of(way.cluster.node(0)) + ends_of(way.cluster.node(1)) == 0);
  });
}

TEST_CASE("the end that survives a crash fails its stream") {
  for (const std::size_t victim : {0u, 1u})
    for_each_way(Nodes::two, 1, [&](const Way& way) {
      const FlowPtr flow = flow_of({.interval = 100ms});
      way.connect(flow);
      way.cluster.run_until([&] { return flow->consumed > 3; });
      way.cluster.crash(victim);
      way.cluster.advance(15s);
      if (victim == way.writer) CHECK(flow->read_error() == ErrorCode::connection_lost);
      if (victim == way.reader && way.is_sink)
        CHECK(flow->write_error() == ErrorCode::connection_lost);
      CHECK(flow->source.expired());
      CHECK_FALSE(flow->has_gap);
    });
}

TEST_CASE("a drain of the endpoint's node fails the stream with a temporary error") {
  for_each_way(Nodes::two, 1, [](const Way& way) {
    const FlowPtr flow = flow_of({.interval = 100ms});
    way.connect(flow);
    way.cluster.run_until([&] { return flow->consumed > 3; });
    stream_refs::drain_endpoints(way.cluster.node(way.is_sink ? way.writer : way.reader).system());
    way.cluster.advance(1s);
    CHECK_FALSE(flow->read);
    way.cluster.stop(way.is_sink ? way.reader : way.writer);
    CHECK((way.is_sink ? flow->write_error() : flow->read_error()) ==
          ErrorCode::relocation_in_progress);
  });
}

TEST_CASE("a drain of the consumer keeps what has arrived, and cancels a writer that has more") {
  for (const std::int64_t length : {std::int64_t{3}, kEndless}) {
    TestKit kit;
    const FlowPtr flow = flow_of({.length = length});
    stream::Accepted<Number> accepted = must(stream::accept<Number>(kit.system()));
    auto slow = std::move(accepted.elements).throttle(1, 1s).map([flow](const Number& element) {
      flow->has_gap |= element.value() != flow->consumed++;
      return element;
    });
    const StreamHandle handle = must(kit.system().run("import", std::move(slow)));
    write(kit, flow, accepted.ref);
    kit.run();
    CHECK(flow->consumed == 1);
    handle.drain();
    CHECK(handle.wait(1h));
    REQUIRE(flow->written);
    CHECK(flow->written->has_value() == (length == 3));
    CHECK(flow->consumed >= 3);
    CHECK_FALSE(flow->has_gap);
    CHECK(ends_of(kit) == 0);
  }
}

TEST_CASE("the text of a reference names an endpoint of its kind") {
  const std::string text = "src-ref-0123abcd@10.0.0.4:50052/shop.Order";
  CHECK(must(SourceRef<Number>::parse(text)).to_string() == text);
  CHECK(must(SinkRef<Number>::parse("sink-ref-0123abcd@host:1")).type.empty());
  CHECK_FALSE(SinkRef<Number>::parse(text));
  for (const char* bad :
       {"", "src-ref-1", "src-ref-1@host", "src-ref-1@host:65536", "vault@host:1"})
    CHECK_FALSE(SourceRef<Number>::parse(bad));
}

// -- GoAkt (Go)

// Stands for an end of GoAkt. The test speaks for it.
struct GoEnd {
  Pid pid;
  Pid peer;
  std::string stream;
  std::int64_t demand = 0;
  bool is_deaf = false;  // as without stream.RemoteOptions()

  template <class M>
  void send(M message) const {
    REQUIRE(peer.tell_from(pid, std::move(message)));
  }
};

class GoActor final : public Actor {
 public:
  explicit GoActor(std::shared_ptr<GoEnd> end) : end_(std::move(end)) {}

 private:
  Task<> start(const PostStart&, ReceiveContext& ctx) {
    if (end_->is_deaf) static_cast<void>(co_await ctx.sleep(1h));
  }

  void subscribe(const wire::StreamSubscribe& subscription, ReceiveContext& ctx) {
    end_->peer = ctx.sender();
    end_->stream = subscription.stream;
  }

  void request(const wire::StreamRequest& request) { end_->demand += request.elements; }

  const std::shared_ptr<GoEnd> end_;

 public:
  static constexpr auto handles = handlers(&GoActor::start, &GoActor::subscribe, &GoActor::request);
};

// GoAkt is on node 0, and our end on node 1. Its references have no type.
template <class Ref>
std::pair<std::shared_ptr<GoEnd>, Ref> go_endpoint(TestCluster& cluster, const std::string& name,
                                                   bool is_deaf = false) {
  const auto go = std::make_shared<GoEnd>();
  go->is_deaf = is_deaf;
  go->pid = cluster.node(0).spawn<GoActor>(name, {.relocatable = false}, go);
  return {go, must(Ref::parse(name + "@" + cluster.address(0)))};
}

TEST_CASE("a stream of GoAkt fails instead of completing after a lost connection") {
  with_seeds(1, {.nodes = 2}, {}, [](TestCluster& cluster) {
    TestKit& ours = cluster.node(1);
    const auto [source, source_ref] = go_endpoint<SourceRef<Number>>(cluster, "src-ref-0000000a");
    const auto [sink, sink_ref] = go_endpoint<SinkRef<Number>>(cluster, "sink-ref-0000000a");
    const FlowPtr from_go = flow_of({});
    const FlowPtr to_go = flow_of({.length = 1, .interval = 1s});
    read(ours, from_go, source_ref.read());
    write(ours, to_go, sink_ref);
    cluster.advance(200ms);
    source->send(number(0));
    sink->send(wire::StreamRequest{sink->stream, 10});
    cluster.advance(200ms);
    REQUIRE(from_go->consumed == 1);

    // Both streams end before a periodic check could notice the loss.
    cluster.crash(0);
    cluster.advance(200ms);
    REQUIRE_FALSE((from_go->read || to_go->written));
    const Pid reader = LocalActors(ours.system()).find({}, source->stream);
    ours.tell(reader, wire::StreamComplete{source->stream});
    cluster.advance(1s);
    CHECK(from_go->read_error() == ErrorCode::connection_lost);
    CHECK(to_go->write_error() == ErrorCode::connection_lost);
  });
}

TEST_CASE("a source of GoAkt may be idle, but fails if it is gone or has missed the subscription") {
  for (const bool is_deaf : {false, true})
    with_seeds(1, {.nodes = 2}, {}, [&](TestCluster& cluster) {
      const auto [go, ref] = go_endpoint<SourceRef<Number>>(cluster, "src-ref-0000000a", is_deaf);
      const FlowPtr flow = flow_of({});
      read(cluster.node(1), flow, ref.read());
      if (!is_deaf) {
        cluster.advance(40s);
        CHECK_FALSE(flow->read);
        REQUIRE(go->pid.stop());
      }
      cluster.advance(15s);
      REQUIRE(flow->read_error() == ErrorCode::connection_lost);
      CHECK(flow->read->error().message().find(is_deaf ? "RemoteOptions" : "is gone") !=
            std::string::npos);
    });
}

Text mebibyte() {
  return make<Text>([](Text& text) { text.mutable_value()->resize(1 << 20); });
}

// Returns a stream of as many numbers as there are texts.
Stream<Number> counted(Stream<Text> texts) {
  return std::move(texts).map([count = 0](const Text&) mutable { return number(count++); });
}

TEST_CASE("a source of GoAkt fails when 64 MiB wait, behind these elements") {
  with_seeds(1, {.nodes = 2}, {}, [](TestCluster& cluster) {
    const auto [go, ref] = go_endpoint<SourceRef<Text>>(cluster, "src-ref-0000000a");
    const FlowPtr flow = flow_of({.is_stalled = true});
    read(cluster.node(1), flow, counted(ref.read()));
    cluster.advance(200ms);
    for (int i = 0; i < 66; ++i) {
      go->send(mebibyte());
      cluster.advance(50ms);
    }
    flow->is_stalled = false;
    cluster.run_until([&] { return flow->read.has_value(); });
    CHECK(flow->consumed == 1 + 64);
    CHECK(flow->read_error() == ErrorCode::overloaded);
  });
}

TEST_CASE("a writer of GoAkt is asked for fewer elements if they are large") {
  for (const bool is_large : {false, true})
    with_seeds(1, {.nodes = 2}, {}, [&](TestCluster& cluster) {
      stream::Accepted<Text> accepted = must(stream::accept<Text>(cluster.node(1).system()));
      read(cluster.node(1), flow_of({}), counted(std::move(accepted.elements)));
      const auto go = go_endpoint<SinkRef<Text>>(cluster, "sink-ref-0000000a").first;
      const Pid endpoint = LocalActors(cluster.node(1).system()).find({}, accepted.ref.name);
      go->peer = must(remote::ClientRemoteNodes::client_of(cluster.node(0).system())
                          ->pid_of(must(Address::parse(endpoint.path()))));
      go->send(wire::StreamSubscribe{"s"});
      cluster.advance(200ms);
      CHECK(go->demand == 4);
      go->send(is_large ? mebibyte() : Text());
      cluster.advance(200ms);
      CHECK(go->demand == 1 + (is_large ? 15 : 1'024));
    });
}

// -- Streamed replies

// Adds to its number, and replies with as many elements.
class Tally final : public Durable<Number> {
  Stream<Number> add(const Number& amount) {
    change().set_value(state().value() + amount.value());
    return numbers(flow_of({.length = state().value()}));
  }

  Result<Stream<Number>> refuse(const Text&) { return fail("test.Closed", "closed"); }

  Stream<Number> of_member(const google::protobuf::Empty&) {
    co_yield state();
    co_return Status();
  }

 public:
  static constexpr std::string_view kind = "tally";
  static constexpr auto handles = handlers(&Tally::add, &Tally::refuse, &Tally::of_member);
};

void with_tally(Plugin& plugin) {
  plugin.grain<Tally>();
}

TEST_CASE("a durable grain replies with a stream on every node, which outlives its activation") {
  with_seeds(2, {.nodes = 2}, with_tally, [](TestCluster& cluster) {
    const GrainOf<Tally> tally("t");
    for (const std::size_t node : {0u, 1u}) {
      const SourceRef<Number> ref = cluster.node(node).ask(tally, number(300));
      cluster.node(*cluster.node_of(tally)).deactivate(tally);
      const FlowPtr flow = flow_of({});
      read(cluster.node(node), flow, ref.read());
      cluster.run_until([&] { return flow->read.has_value(); });
      CHECK(flow->consumed == (node == 0 ? 300 : 600));
      CHECK_FALSE(flow->read_error());
    }
  });
}

TEST_CASE("a stream is no reply to a tell, a rejection or a coroutine of the actor") {
  TestKit kit;
  kit.register_grain<Tally>();
  const GrainOf<Tally> tally("t");
  kit.tell(tally, number(1));
  CHECK(kit.ask_error(tally, Text()).type_name() == "test.Closed");
  CHECK(kit.ask_error(tally, google::protobuf::Empty()).is(ErrorCode::invalid_argument));
  CHECK(ends_of(kit) == 0);
  CHECK(is_streamed_reply(kit.ask<Message>(tally, number(1))));
  const Behaviour::Entry& entry = Tally::handles.behaviour().entries.front();
  CHECK(entry.is_streamed);
  CHECK(entry.reply == &message_type<Number>());
}

TEST_CASE("a repeated key does not return the spent reference of a streamed reply") {
  TestKit kit;
  kit.register_grain<Tally>();
  const GrainOf<Tally> tally("t");
  CHECK(is_streamed_reply(kit.ask<Message>(tally, with_key("k", number(1)))));
  CHECK(kit.ask_error(tally, with_key("k", number(1))).message().ends_with("was a stream"));
}

TEST_CASE("the streamed reply of a durable grain does not start before its commit") {
  with_seeds(1, {.nodes = 1}, with_tally, [](TestCluster& cluster) {
    TestKit& kit = cluster.node(0);
    const GrainOf<Tally> tally("t");
    kit.ask(tally, number(1)).discard(kit.system());
    cluster.advance(1s);
    cluster.disconnect_database(0);
    auto ask = kit.begin_ask(tally, number(1), 60s);
    kit.run_until([&] { return ends_of(kit) == 1; });
    // Only a guess could lead to the endpoint now.
    const FlowPtr flow = flow_of({});
    for (const Pid& actor : kit.system().scan_actors(0, SIZE_MAX, true).actors)
      if (actor.name().starts_with("src-ref-"))
        read(kit, flow,
             must(SourceRef<Number>::parse(std::string(actor.name()) + "@" + cluster.address(0)))
                 .read());
    cluster.advance(1s);
    CHECK(ends_of(kit) == 2);
    CHECK(flow->consumed == 0);
    CHECK_FALSE(ask.is_done());
  });
}

}  // namespace testkit_stream_refs_test
