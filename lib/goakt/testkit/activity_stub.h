#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/durable/activities/activity_factory.h"

#include <functional>
#include <memory>
#include <string_view>
#include <utility>

namespace goakt {

// The options of a stub that replaces an activity in a test; see TestKit::stub.
struct StubOptions {
  // The time between the call of the stub and its result, as if the service were slow to respond.
  Duration delay{};
  // The options of the activity. They apply only if the kind is not registered yet.
  ActivityOptions options = {};
};

// A function that replaces `run` of the activity A in a test. It must not block.
template <class A>
using ActivityStub = std::function<Result<typename internal::ActivityTraits<A>::Reply>(
    const typename internal::ActivityTraits<A>::Request&, ActivityContext&)>;

namespace internal {

template <class A>
struct StubbedActivity {
  using Request = typename ActivityTraits<A>::Request;
  using Outcome = Result<typename ActivityTraits<A>::Reply>;

  static constexpr std::string_view kind = A::kind;

  Task<Outcome> run(const Request& request, ActivityContext& ctx) {
    Outcome outcome = (*stub)(request, ctx);
    if (delay > Duration::zero()) {
      Status slept = co_await ctx.sleep(delay);
      if (!slept) co_return unexpected(std::move(slept).error());
    }
    co_return std::move(outcome);
  }

  std::shared_ptr<ActivityStub<A>> stub;  // All attempts share its state.
  Duration delay;
};

template <class A>
ActivityFactory stub_factory_of(ActivityStub<A> stub, const StubOptions& how) {
  return activity_factory_of<StubbedActivity<A>>(
      how.options, std::make_shared<ActivityStub<A>>(std::move(stub)), how.delay);
}

}  // namespace internal

}  // namespace goakt
