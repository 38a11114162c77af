#pragma once

#include "goakt/base/address.h"
#include "goakt/base/host_port.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/metadata.h"

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace google::protobuf {
class MessageLite;
}

// The encoding of requests (remote/wire/call.h).
namespace goakt::wire {

// The protobuf objects for one request to another node: the request itself, its headers, and an
// empty message into which the response will be parsed.
struct Messages {
  std::shared_ptr<const google::protobuf::MessageLite> request = {};
  std::shared_ptr<google::protobuf::MessageLite> response = {};
  std::vector<Header> headers = {};
  // The request takes the connection of tells. A response then shows that tells reach the node, if
  // not yet their mailboxes. Only for requests that the node answers at once.
  bool follows_tells = false;
};

// A request to another node in its protobuf form, together with the functions that convert the
// response to a T. It may refer to the C++ struct from which it was encoded, so that struct must
// outlive it.
template <class T>
struct Exchange {
  Messages messages = {};
  // Converts the response.
  std::function<Result<T>()> read = {};
  // If it is set, it replaces the error address_not_found.
  std::function<Result<T>()> if_missing = {};
};

template <class T>
using Encoded = Result<Exchange<T>>;

// Returns the exchange of the message `query` for a message Answer, which read(answer) converts.
template <class T, class Answer, class Query, class Read>
Exchange<T> expect(Query query, Read read) {
  const auto answer = std::make_shared<Answer>();
  return {.messages = {std::make_shared<Query>(std::move(query)), answer},
          .read = [answer, read]() -> Result<T> { return read(*answer); }};
}

// The same for an answer without contents.
template <class Answer, class Query>
Exchange<void> expect(Query query) {
  return expect<void, Answer>(std::move(query), [](const Answer&) { return Status(); });
}

// Returns a message about the actor of that name, which is PARENT/NAME for a child.
template <class Query>
Query about(const HostPort& node, const std::string& name) {
  Query query;
  query.set_host(node.host);
  query.set_port(node.port);
  query.set_name(name);
  return query;
}

// Parses an address in a response.
inline Result<Address> address_in(const std::string& text) {
  auto address = Address::parse(text);
  if (!address) return fail(ErrorCode::invalid_response);
  return address;
}

}  // namespace goakt::wire
