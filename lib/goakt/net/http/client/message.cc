#include "goakt/net/http/client/message.h"

#include "goakt/base/text.h"

namespace goakt::http {

std::string_view Response::header(std::string_view name) const {
  for (const Header& header : headers)
    if (equal_ignoring_case(header.name, name)) return header.value;
  return {};
}

}  // namespace goakt::http
