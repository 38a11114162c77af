#pragma once

#include "goakt/base/result.h"

#include <future>
#include <memory>
#include <utility>

namespace goakt {

// Begins an asynchronous call: start(done). get() of the future waits for its result.
template <class T, class Start>
std::future<Result<T>> begin_call(const Start& start) {
  const auto outcome = std::make_shared<std::promise<Result<T>>>();
  auto result = outcome->get_future();
  start([outcome](Result<T> value) { outcome->set_value(std::move(value)); });
  return result;
}

// Makes such a call, and blocks until it has its result.
template <class T, class Start>
Result<T> await_call(const Start& start) {
  return begin_call<T>(start).get();
}

}  // namespace goakt
