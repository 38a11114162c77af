#include "goakt/stream/detail/selector.h"

#include "goakt/base/assert.h"
#include "goakt/stream/runtime/wakeup.h"
#include "goakt/stream/stream.h"

#include <algorithm>
#include <cstddef>

namespace goakt::internal {

namespace {

// Reading this stream waits only if the handler's slice is used up. It then continues after the
// steps that were postponed before.
Stream<std::byte> postponed_steps() {
  co_return Status();
}

}  // namespace

const Selector::Input* Selector::Rotation::poll(ReceiveContext& ctx) {
  if (inputs.empty()) return nullptr;
  // The current input is tried twice, because it may have used up its weight.
  for (std::size_t tries = 0; tries <= inputs.size(); ++tries, ++current, taken = 0) {
    current %= inputs.size();
    const Input& input = inputs[current];
    if (taken == input.weight || !input.stream->poll(ctx)) continue;
    if (input.stream->has_element()) {
      ++taken;
      return &input;
    }
    // The end may be a failure, which must not overtake elements that are there already.
    const auto ready = std::ranges::find_if(
        inputs, [](const Input& other) { return other.stream->has_element(); });
    return ready != inputs.end() ? &*ready : &input;
  }
  return nullptr;
}

void Selector::Rotation::remove(std::size_t id) {
  const auto found = std::ranges::find(inputs, id, &Input::id);
  if (found == inputs.end()) return;
  const auto index = static_cast<std::size_t>(found - inputs.begin());
  if (index == current) taken = 0;
  if (index < current) --current;
  inputs.erase(found);
}

void Selector::add(std::size_t id, StreamBase& input, unsigned weight) {
  (weight > 0 ? weighted_ : spare_).inputs.push_back({id, &input, std::max(weight, 1U)});
}

void Selector::remove(std::size_t id) {
  weighted_.remove(id);
  spare_.remove(id);
}

Task<Result<Selected>> Selector::next(ReceiveContext& ctx) {
  GOAKT_ASSERT(!empty());
  for (;;) {
    if (const Input* const input = weighted_.poll(ctx)) co_return take(*input);
    if (const Input* const spare = spare_.poll(ctx)) {
      // An input that only lacks the time for its next element still has precedence.
      Stream<std::byte> pause = postponed_steps();
      co_await pause.next(ctx);
      const Input* const preferred = weighted_.poll(ctx);
      co_return take(preferred != nullptr ? *preferred : *spare);
    }
    Wakeup change(ctx);
    for (const Input& input : weighted_.inputs) input.stream->notify(change.waker());
    for (const Input& input : spare_.inputs) input.stream->notify(change.waker());
    GOAKT_CO_CHECK(co_await change);
  }
}

Result<Selected> Selector::take(Input input) {
  void* const element = input.stream->take_element();
  if (element == nullptr) {
    remove(input.id);
    GOAKT_CHECK(input.stream->status());
  }
  return Selected{input.id, element};
}

}  // namespace goakt::internal
