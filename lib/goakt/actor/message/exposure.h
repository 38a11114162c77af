#pragma once

#include "goakt/actor/message/type.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <optional>
#include <string_view>
#include <vector>

// What a class of actors offers on the HTTP API for applications
// (docs/develop/http-api.md#authorization):
//
//   static constexpr auto exposes = goakt::messages<chat::Say, chat::GetHistory>();
//
//   static bool authorize(const goakt::Caller& caller, std::string_view name) {
//     return caller.has_claim("rooms", name);
//   }
namespace goakt {

class Caller;

// A compile-time list of message types, as goakt::messages<M...>() returns it.
template <class... M>
struct MessageList {};

// Lists the messages that an actor exposes. Its other handlers are private. An empty list
// lets `authorize` open only the events and queries.
template <class... M>
constexpr MessageList<M...> messages() {
  return {};
}

namespace internal {

// A marker type that means "not declared". The base class Actor defines its static members
// `handles` and `exposes` with this type. If one of them still has this type in a derived class,
// compile-time checks can tell that the derived class has not declared its own.
struct NotDeclared {};

// The access rules of an actor class for HTTP callers, in type-erased form: the values of its
// static members `exposes`, `authorize` and `is_public`.
struct Exposure {
  using Authorize = bool (*)(const Caller&, std::string_view name);

  std::optional<std::vector<const MessageType*>> messages;  // if `exposes` is declared
  Authorize authorize = nullptr;                            // if it is declared
  bool is_public = false;
};

// A type trait that names the class whose access rules (`exposes` and `authorize`) apply to actors
// of class A. By default that is A itself.
template <class A>
struct GuardedAs {
  using Class = A;
};

// In these functions, null stands for a class that declares nothing, and so exposes nothing.

// Returns who may call actors of the class: "none", "services", "authorized" or "public".
GOAKT_API std::string_view audience_of(const Exposure* exposure);
// Returns false if the caller reaches no actor of the class.
GOAKT_API bool is_open_to(const Exposure* exposure, const Caller& caller);
// Tells whether the caller may call the actor of that name. It runs code of the application. Error:
// permission_denied.
GOAKT_API Status check_caller(const Exposure* exposure, const Caller& caller,
                              std::string_view name);
// Error: permission_denied if the audience is "none", so that no caller may read states or events.
GOAKT_API Status check_readable(const Exposure* exposure);
// Like check_caller(), but for reading the state or the events of the actor. The class must be
// readable, and only `authorize` opens it to end users.
GOAKT_API Status check_reader(const Exposure* exposure, const Caller& caller,
                              std::string_view name);
// Error: permission_denied if messages of that type are private.
GOAKT_API Status check_exposed(const Exposure* exposure, std::string_view type);

}  // namespace internal

}  // namespace goakt
