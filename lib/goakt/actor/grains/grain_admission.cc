#include "goakt/actor/grains/grain_admission.h"

#include "goakt/actor/grain.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/flush_grain.h"
#include "goakt/actor/message/type.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/quarantine/quarantine_filter.h"
#include "goakt/base/errors.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace goakt::internal {

namespace {

tl::unexpected<Error> overloaded(const std::string& why) {
  return fail(ErrorCode::overloaded, std::string(error_text(ErrorCode::overloaded)) + ": " + why);
}

Status check_name(const GrainKind& kind, const GrainId& id) {
  if (!kind.durable) return {};
  return PidAccess::cell(kind.parent)->system->hooks.durability->check_name(*kind.durable, id);
}

Status check_type_is_handled(const GrainKind& kind, std::string_view type) {
  if (type.empty() || kind_handles(kind, type)) return {};
  return unexpected(errors::unhandled(kind.factory.kind, type));
}

Status check_quarantine(const GrainKind& kind, const GrainId& id, std::string_view type) {
  const Quarantine& quarantine = quarantine_of(*PidAccess::cell(kind.parent)->system);
  if (quarantine.is_empty()) return {};
  GOAKT_CHECK(quarantine.admit(id.text()));
  // Whether the grain has a history is known only after its activation.
  return quarantine.admit_message(kind.factory.kind, type, [] { return std::string(); });
}

Status check_workers(const System& system) {
  if (system.watchdog.are_all_stalled()) return overloaded("all its workers are stalled");
  return {};
}

Status check_kind_capacity(const GrainKind& kind) {
  const std::uint64_t limit = kind.factory.options.max_active;
  const std::uint64_t active = kind.active;
  // Deactivations take a moment, so a kind may exceed its limit by this much.
  const std::uint64_t tolerated_excess = limit / 8 + 4'096;
  if (!at_limit(Limit::busy_grains, active > limit && active - limit >= tolerated_excess))
    return {};
  return overloaded("too many grains of the kind " + kind.factory.kind + " are busy");
}

}  // namespace

ActivationCause cause_of_activation(const Message& message) {
  if (message.type().is_control || message.is<ActivateGrain>() || message.is<FlushGrain>())
    return {};
  return {std::string(message.type_name())};
}

bool kind_handles(const GrainKind& kind, std::string_view type) {
  const Behaviour& behaviour = *kind.behaviour;
  const auto is_named = [type](const Behaviour::Entry& entry) { return entry.type->name == type; };
  if (behaviour.takes_anything || std::ranges::any_of(behaviour.entries, is_named)) return true;
  if (behaviour.find(&message_type<UnknownMessage>()) == nullptr) return false;
  // These are the types of which Message::parse makes an UnknownMessage.
  const MessageType* const known = TypeRegistry::instance().find(type);
  return known == nullptr || known->codec == nullptr;
}

Status admit_activation(const GrainKind& kind, const GrainId& id, const ActivationCause& cause) {
  // Reasons that hold on all members come first, so that the others are not asked in vain.
  GOAKT_CHECK(check_name(kind, id));
  GOAKT_CHECK(check_type_is_handled(kind, cause.message_type));
  GOAKT_CHECK(check_quarantine(kind, id, cause.message_type));
  System& system = *PidAccess::cell(kind.parent)->system;
  system.evictor.note_activation();
  Status capacity = check_node_capacity(system);
  if (at_limit(Limit::grain_activations, !capacity)) return capacity;
  return check_kind_capacity(kind);
}

bool is_refusal_of_message(const Error& error) {
  return error.code() == ErrorCode::unhandled || error.code() == ErrorCode::held_off;
}

Status admit_lookup(const System& system, const GrainKind* kind, const Message& message) {
  if (kind == nullptr || origin_kind(message.get()->origin) != OriginKind::slot) return {};
  return check_workers(system);
}

Status check_node_capacity(const System& system) {
  if (system.evictor.is_memory_exhausted()) return overloaded("its memory is exhausted");
  return check_workers(system);
}

}  // namespace goakt::internal
