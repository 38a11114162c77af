#include "goakt/base/random.h"
#include "tests/unit/stream/script.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

// One table has a pipeline for each operator, a model of it on vectors, and the number of elements
// that it may take from its sources.
namespace model_test {

using namespace stream_script;
using namespace std::chrono_literals;

// A source. The elements of both sources of a run increase, and all differ.
struct Plan {
  Ints elements;
  std::vector<Duration> waits;  // before each element, and before the end
  Ending ending = Ending::success;

  bool fails() const { return ending != Ending::success; }
};

Stream<int> planned(Counted, Plan plan) {
  ReceiveContext& ctx = co_await current_context;
  for (std::size_t i = 0; i < plan.waits.size(); ++i) {
    if (plan.waits[i] > 0ms) GOAKT_CO_CHECK(co_await ctx.sleep(plan.waits[i]));
    if (i < plan.elements.size()) co_yield plan.elements[i];
  }
  if (plan.ending == Ending::exception) throw std::runtime_error("thrown by the source");
  if (plan.ending == Ending::error) co_return fail("test.Broken", "the source is broken");
  co_return Status();
}

// The elements must be an interleaving of the sequences.
struct Model {
  std::vector<Ints> sequences;
  std::optional<bool> fails;  // empty if an end and a failure race
  bool is_merge = false;      // A failure cuts the other sequences short.
};

struct Sources {
  Stream<int> a;
  Stream<int> b;
  int n;  // the parameter of the operator, from 1 to 4
  Pid doubler;

  std::size_t count() const { return static_cast<std::size_t>(n); }
};

struct Operator {
  std::string name;
  int capacity;  // what it may take from endless sources to yield one element, if n is 4
  std::function<Stream<int>(Sources&)> build;
  std::function<Model(const Plan& a, const Plan& b, int n)> model;
};

// The same few types of functions keep the instantiations few.
using Map = std::function<Result<int>(int)>;
using Test = std::function<bool(int)>;
using Key = std::function<int(int)>;

class Doubler final : public Actor {
  Task<int> twice(const int& x, ReceiveContext& ctx) {
    co_await ctx.sleep(1ms);
    co_return 2 * x;
  }

