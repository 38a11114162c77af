#pragma once

#include "goakt/actor/mailbox.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/detail/sinks.h"
#include "goakt/stream/runtime/stream_actor.h"
#include "goakt/stream/runtime/wakeup.h"
#include "goakt/stream/sources.h"
#include "goakt/stream/stream.h"

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

// The operators in which elements wait.
namespace goakt {

namespace internal {

// The default weight function of batched(), which groups the elements of a stream into batches of a
// limited total weight. Every element weighs 1, so the limit is a number of elements.
struct WeighsOne {
  std::size_t operator()(const auto&) const { return 1; }
};

// A batch is full when the weights of its elements add up to `limit`.
template <class T, class Weigh = WeighsOne>
Stream<std::vector<T>> batched(Stream<T> input, std::size_t limit, Duration max_wait,
                               Weigh weigh = {}) {
  GOAKT_CO_CHECK(check_count("the size of a batch", limit));
  ReceiveContext& ctx = co_await current_context;
  std::vector<T> batch;
  while (T* element = co_await input.next(ctx)) {
    const TimePoint deadline = time_after(ctx.clock().now(), max_wait);
    std::size_t weight = weigh(*element);
    batch.push_back(std::move(*element));
    while (weight < limit) {
      if (input.poll(ctx)) {
        // The end of the input, even an exception, comes after the elements that precede it.
        if (!input.has_element()) break;
        element = co_await input.next(ctx);
        weight += weigh(*element);
        batch.push_back(std::move(*element));
        continue;
      }
      if (ctx.clock().now() >= deadline) break;
      Wakeup change(ctx, deadline);
      input.notify(change.waker());
      GOAKT_CO_CHECK(co_await change);
    }
    const std::size_t size = batch.size();
    co_yield stream::lend(batch);
    batch.clear();
    batch.reserve(size);
  }
  co_return input.status();
}

// Demands an element only when the channel has room for it, so that none waits outside.
template <class T>
Stream<T> while_there_is_room(Stream<T> input, Channel<T> channel, std::size_t capacity) {
  ReceiveContext& ctx = co_await current_context;
  while (T* element = co_await input.next(ctx)) {
    co_yield stream::lend(*element);
    if (channel.size() >= capacity) GOAKT_CO_CHECK(co_await channel.wait_for_room(ctx));
  }
  co_return input.status();
}

template <class T>
Stream<T> buffered(Stream<T> input, std::size_t capacity, Overflow overflow) {
  GOAKT_CO_CHECK(check_count("the capacity of a buffer", capacity));
  ReceiveContext& ctx = co_await current_context;
  const Channel<T> channel(capacity, overflow);
  if (overflow == Overflow::block)
    input = internal::while_there_is_room(std::move(input), channel, capacity);
  const Stream<Status> writer = stream::start(
      ctx, close_after(inlets_of(channel), internal::write_all(ctx, std::move(input), channel)));
  Stream<T> elements = channel.read();
  while (T* element = co_await elements.next(ctx)) co_yield stream::lend(*element);
  co_return elements.status();
}

template <class T>
std::unique_ptr<StreamJob> pump_job(Stream<T> input, const Channel<T>& channel) {
  return job_of([input = std::move(input), channel,
                 inlets = inlets_of(channel)](ReceiveContext& ctx) mutable {
    return close_after(std::move(inlets), internal::write_all(ctx, std::move(input), channel));
  });
}

// Elements cross in chunks, which share the cost of a lock and a wake-up. Two of them are in the
// channel, one is being written, and one is being read.
template <class T>
Stream<T> read_in_child(Stream<T> input) {
  GOAKT_CO_CHECK(prepare_transfer(input));
  ReceiveContext& ctx = co_await current_context;
  const Channel<std::vector<T>> channel(2);
  GOAKT_CO_TRY(const StreamActor child,
               StreamActor::spawn_child(
                   ctx, internal::pump_job(std::move(input).chunks(kStreamCapacity / 4), channel)));
  Stream<std::vector<T>> chunks = channel.read();
  while (std::vector<T>* chunk = co_await chunks.next(ctx))
    for (std::size_t i = 0; i < chunk->size(); ++i) {
      T element(std::move((*chunk)[i]));  // A vector of bool has no references to lend.
      co_yield stream::lend(element);
    }
  co_return chunks.status();
}

}  // namespace internal

template <class T>
Stream<std::vector<T>> Stream<T>::batch(std::size_t size, Timespan max_wait) && {
  return internal::batched(std::move(*this), size, max_wait);
}

template <class T>
Stream<std::vector<T>> Stream<T>::chunks(std::size_t limit) && {
  return internal::batched(std::move(*this), limit, Duration::zero());
}

template <class T>
Stream<T> Stream<T>::buffer(std::size_t capacity, Overflow overflow) && {
  return internal::buffered(std::move(*this), capacity, overflow);
}

template <class T>
Stream<T> Stream<T>::async() && {
  return internal::read_in_child(std::move(*this));
}

}  // namespace goakt
