#include "goakt/actor/grains/newer_member.h"

#include "goakt/actor/grain.h"
#include "goakt/actor/grains/grain_admission.h"
#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/grains/grains.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/internal/admission.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/as_protobuf.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <google/protobuf/unknown_field_set.h>

#include <string>
#include <vector>

namespace goakt::internal {

namespace {

// Includes enumerators. The number of one that has been removed is reserved, and does not count.
bool has_new_fields(const google::protobuf::Message& message) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  const google::protobuf::UnknownFieldSet& unknown = reflection.GetUnknownFields(message);
  for (int i = 0; i < unknown.field_count(); ++i)
    if (!message.GetDescriptor()->IsReservedNumber(unknown.field(i).number())) return true;
  std::vector<const google::protobuf::FieldDescriptor*> fields;
  reflection.ListFields(message, &fields);
  for (const google::protobuf::FieldDescriptor* const field : fields) {
    if (field->message_type() == nullptr && field->enum_type() == nullptr) continue;
    const bool is_list = field->is_repeated();
    for (int i = 0; i < (is_list ? reflection.FieldSize(message, field) : 1); ++i) {
      if (const auto* const names = field->enum_type()) {
        const int number = is_list ? reflection.GetRepeatedEnumValue(message, field, i)
                                   : reflection.GetEnumValue(message, field);
        if (names->FindValueByNumber(number) == nullptr && !names->IsReservedNumber(number))
          return true;
      } else if (has_new_fields(is_list ? reflection.GetRepeatedMessage(message, field, i)
                                        : reflection.GetMessage(message, field))) {
        return true;
      }
    }
  }
  return false;
}

}  // namespace

bool has_newer_member(const Cell& grain, std::string_view type) {
  GrainDirectory* const directory = grain.system->ports.grains.get();
  return directory != nullptr &&
         directory->has_newer_member(grain_kind_of(grain).factory.kind, type);
}

bool is_for_newer_member(const Cell& grain, const Message& message) {
  if (!grain.system->ports.grains) return false;
  const bool is_unknown = message.is<UnknownMessage>();
  if (!is_unknown && as_protobuf(*message.get()) == nullptr) return false;
  if (!has_newer_member(grain, message.type_name())) return false;
  if (is_unknown) return grain.behaviour->find(&message.type()) == nullptr;
  if (grain.behaviour->find(&message.type()) == nullptr &&
      !kind_handles(grain_kind_of(grain), message.type_name()))
    return true;
  return has_unknown_fields(message);
}

bool has_unknown_fields(const Message& message) {
  return has_new_fields(*as_protobuf(*message.get()));
}

Status check_stored_fields(const Message& message) {
  if (message.is<UnknownMessage>() || message.type().codec == nullptr ||
      !has_unknown_fields(message))
    return {};
  return fail(ErrorCode::invalid_message,
              "the stored " + std::string(message.type_name()) +
                  " has a field or an enumerator that this version does not know; deploy a version "
                  "that has it, or that marks its number as reserved");
}

Status check_newer_member_is_ready(const Cell& grain, std::string_view type) {
  GrainDirectory* const directory = grain.system->ports.grains.get();
  if (directory != nullptr && directory->has_ready_newer_member(grain_kind_of(grain).factory.kind,
                                                                type, grain.has(kDurable)))
    return {};
  return fail(ErrorCode::overloaded, std::string(error_text(ErrorCode::overloaded)) +
                                         ": only newer members can read " + std::string(type) +
                                         ", and they are overloaded or lack their database");
}

void leave_for_newer_member(Cell& grain, std::string_view type) {
  System& system = *grain.system;
  const GrainId id = grain_id_of(grain);
  system.options.logger.info(
      "a grain moves to a member with a newer version",
      {{"actor", id.text()}, {"cannotRead", type.empty() ? "its state" : type}});
  ++grain_kind_of(grain).moves_to_newer;
  grains_of(system).set_next_cause(id, {.message_type = std::string(type), .needs_newer = true});
  // The request takes effect only after this turn's code, which may end the activation itself.
  grain.masked |= kMaskDeparting;
  grain.flags.fetch_or(kPassivating | kDisplaced);
  // Stored messages are not in the mailbox, and must not have to wait for the next poll.
  if (grain.depth() == 0) add_to_mailbox(grain, Message::make<ActivateGrain>().release());
  request_deactivation(pid_of(grain), system.options.ask_timeout);
}

bool Grains::pass_to_newer_member(Cell& cell, Envelope* envelope) {
  Message message(envelope);
  const bool leaves = is_for_newer_member(cell, message);
  const std::string_view type = message.type_name();
  static_cast<void>(message.release());
  if (!leaves) return false;
  if (const Status ready = check_newer_member_is_ready(cell, type); !ready) {
    fail_ask(*envelope, ready.error().clone());
    dead_letter(cell, envelope, ready.error());
    return true;
  }
  // In a bounded mailbox, it has freed its place.
  if (CellExtension* const x = extension_or_null(cell); x != nullptr && x->admission != nullptr)
    x->admission->room.fetch_sub(1, std::memory_order_acq_rel);
  prepend_local(cell, envelope, envelope, 1);
  leave_for_newer_member(cell, type);
  return true;
}

}  // namespace goakt::internal
