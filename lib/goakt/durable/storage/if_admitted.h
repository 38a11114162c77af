#pragma once

#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <functional>
#include <type_traits>

namespace goakt::storage {

// Returns the error with which the node refuses its database, or else the result of `request`.
template <class Send>
auto if_admitted(const std::function<Status(Connection&)>& admit, Connection& connection,
                 const Send& request) -> std::invoke_result_t<Send, Connection&> {
  if (admit) GOAKT_CHECK(admit(connection));
  return std::invoke(request, connection);
}

}  // namespace goakt::storage
