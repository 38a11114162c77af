#pragma once

#include "goakt/actor/message/type.h"
#include "goakt/base/clock.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

// Describes a durable class when it is registered. The runtime passes the description to its
// DurabilityHooks, and so needs no header of durable/.
namespace goakt {

enum class Reads : std::uint8_t;

template <class State>
class Durable;

namespace internal {

class DurableActor;
struct FollowedType;

// A type-erased description of a class of durable grains, such as its name and the type of its
// state. The runtime uses it to work with the class without knowing its C++ type.
struct DurableKind {
  std::string_view name;
  Reads reads;
  const MessageType* state;
  Timespan key_retention;
  Timespan time_to_live;
  std::span<const std::string_view> indexes;
  const std::vector<FollowedType>* followed_types = nullptr;  // only of a projection
  bool upgrades_messages = false;  // The class overrides upgrade_message().
  Timespan max_deferral = {};
};

// True for the classes that derive from Projection (projection.h).
template <class A>
concept IsProjection = requires {
  A::template followed_types<A>();
};

template <class A>
const std::vector<FollowedType>* followed_types_of() {
  if constexpr (IsProjection<A>)
    return &A::template followed_types<A>();
  else
    return nullptr;
}

template <class A>
concept InheritsUpgradeMessage =
    std::is_same_v<decltype(&A::upgrade_message),
                   decltype(&Durable<typename A::DurableState>::upgrade_message)>;

// True for the address of a static data member that converts to T.
template <class Pointer, class T>
concept PointsTo =
    std::is_pointer_v<Pointer> && std::is_convertible_v<decltype(*std::declval<Pointer>()), T>;

template <class A>
std::optional<DurableKind> durable_kind_of() {
  if constexpr (std::is_base_of_v<DurableActor, A>) {
    static_assert(
        requires { std::string_view(A::kind); },
        "a durable grain must declare a public member `static constexpr std::string_view kind`");
    static_assert(
        requires {
          { &A::reads } -> PointsTo<Reads>;
        },
        "`reads` must be a public `static constexpr goakt::Reads`");
    static_assert(
        requires {
          { &A::key_retention } -> PointsTo<Duration>;
        },
        "`key_retention` must be a public `static constexpr goakt::Timespan`");
    static_assert(
        requires {
          { &A::time_to_live } -> PointsTo<Duration>;
        },
        "`time_to_live` must be a public `static constexpr goakt::Timespan`");
    static_assert(
        requires {
          { &A::max_deferral } -> PointsTo<Duration>;
        },
        "`max_deferral` must be a public `static constexpr goakt::Timespan`");
    static_assert(
        requires {
          { &A::indexes } -> PointsTo<decltype(DurableKind::indexes)>;
        },
        "`indexes` must be a public `static constexpr auto indexes = goakt::indexes(...)`");
    return DurableKind{A::kind,
                       A::reads,
                       &message_type<typename A::DurableState>(),
                       A::key_retention,
                       A::time_to_live,
                       A::indexes,
                       followed_types_of<A>(),
                       !InheritsUpgradeMessage<A>,
                       A::max_deferral};
  } else {
    return std::nullopt;
  }
}

}  // namespace internal

}  // namespace goakt
