#pragma once

#include "goakt/actor/task.h"
#include "goakt/base/result.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/detail/producer.h"
#include "goakt/stream/runtime/stream_actor.h"
#include "goakt/stream/stream.h"

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

// The operators with a fixed number of outputs.
namespace goakt {

namespace internal {

// Waits for room. If the reader has gone, the element is discarded.
template <class T>
Task<Status> write_to_output(ReceiveContext& ctx, const Channel<T>& output, T& element) {
  while (!output.try_push(element).value_or(true))
    GOAKT_CO_CHECK(co_await output.wait_for_room(ctx));
  co_return Status();
}

template <class T>
Task<Status> write_to_all(ReceiveContext& ctx, Stream<T> input, std::vector<Channel<T>> outputs) {
  while (T* element = co_await input.next(ctx)) {
    for (std::size_t i = 1; i < outputs.size(); ++i) {
      T copy(std::as_const(*element));
      GOAKT_CO_CHECK(co_await internal::write_to_output(ctx, outputs[i], copy));
    }
    GOAKT_CO_CHECK(co_await internal::write_to_output(ctx, outputs[0], *element));
  }
  co_return input.status();
}

template <class T, class F>
Task<Status> write_to_chosen(ReceiveContext& ctx, Stream<T> input, std::vector<Channel<T>> outputs,
                             F choose) {
  while (T* element = co_await input.next(ctx)) {
    const auto index = choose(std::as_const(*element));
    if (static_cast<std::size_t>(index) >= outputs.size())
      co_return fail(ErrorCode::invalid_argument,
                     "the function of partition returned " + std::to_string(index) +
                         ", but the outputs are 0 to " + std::to_string(outputs.size() - 1));
    const Channel<T>& output = outputs[static_cast<std::size_t>(index)];
    GOAKT_CO_CHECK(co_await internal::write_to_output(ctx, output, *element));
  }
  co_return input.status();
}

// Returns `count` outputs that read `queues` channels, which `write(ctx, input, channels)` fills.
template <class T, class Write>
std::vector<Stream<T>> fan_out(Stream<T> input, std::size_t count, std::size_t queues,
                               Write write) {
  const auto producer = std::make_shared<Producer>(input);
  std::vector<std::shared_ptr<Outlet<T>>> outlets;
  std::vector<Channel<T>> channels;
  auto inlets = std::make_shared<Inlets>();
  while (outlets.size() < queues) {
    // One more element waits in the producer.
    channels.emplace_back(kStreamCapacity - 1);
    outlets.push_back(std::make_shared<Outlet<T>>(channels.back(), producer->drain()));
    inlets->channels.push_back(channels.back());
  }
  producer->set_job(job_of([input = std::move(input), channels, inlets = std::move(inlets),
                            write = std::move(write)](ReceiveContext& ctx) mutable {
    return close_after(std::move(inlets), write(ctx, std::move(input), std::move(channels)));
  }));
  std::vector<Stream<T>> outputs;
  for (std::size_t i = 0; i < count; ++i) {
    outputs.push_back(internal::output_of(producer, outlets[i % queues]));
    frame_of(outputs.back())->uses_actor = !producer->drain();  // as the input does
  }
  return outputs;
}

template <class T, class F>
std::vector<Stream<T>> fan_out_by(Stream<T> input, std::size_t count, std::size_t queues,
                                  F choose) {
  return internal::fan_out(std::move(input), count, queues,
                           [choose = std::move(choose)](ReceiveContext& ctx, Stream<T> elements,
                                                        std::vector<Channel<T>> outputs) mutable {
                             return internal::write_to_chosen(
                                 ctx, std::move(elements), std::move(outputs), std::move(choose));
                           });
}

}  // namespace internal

template <class T>
std::vector<Stream<T>> Stream<T>::broadcast(std::size_t count) && {
  return internal::fan_out(std::move(*this), count, count, &internal::write_to_all<T>);
}

template <class T>
std::vector<Stream<T>> Stream<T>::balance(std::size_t count) && {
  return internal::fan_out_by(std::move(*this), count, 1, [](const T&) { return 0; });
}

template <class T>
template <class F>
std::vector<Stream<T>> Stream<T>::partition(std::size_t count, F function) && {
  return internal::fan_out_by(std::move(*this), count, count, std::move(function));
}

}  // namespace goakt
