#include "goakt/actor/quarantine/screening.h"

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/hash.h"
#include "goakt/message/type.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/message.h>

namespace goakt::internal {

Screening::Screening(System& system)
    : quarantine(system.clock, [&system](bool screens) { system.screen_messages(screens); }) {}

Status Screening::admit_message(const Cell& cell, const Envelope& message) const {
  return quarantine.admit_message(cell.kind->name, message.type->name, [&] {
    return has_history(cell, 0) ? std::string() : digest_of_message(message);
  });
}

Quarantine& quarantine_of(const System& system) {
  return static_cast<Screening&>(*system.hooks.quarantine).quarantine;
}

bool has_history(const Cell& cell, std::uint64_t current) noexcept {
  if (const Transactions* const transactions = transactions_of(cell))
    return transactions->has_state();
  return cell.processed.load(std::memory_order_relaxed) > current;
}

std::string digest_of_message(const Envelope& message) {
  const WireCodec* const codec = message.type->codec;
  if (codec == nullptr) return {};
  std::string bytes;
  {
    google::protobuf::io::StringOutputStream stream(&bytes);
    google::protobuf::io::CodedOutputStream coded(&stream);
    coded.SetSerializationDeterministic(true);
    static_cast<const google::protobuf::Message*>(codec->as_protobuf(message.value()))
        ->SerializePartialToCodedStream(&coded);
  }
  return stable_hash_text(bytes, 16);
}

}  // namespace goakt::internal

namespace goakt {

Quarantine& quarantine_of(const ActorSystem& system) {
  return internal::quarantine_of(internal::System::of(system));
}

}  // namespace goakt