 public:
  static constexpr auto handles = handlers(&Doubler::twice);
};

Result<int> refuse_some(int x) {
  if (x % 7 == 6) return fail("test.Broken", "refused");
  return x;
}

Task<Result<int>> refuse_some_later(int x, ReceiveContext& ctx) {
  GOAKT_CO_CHECK(co_await ctx.sleep(x * 5 % 7 * 1ms));
  co_return refuse_some(x);
}

Stream<int> with_negative(int x) {
  ReceiveContext& ctx = co_await current_context;
  co_yield x + 1;
  if (x % 3 == 0) GOAKT_CO_CHECK(co_await ctx.sleep(2ms));
  co_yield -x - 1;
  co_return Status();
}

Stream<int> flattened(Stream<Ints> vectors, std::size_t longest) {
  return std::move(vectors).flat_map([longest](Ints elements) {
    CHECK((!elements.empty() && elements.size() <= longest));
    return elements;
  });
}

// Adds 1,000 to the elements of the first stream, 2,000 to those of the second, and so on.
Stream<int> numbered(Stream<Stream<int>> streams, std::size_t breadth) {
  return std::move(streams).flat_map(
      [offset = 0](Stream<int> one) mutable {
        offset += 1000;
        return std::move(one).map(Map([offset](int x) { return x + offset; }));
      },
      breadth);
}

Stream<int> numbered(std::vector<Stream<int>> streams) {
  const std::size_t breadth = streams.size();
  return numbered(stream::from(std::move(streams)), breadth);
}

Ints changed(const Ints& elements, const std::function<Ints(int)>& replace) {
  Ints all;
  for (const int x : elements)
    for (const int y : replace(x)) all.push_back(y);
  return all;
}

Model same(const Plan& a, const Plan&, int) {
  return {{a.elements}, a.fails()};
}

Model until_refused(const Plan& a, const Plan&, int) {
  const auto refused = std::ranges::find_if(a.elements, [](int x) { return !refuse_some(x); });
  return {{Ints(a.elements.begin(), refused)}, a.fails() || refused != a.elements.end()};
}

Model without_refused(const Plan& a, const Plan&, int) {
  return {{changed(a.elements, [](int x) { return refuse_some(x) ? Ints{x} : Ints(); })},
          a.fails()};
}

Model merged(const Plan& a, const Plan& b, int) {
  return {{a.elements, b.elements}, a.fails() || b.fails(), true};
}

Model in_any_order(Model model) {
  const Ints elements = std::exchange(model.sequences, {}).front();
  for (const int x : elements) model.sequences.push_back({x});
  return model;
}

// The model of numbered(), with the number that `sequence_of` gives to each element.
Model in_sequences(const Plan& a, const std::function<int(int)>& sequence_of) {
  Model model{std::vector<Ints>(a.elements.size() + 4), a.fails(), true};
  for (const int x : a.elements) {
    const int sequence = sequence_of(x);
    model.sequences[static_cast<std::size_t>(sequence)].push_back(x + 1000 * (sequence + 1));
  }
  return model;
}

Operator splitting(std::string name, SplitSide side) {
  return {std::move(name), 2,
          [side](Sources& s) {
            return numbered(std::move(s.a).split(Test([](int x) { return x % 3 == 0; }), side), 1);
          },
          [side](const Plan& a, const Plan&, int) {
            Ints all;
            int offset = 1000;
            for (const int x : a.elements) {
              if (x % 3 == 0 && side == SplitSide::before && !all.empty()) offset += 1000;
              all.push_back(x + offset);
              if (x % 3 == 0 && side == SplitSide::after) offset += 1000;
            }
            return Model{{all}, a.fails()};
          }};
}

std::vector<Operator> sequential_operators() {
  return {
      {"map", 1, [](Sources& s) { return std::move(s.a).map(Map(refuse_some)); }, until_refused},
      {"map that skips", 1,
       [](Sources& s) { return std::move(s.a).map(Map(refuse_some), OnError::skip()); },
       without_refused},
      {"map that retries", 1,
       [](Sources& s) {
         const Map third_call_works = [calls = 0](int x) mutable {
           return ++calls % 3 == 0 ? Result<int>(x) : refuse_some(6);
         };
         return std::move(s.a).map(third_call_works, OnError::retry(2, 1ms));
       },
       same},
      {"filter", 1,
       [](Sources& s) { return std::move(s.a).filter(Test([](int x) { return x % 7 != 6; })); },
       without_refused},
      {"scan", 1, [](Sources& s) { return std::move(s.a).scan(5, std::plus<>()); },
       [](const Plan& a, const Plan&, int) {
         int sum = 5;
         return Model{{changed(a.elements, [&](int x) { return Ints{sum += x}; })}, a.fails()};
       }},
      {"take", 1, [](Sources& s) { return std::move(s.a).take(s.count()); },
       [](const Plan& a, const Plan&, int n) {
         if (std::ssize(a.elements) < n) return same(a, a, n);
         return Model{{Ints(a.elements.begin(), a.elements.begin() + n)}, false};
       }},
      {"throttle", 1, [](Sources& s) { return std::move(s.a).throttle(s.count(), 3ms); }, same},
      {"concat", 1, [](Sources& s) { return stream::concat(std::move(s.a), std::move(s.b)); },
       [](const Plan& a, const Plan& b, int n) {
         Model model = same(a, b, n);
         if (a.fails()) return model;
         model.sequences[0].insert(model.sequences[0].end(), b.elements.begin(), b.elements.end());
         model.fails = b.fails();
         return model;
       }},
      {"recover", 1,
       [](Sources& s) {
         return std::move(s.a).recover([](const Error&) { return stream::from({-1}); });
       },
       [](const Plan& a, const Plan&, int) {
         Model model{{a.elements}, a.ending == Ending::exception};
         if (a.ending == Ending::error) model.sequences[0].push_back(-1);
         return model;
       }},
      {"flat_map", 1, [](Sources& s) { return std::move(s.a).flat_map(with_negative); },
       [](const Plan& a, const Plan&, int) {
         return Model{{changed(a.elements, [](int x) { return Ints{x + 1, -x - 1}; })}, a.fails()};
       }},
  };
}

std::vector<Operator> operators_that_read_ahead() {
  return {
      {"chunks", 4,
       [](Sources& s) { return flattened(std::move(s.a).chunks(s.count()), s.count()); }, same},
      {"batch", 4,
       [](Sources& s) { return flattened(std::move(s.a).batch(s.count(), 2ms), s.count()); }, same},
      {"buffer", 1 + 4, [](Sources& s) { return std::move(s.a).buffer(s.count()); }, same},
      {"async", 256, [](Sources& s) { return std::move(s.a).async(); }, same},
      {"map_async", 4,
       [](Sources& s) { return std::move(s.a).map_async(s.count(), refuse_some_later); },
       until_refused},
      {"unordered map_async", 4,
       [](Sources& s) {
         return std::move(s.a).map_async(s.count(), refuse_some_later, Ordering::unordered,
                                         OnError::skip());
       },
       [](const Plan& a, const Plan& b, int n) { return in_any_order(without_refused(a, b, n)); }},
      {"ask_each", 4,
       [](Sources& s) { return std::move(s.a).ask_each<int>(s.doubler, s.count(), 1h); },
       [](const Plan& a, const Plan&, int) {
         return Model{{changed(a.elements, [](int x) { return Ints{2 * x}; })}, a.fails()};
       }},
      {"wide flat_map", 4,
       [](Sources& s) { return std::move(s.a).flat_map(with_negative, s.count()); },
       [](const Plan& a, const Plan&, int) {
         Model model{{}, a.fails(), true};
         for (const int x : a.elements) model.sequences.push_back({x + 1, -x - 1});
         return model;
       }},
  };
}

std::vector<Operator> joins() {
  using Pair = std::tuple<int, int>;
  return {
      {"merge", 2,
       [](Sources& s) {
         return stream::merge(stream::vector_of(std::move(s.a), std::move(s.b)),
                              {static_cast<unsigned>(s.n - 1), 2});
       },
       merged},
      {"merge_sorted", 2,
       [](Sources& s) {
         return stream::merge_sorted(stream::vector_of(std::move(s.a), std::move(s.b)),
                                     std::identity());
       },
       [](const Plan& a, const Plan& b, int) {
         Ints all;
         std::ranges::merge(a.elements, b.elements, std::back_inserter(all));
         return Model{{all}, a.fails() || b.fails(), true};
       }},
      {"zip", 2,
       [](Sources& s) {
         return stream::zip(std::move(s.a), std::move(s.b)).map([](Pair pair) {
           return 1000 * std::get<0>(pair) + std::get<1>(pair);
         });
       },
       [](const Plan& a, const Plan& b, int) {
         const bool a_is_shorter = a.elements.size() < b.elements.size();
         const Plan& shorter = a_is_shorter ? a : b;
         Model model{{Ints()}, shorter.fails()};
         for (std::size_t i = 0; i < shorter.elements.size(); ++i)
           model.sequences[0].push_back(1000 * a.elements[i] + b.elements[i]);
         if (a.elements.size() == b.elements.size() && a.fails() != b.fails()) model.fails.reset();
         return model;
       }},
      {"latest", 2,
       [](Sources& s) {
         // After the first pair, which is known, each differs from the last by one new element.
         const Pair first(-1, -1);
         return stream::latest(stream::concat(stream::from({-1}), std::move(s.a)),
                               stream::concat(stream::from({-1}), std::move(s.b)))
             .flat_map([last = first](Pair pair) mutable {
               Ints news;
               if (std::get<0>(pair) != std::get<0>(last)) news.push_back(std::get<0>(pair));
               if (std::get<1>(pair) != std::get<1>(last)) news.push_back(std::get<1>(pair));
               CHECK(news.size() <= 1);
               last = pair;
               return news;
             });
       },
       merged},
  };
}

std::vector<Operator> forks() {
  return {
      {"broadcast", 1 + 256,
       [](Sources& s) { return numbered(std::move(s.a).broadcast(s.count())); },
       [](const Plan& a, const Plan&, int n) {
         Model model{{}, a.fails(), true};
         for (int i = 1; i <= n; ++i)
           model.sequences.push_back(
               changed(a.elements, [i](int x) { return Ints{x + 1000 * i}; }));
         return model;
       }},
      {"broadcast whose other readers have gone", 1 + 256,
       [](Sources& s) { return std::move(std::move(s.a).broadcast(s.count()).back()); }, same},
      {"balance", 4 + 256,
       [](Sources& s) { return stream::merge(std::move(s.a).balance(s.count())); },
       [](const Plan& a, const Plan&, int) {
         return in_any_order({{a.elements}, a.fails(), true});
       }},
      {"partition", 4 * (1 + 256),
       [](Sources& s) {
         return numbered(
             std::move(s.a).partition(s.count(), Key([n = s.n](int x) { return x % n; })));
       },
       [](const Plan& a, const Plan&, int n) {
         return in_sequences(a, [n](int x) { return x % n; });
       }},
      {"group_by", 4 + 1,
       [](Sources& s) {
         return numbered(
             std::move(s.a).group_by(Key([n = s.n](int x) { return x % n; }), s.count()),
             s.count());
       },
       [](const Plan& a, const Plan&, int n) {
         std::map<int, int> sequences;
         Model model = in_sequences(a, [&](int x) {
           return sequences.try_emplace(x % n, static_cast<int>(sequences.size())).first->second;
         });
         model.is_merge = false;
         return model;
       }},
      splitting("split before", SplitSide::before),
      splitting("split after", SplitSide::after),
  };
}

std::vector<Operator> all_operators() {
  std::vector<Operator> all;
  for (const auto part : {sequential_operators, operators_that_read_ahead, joins, forks})
    for (Operator& one : part()) all.push_back(std::move(one));
  return all;
}

Plan random_plan(Rng& rng, int parity) {
  Plan plan;
  const std::uint64_t size = rng.below(4) == 0 ? rng.below(3) : rng.below(25);
  const std::uint64_t longest_wait = rng.below(4);
  for (int x = parity; plan.elements.size() < size; x += 2)
    if (rng.below(2) == 0) plan.elements.push_back(x);
  while (plan.waits.size() <= size)
    plan.waits.push_back(static_cast<int>(rng.below(longest_wait + 1)) * 1ms);
  if (rng.below(3) == 0) plan.ending = rng.below(3) == 0 ? Ending::exception : Ending::error;
  return plan;
}

// Reads at most `limit` elements, and pauses after each.
Task<Status> read_some(ReceiveContext& ctx, Stream<int> input, std::size_t limit, Duration pause,
                       Ints& seen) {
  try {
    while (seen.size() < limit) {
      const int* const element = co_await input.next(ctx);
      if (element == nullptr) break;
      seen.push_back(*element);
      if (pause > 0ms) GOAKT_CO_CHECK(co_await ctx.sleep(pause));
    }
  } catch (const std::runtime_error& thrown) {
    co_return fail("test.Broken", thrown.what());
  }
  co_return input.status();
}

// Returns the number of elements that the sequences have left, or -1 if `seen` does not follow
// them.
int left_after(const Ints& seen, std::vector<Ints> sequences) {
  for (const int x : seen) {
    const auto sequence = std::ranges::find_if(
        sequences, [x](const Ints& rest) { return !rest.empty() && rest.front() == x; });
    if (sequence == sequences.end()) return -1;
    sequence->erase(sequence->begin());
  }
  std::size_t left = 0;
  for (const Ints& rest : sequences) left += rest.size();
  return static_cast<int>(left);
}

// One reader of a pipeline, in an actor of its own.
struct Reading {
  Reading(TestKit& of, Stream<int> pipeline, std::size_t limit, Duration pause)
      : kit(of), input(std::move(pipeline)), host(kit.spawn<Host>("host")) {
    kit.tell(host, Script{[this, limit, pause](ReceiveContext& ctx) -> Task<Status> {
               status = co_await read_some(ctx, std::move(input), limit, pause, seen);
               co_return Status();
             }});
    kit.run();
  }

