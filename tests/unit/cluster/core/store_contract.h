#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/store/store.h"

#include <functional>
#include <future>
#include <memory>
#include <string>
#include <utility>

namespace store_contract {

// Makes a call and waits for its result: wait<StoreWrite>([&](auto done) { store.remove(..., done);
// }).
template <class T, class Call>
goakt::Result<T> wait(Call call) {
  const auto result = std::make_shared<std::promise<goakt::Result<T>>>();
  auto future = result->get_future();
  call([result](goakt::Result<T> value) { result->set_value(std::move(value)); });
  return future.get();
}

// Checks a Store against its documentation. It must be empty. `other` is another client of the same
// data, if the engine can have one. `pass` lets that much time pass for the store, whose entries
// expire after `ttl` in these checks.
void check(goakt::cluster::Store& store, goakt::cluster::Store& other,
           const std::function<void(goakt::Duration)>& pass, goakt::Duration ttl);

}  // namespace store_contract
