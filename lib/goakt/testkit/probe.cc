#include "goakt/testkit/probe.h"

#include "goakt/actor/messages.h"
#include "goakt/base/checked_time.h"
#include "goakt/testkit/internal/text.h"
#include "goakt/testkit/testkit.h"

#include <algorithm>

namespace goakt {

namespace {

struct WatchActor {
  Ref actor;
};

class ProbeActor final : public Actor {
 public:
  explicit ProbeActor(std::shared_ptr<internal::ProbeState> state) : state_(std::move(state)) {}

  void receive(ReceiveContext& ctx) override {
    if (ctx.message<PostStart>() != nullptr) return;
    if (const auto* request = ctx.message<WatchActor>()) return ctx.watch(request->actor);
    for (auto& handler : state_->handlers)
      if (handler.type == &ctx.message_type()) return handler.call(ctx);
    state_->inbox.emplace_back(ctx);
  }

 private:
  const std::shared_ptr<internal::ProbeState> state_;
};

}  // namespace

TestProbe TestKit::probe(std::string_view name) {
  auto state = std::make_shared<internal::ProbeState>();
  const std::string used = name.empty() ? "probe-" + std::to_string(++probes_) : std::string(name);
  const Pid pid = spawn<ProbeActor>(used, {.long_lived = true, .unique = true}, state);
  return TestProbe(*this, pid, std::move(state));
}

HeldMessage TestProbe::take_next(const std::string& expected, Duration within, TimePoint deadline,
                                 TestLine at) {
  const Duration left = std::max(deadline - kit_->clock().now(), Duration::zero());
  if (!kit_->run_system([this] { return !state_->inbox.empty(); }, left, at))
    fail_with(expected, "nothing within " + internal::text_of(within), at);
  HeldMessage next = std::move(state_->inbox.front());
  state_->inbox.pop_front();
  return next;
}

void TestProbe::expect_in_any_order(std::vector<ExpectedMessage> messages, Duration within,
                                    TestLine at) {
  const TimePoint deadline = deadline_of(within);
  while (!messages.empty()) {
    std::string expected;
    for (const ExpectedMessage& message : messages)
      expected += (expected.empty() ? "" : " or ") + message.text();
    const HeldMessage next = take_next(expected, within, deadline, at);
    const auto found = std::find_if(messages.begin(), messages.end(), [&](const auto& message) {
      return message.equals(next.message());
    });
    if (found == messages.end()) fail_with(expected, next, at);
    messages.erase(found);
  }
}

void TestProbe::expect_none(Duration within, TestLine at) {
  if (kit_->run_system([this] { return !state_->inbox.empty(); }, within, at))
    fail_with("no message", state_->inbox.front(), at);
}

void TestProbe::watch(const Ref& actor) {
  kit_->tell(pid_, WatchActor{actor});
}

void TestProbe::expect_terminated(const Ref& actor, Duration within, TestLine at) {
  const std::string expected = "Terminated of " + internal::quoted_ref(actor);
  const HeldMessage next = take_next(expected, within, deadline_of(within), at);
  const Terminated* const notice = next.message().as<Terminated>();
  if (notice == nullptr) fail_with(expected, next, at);
  if (notice->actor != actor && Ref(next.sender()) != actor)
    fail_with(expected, "Terminated of " + internal::quoted_ref(notice->actor), at);
}

void TestProbe::fail_with(const std::string& expected, const HeldMessage& got, TestLine at) const {
  std::string text = internal::describe_message(got.message().type(), got.message().value());
  if (got.sender()) text += " from " + internal::quoted_ref(got.sender());
  fail_with(expected, text, at);
}

void TestProbe::fail_with(const std::string& expected, const std::string& got, TestLine at) const {
  kit_->fail(internal::quoted_ref(pid_) + " expected " + expected + ", got " + got, at);
}

void TestProbe::send(RefView to, Message message, TestLine at) {
  kit_->send(to, std::move(message), pid_, at);
}

TimePoint TestProbe::deadline_of(Duration within) const {
  return kit_->deadline_of(within);
}
}  // namespace goakt