  void stop() {
    REQUIRE(host.stop());
    kit.run();
  }

  TestKit& kit;
  Stream<int> input;
  PidOf<Host> host;
  Ints seen;
  std::optional<Status> status;
};

void compare_with_model(TestKit& kit, const Operator& tested, const Pid& doubler, Rng& rng,
                        Trace& trace) {
  enum class Cancellation { none, by_reader, by_stop };
  const Plan a = random_plan(rng, 0);
  const Plan b = random_plan(rng, 1);
  const int n = 1 + static_cast<int>(rng.below(4));
  const auto cancellation = rng.below(2) == 0   ? Cancellation::none
                            : rng.below(2) == 0 ? Cancellation::by_reader
                                                : Cancellation::by_stop;
  const std::size_t limit = cancellation == Cancellation::by_reader ? rng.below(12) : 1000;
  const Model model = tested.model(a, b, n);
  Sources sources{planned(trace, a), planned(trace, b), n, doubler};
  Reading reading(kit, tested.build(sources), limit, static_cast<int>(rng.below(3)) * 1ms);
  sources.b = {};

  if (cancellation == Cancellation::by_stop) {
    kit.advance(static_cast<int>(rng.below(20)) * 1ms);
    reading.stop();
  }
  kit.run_until([&] { return reading.status.has_value(); });
  kit.run();
  CHECK(trace.frames == 0);
  if (cancellation != Cancellation::by_stop) reading.stop();

  const Status& status = *reading.status;
  const int left = left_after(reading.seen, model.sequences);
  CHECK(left >= 0);
  if (!status && cancellation == Cancellation::by_stop &&
      status.error().is(ErrorCode::request_canceled))
    return;
  if (reading.seen.size() == limit) return;
  if (model.fails) CHECK(!status == *model.fails);
  if (!status) CHECK(status.error().type_name() == "test.Broken");
  if (status || !model.is_merge) CHECK(left == 0);
}

TEST_CASE(
    "each operator agrees with its model for random sizes, waits, failures and cancellations") {
  const std::vector<Operator> operators = all_operators();
  Trace trace;
  with_seeds(100, [&](TestKit& kit) {
    Rng rng(kit.seed());
    const Pid doubler = kit.spawn<Doubler>("doubler");
    for (const Operator& tested : operators) {
      INFO(tested.name, ", seed ", kit.seed());
      compare_with_model(kit, tested, doubler, rng, trace);
    }
  });
}

TEST_CASE(
    "for a reader that stalls, each operator takes at most its capacity from endless sources") {
  for (const Operator& tested : all_operators()) {
    INFO(tested.name);
    Trace trace;
    TestKit kit;
    Sources sources{numbers(trace, kEndless), numbers(trace, kEndless), 4,
                    kit.spawn<Doubler>("doubler")};
    Reading reading(kit, tested.build(sources), 2, 1h);
    sources.b = {};
    kit.advance(10min);
    CHECK(reading.seen.size() == 1);
    CHECK(trace.yielded <= tested.capacity);
    reading.stop();
    CHECK(trace.frames == 0);
  }
}

}  // namespace model_test
