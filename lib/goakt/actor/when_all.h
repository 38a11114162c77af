#pragma once

#include "goakt/actor/receive_context.h"
#include "goakt/actor/task.h"
#include "goakt/base/export.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

namespace goakt {

// The number of asks that when_all() keeps open at a time, unless the caller gives another limit.
inline constexpr std::size_t kDefaultConcurrentAsks = 64;

namespace internal {

// Sends message_for(i) to receivers[i], as when_all() describes.
GOAKT_API Task<std::vector<Result<Message>>> ask_concurrently(
    ReceiveContext& ctx, std::vector<Ref> receivers,
    std::function<Message(std::size_t)> message_for, Timespan timeout, std::size_t limit);

template <class R>
Task<std::vector<Result<R>>> replies_as(Task<std::vector<Result<Message>>> asking) {
  std::vector<Result<Message>> untyped = co_await asking;
  std::vector<Result<R>> replies;
  replies.reserve(untyped.size());
  for (Result<Message>& reply : untyped) replies.push_back(reply_as<R>(std::move(reply)));
  co_return replies;
}

}  // namespace internal

// For coroutine handlers: asks each of the receivers concurrently, and returns one Result for each,
// in their order. A failed ask does not affect the others.
//
//   const auto prices = co_await goakt::when_all<Price>(ctx, shops, quote, 2s);
//
// `receivers` is a container of addresses in any form, on this node or on others, and each gets a
// copy of the message. With typed addresses, the type of the reply can be omitted.
//
// At most `limit` asks are open at a time, and the next is sent when one of them ends. `timeout` is
// the time for all of them together: when it has passed, the open asks and those that have not been
// sent fail with request_timeout. The other errors are those of ReceiveContext::ask, and
// invalid_argument if the limit is zero.
template <class R = internal::AsListed, class Receivers, class M,
          Addressable To = typename Receivers::value_type>
Task<std::vector<Result<internal::ReplyFrom<To, M, R>>>> when_all(
    ReceiveContext& ctx, const Receivers& receivers, M&& message, Timespan timeout,
    std::size_t limit = kDefaultConcurrentAsks) {
  internal::check_receiver<To, M>();
  internal::check_await_argument<M>();
  std::vector<Ref> addresses;
  for (const To& to : receivers) addresses.emplace_back(RefView(to));
  auto copy = [kept = std::forward<M>(message)](std::size_t) { return internal::to_message(kept); };
  return internal::replies_as<internal::ReplyFrom<To, M, R>>(
      internal::ask_concurrently(ctx, std::move(addresses), std::move(copy), timeout, limit));
}

// As above, with a message of its own for each receiver. `asks` is a container of pairs of an
// address and a message, such as a std::map or a vector of std::pair. Pass it with std::move if
// the messages cannot be copied, like those of with_key().
template <class R = internal::AsListed, class Asks,
          Addressable To = std::remove_const_t<typename Asks::value_type::first_type>,
          class M = typename Asks::value_type::second_type>
Task<std::vector<Result<internal::ReplyFrom<To, M, R>>>> when_all(
    ReceiveContext& ctx, Asks asks, Timespan timeout, std::size_t limit = kDefaultConcurrentAsks) {
  internal::check_receiver<To, M>();
  std::vector<Ref> addresses;
  const auto messages = std::make_shared<std::vector<Message>>();
  for (auto& [to, message] : asks) {
    addresses.emplace_back(RefView(to));
    messages->push_back(internal::to_message(std::move(message)));
  }
  auto take = [messages](std::size_t index) { return std::move((*messages)[index]); };
  return internal::replies_as<internal::ReplyFrom<To, M, R>>(
      internal::ask_concurrently(ctx, std::move(addresses), std::move(take), timeout, limit));
}

}  // namespace goakt
