#pragma once

#include "goakt/actor/mailbox.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/receive_context.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/detail/producer.h"
#include "goakt/stream/runtime/stream_metrics.h"
#include "goakt/stream/stream.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace goakt::internal {

// Owns a helper actor that subscribes to a topic on behalf of a stream. The actor that reads the
// stream cannot be the subscriber. Unless it is reentrant, it handles no messages while it waits
// for an element, so the published messages would never reach the stream.
class GOAKT_API TopicSubscriber {
 public:
  using Receive = std::function<void(ReceiveContext&)>;

  TopicSubscriber() = default;
  TopicSubscriber(const TopicSubscriber&) = delete;
  TopicSubscriber& operator=(const TopicSubscriber&) = delete;
  ~TopicSubscriber();

  // The subscription exists when this returns.
  Status start(ActorSystem& system, std::string topic, Receive receive);

 private:
  Pid actor_;
};

// The channel is closed when the subscriber stops. Drops count for the stream of the reader.
template <class T>
TopicSubscriber::Receive pushing_to(const Channel<T>& channel, StreamCounters* counters) {
  return [channel, inlets = inlets_of(channel), counters](ReceiveContext& ctx) {
    if (ctx.message<T>() == nullptr) return;
    const std::uint64_t dropped = channel.dropped();
    T element = ctx.take<T>();
    if (Result<bool> pushed = channel.try_push(element, &ctx); !pushed)
      channel.close(unexpected(std::move(pushed).error()));
    if (counters != nullptr) counters->dropped += channel.dropped() - dropped;
  };
}

template <class T>
Stream<T> subscribed(std::string topic, std::shared_ptr<Outlet<T>> outlet) {
  ReceiveContext& ctx = co_await current_context;
  const Channel<T>& channel = outlet->channel;
  TopicSubscriber subscriber;
  GOAKT_CO_CHECK(subscriber.start(ctx.system(), std::move(topic),
                                  internal::pushing_to(channel, stream_counters_of(ctx))));
  Stream<T> elements = channel.read();
  while (T* element = co_await elements.next(ctx)) co_yield stream::lend(*element);
  co_return elements.status();
}

}  // namespace goakt::internal

namespace goakt::stream {

// Yields the messages of type T that are published to a topic, from the first demand on. At most
// `capacity` of them wait for the reader, which must allow for the largest burst. Publishers never
// wait, so Overflow::block ends the stream with mailbox_full, as Overflow::fail does.
template <class T>
Stream<T> topic(std::string name, std::size_t capacity, Overflow overflow) {
  const Channel<T> channel(capacity, overflow == Overflow::block ? Overflow::fail : overflow);
  return internal::subscribed(std::move(name), std::make_shared<internal::Outlet<T>>(channel));
}

}  // namespace goakt::stream
