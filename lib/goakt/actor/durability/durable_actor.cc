#include "goakt/actor/durability/durability.h"
#include "goakt/actor/durable.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/names.h"

#include <algorithm>
#include <chrono>
#include <string>

namespace goakt::internal {

namespace {

using Op = state::Effect::Op;

void check_reminder_name(std::string_view name) {
  if (!names::check_user_actor(name))
    throw Error(ErrorCode::invalid_argument,
                "\"" + std::string(name) + "\" is not a valid name of a reminder");
}

}  // namespace

void DurableActor::mark_changed() {
  Durability::of_handler(*this).write_state(false);
}

void DurableActor::mark_erased() {
  Durability& durability = Durability::of_handler(*this);
  durability.write_state(true);
  durability.add_effect({Op::forget});
}

void DurableActor::add_send(std::string_view kind, std::string_view name, const Message& message) {
  Durability& durability = Durability::of_handler(*this);
  if (Status valid = GrainId(kind, name).validate(); !valid) throw std::move(valid).error();
  durability.add_effect(
      {Op::send, std::string(kind).append("/").append(name), 0, durability.body_of(message)});
}

void DurableActor::add_reminder(std::string_view name, Duration delay, const Message& message) {
  // A longer delay would not fit into a WallTime.
  constexpr Duration kMaxDelay = std::chrono::years(100);
  remove_reminder(name);
  Durability& durability = Durability::of_handler(*this);
  const auto milliseconds =
      std::chrono::ceil<std::chrono::milliseconds>(std::clamp(delay, Duration::zero(), kMaxDelay));
  durability.add_effect(
      {Op::remind, std::string(name), milliseconds.count(), durability.body_of(message)});
}

void DurableActor::remove_reminder(std::string_view name) {
  Durability& durability = Durability::of_handler(*this);
  check_reminder_name(name);
  durability.add_effect({Op::forget, std::string(name)});
}

void DurableActor::add_event(const Message& event) {
  Durability& durability = Durability::of_handler(*this);
  auto [type, bytes] = value_of(event);
  durability.add_effect({Op::event, std::move(type), 0, std::move(bytes)});
}

}  // namespace goakt::internal
