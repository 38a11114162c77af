#pragma once

#include "goakt/actor/task.h"
#include "goakt/base/result.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/detail/producer.h"
#include "goakt/stream/runtime/stream_actor.h"
#include "goakt/stream/stream.h"

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

// The operators that yield streams. They have no buffer: the input continues when its previous
// element has been taken.
namespace goakt {

namespace internal {

// Waits until the reader has taken the element or has gone. The channel has a capacity of 1.
template <class T>
Task<Status> hand_to_reader(ReceiveContext& ctx, const Channel<T>& channel, T& element) {
  if (!channel.try_push(element)) co_return Status();
  co_return co_await channel.wait_for_room(ctx);
}

// The output side of a stream operator that splits its input into substreams, such as group_by.
// Such an operator returns a stream of streams. open() creates a substream, and passes it through a
// channel to the reader of that outer stream.
template <class T>
struct Substreams {
  using OutletPtr = std::shared_ptr<Outlet<T>>;

  explicit Substreams(const Channel<OutletPtr>& to) : announced(to), inlets(inlets_of(to)) {}

  Task<Result<Channel<T>>> open(ReceiveContext& ctx) {
    Channel<T> channel(1);
    OutletPtr outlet = std::make_shared<Outlet<T>>(channel);
    inlets->channels.push_back(channel);
    GOAKT_CO_CHECK(co_await internal::hand_to_reader(ctx, announced, outlet));
    co_return channel;
  }

  Channel<OutletPtr> announced;  // closed if no further substreams are wanted
  std::shared_ptr<Inlets> inlets;
};

template <class T, class K>
Task<Status> write_groups(ReceiveContext& ctx, Stream<T> input, Substreams<T>& out, K key_of,
                          std::size_t max_groups) {
  using Key = std::decay_t<std::invoke_result_t<K&, const T&>>;
  std::map<Key, Channel<T>> groups;
  while (T* element = co_await input.next(ctx)) {
    Key key = key_of(std::as_const(*element));
    auto group = groups.find(key);
    if (group == groups.end()) {
      if (out.announced.is_closed()) continue;
      if (groups.size() == max_groups)
        co_return fail(
            ErrorCode::invalid_argument,
            "group_by has more keys than its max_groups of " + std::to_string(max_groups));
      GOAKT_CO_TRY(Channel<T> channel, co_await out.open(ctx));
      group = groups.emplace(std::move(key), std::move(channel)).first;
    }
    GOAKT_CO_CHECK(co_await internal::hand_to_reader(ctx, group->second, *element));
  }
  co_return input.status();
}

template <class T, class P>
Task<Status> write_pieces(ReceiveContext& ctx, Stream<T> input, Substreams<T>& out, P predicate,
                          SplitSide side) {
  std::optional<Channel<T>> piece;
  const auto end_piece = [&] {
    if (!piece) return;
    std::exchange(piece, std::nullopt)->close();
    out.inlets->channels.pop_back();
  };
  while (T* element = co_await input.next(ctx)) {
    const bool matches = predicate(std::as_const(*element));
    if (matches && side == SplitSide::before) end_piece();
    if (!piece) {
      if (out.announced.is_closed()) break;
      GOAKT_CO_TRY(piece, co_await out.open(ctx));
    }
    GOAKT_CO_CHECK(co_await internal::hand_to_reader(ctx, *piece, *element));
    if (matches && side == SplitSide::after) end_piece();
  }
  co_return input.status();
}

// Yields the substreams that `write(ctx, input, substreams)` opens.
template <class T, class Write>
Stream<Stream<T>> substreams_of(Stream<T> input, Write write) {
  using OutletPtr = typename Substreams<T>::OutletPtr;
  ReceiveContext& ctx = co_await current_context;
  const auto producer = std::make_shared<Producer>();
  const Outlet<OutletPtr> announced(Channel<OutletPtr>(1));
  producer->set_job(job_of([input = std::move(input), out = Substreams<T>(announced.channel),
                            write = std::move(write)](ReceiveContext& host) mutable {
    return close_after(out.inlets, write(host, std::move(input), out));
  }));
  GOAKT_CO_CHECK(producer->start(ctx));
  Stream<OutletPtr> outlets = announced.channel.read();
  while (OutletPtr* outlet = co_await outlets.next(ctx)) {
    Stream<T> substream = internal::output_of(producer, std::move(*outlet));
    frame_of(substream)->is_finite = true;  // It ends with the input.
    co_yield substream;
  }
  co_return outlets.status();
}

}  // namespace internal

template <class T>
template <class K>
Stream<Stream<T>> Stream<T>::group_by(K key, std::size_t max_groups) && {
  Stream<Stream> groups = internal::substreams_of(
      std::move(*this), [key = std::move(key), max_groups](ReceiveContext& ctx, Stream input,
                                                           internal::Substreams<T>& out) mutable {
        return internal::write_groups(ctx, std::move(input), out, std::move(key), max_groups);
      });
  internal::frame_of(groups)->groups = max_groups;
  return groups;
}

template <class T>
template <class P>
Stream<Stream<T>> Stream<T>::split(P predicate, SplitSide side) && {
  return internal::substreams_of(std::move(*this), [predicate = std::move(predicate), side](
                                                       ReceiveContext& ctx, Stream input,
                                                       internal::Substreams<T>& out) mutable {
    return internal::write_pieces(ctx, std::move(input), out, std::move(predicate), side);
  });
}

}  // namespace goakt
