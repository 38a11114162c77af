#include "goakt/cluster/store/actor_record.h"

#include "goakt/remote/wire/grain_message.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <google/protobuf/unknown_field_set.h>

#include <charconv>
#include <internal/actor.pb.h>
#include <internal/grain.pb.h>
#include <system_error>
#include <vector>

namespace goakt::cluster {

namespace {

// Includes those of the nested messages that both have, such as the supervisor.
void copy_unknown_fields(const google::protobuf::Message& from, google::protobuf::Message& to) {
  const google::protobuf::Reflection& reflection = *from.GetReflection();
  reflection.MutableUnknownFields(&to)->Clear();
  reflection.MutableUnknownFields(&to)->MergeFrom(reflection.GetUnknownFields(from));
  std::vector<const google::protobuf::FieldDescriptor*> fields;
  reflection.ListFields(from, &fields);
  for (const auto* field : fields)
    if (field->message_type() != nullptr && !field->is_repeated() && reflection.HasField(to, field))
      copy_unknown_fields(reflection.GetMessage(from, field),
                          *reflection.MutableMessage(&to, field));
}

// Both kinds of records begin with field 1. That of a grain is a message, which begins with its own
// field 1; that of an actor is an address.
bool is_record_of_grain(std::string_view bytes) {
  constexpr char kFirstField = 0x0a;
  std::size_t last_of_length = 1;
  while (last_of_length < bytes.size() && (bytes[last_of_length] & 0x80) != 0) ++last_of_length;
  return last_of_length + 1 < bytes.size() && bytes[0] == kFirstField &&
         bytes[last_of_length + 1] == kFirstField;
}

template <class Record>
void write_takeovers(const Takeovers& takeovers, Record& to) {
  to.set_takeover_count(takeovers.count);
  to.set_takeover_time(takeovers.last.time_since_epoch().count());
}

template <class Record>
Takeovers read_takeovers(const Record& from) {
  return {from.takeover_count(), WallTime(Duration(from.takeover_time()))};
}

std::string encode_grain(const ActorRecord& record) {
  internalpb::Grain grain;
  wire::write_grain(record.address, grain);
  grain.set_eager_relocation(record.is_eager);
  if (record.role) grain.set_role(*record.role);
  if (record.owner.is_goaktd()) {
    grain.set_address(record.address.text());
    grain.set_incarnation_id(record.address.incarnation().to_string());
    grain.set_owner_birthdate(record.owner.birthdate);
    grain.set_owner_session(record.owner.number);
    grain.set_has_leftovers(record.has_leftovers);
    write_takeovers(record.takeovers, grain);
  }
  return grain.SerializeAsString();
}

std::optional<ActorRecord> decode_grain(std::string_view bytes) {
  internalpb::Grain from;
  if (!from.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return std::nullopt;
  const GrainId id = GrainId::from_escaped(from.grain_id().value());
  if (!id.validate() || from.host().empty()) return std::nullopt;
  ActorRecord record{.address = wire::grain_address(id, {}, from.host(), from.port()),
                     .kind = id.kind()};
  record.owner.node = NodeAddress::of(record.address);
  if (from.has_role()) record.role = from.role();
  record.is_eager = from.eager_relocation() && !from.disable_relocation();
  // A Go node that takes a grain over may keep the fields that it does not know.
  auto own = Address::parse(from.address(), Uuid::parse(from.incarnation_id()).value_or(Uuid()));
  if (own && from.owner_birthdate() != 0 && own->host_port() == record.address.host_port() &&
      own->qualified_name() == record.address.qualified_name()) {
    record.address = *std::move(own);
    record.owner.birthdate = from.owner_birthdate();
    record.owner.number = from.owner_session();
    record.takeovers = read_takeovers(from);
    record.has_leftovers = from.has_leftovers();
  }
  return record;
}

}  // namespace

std::string NodeSession::to_string() const {
  return node.text() + "/" + std::to_string(birthdate) + "/" + std::to_string(number);
}

std::optional<NodeSession> NodeSession::parse(std::string_view text) {
  const auto take_number = [&](auto& number) {
    const auto slash = text.rfind('/');
    if (slash == std::string_view::npos) return false;
    const std::string_view digits = text.substr(slash + 1);
    text = text.substr(0, slash);
    const auto [end, error] = std::from_chars(digits.begin(), digits.end(), number);
    return error == std::errc() && end == digits.end();
  };
  NodeSession session;
  if (!take_number(session.number) || !take_number(session.birthdate)) return std::nullopt;
  session.node = NodeAddress(text);
  return session;
}

void ActorRecord::keep_unknown_fields(const ActorRecord& former) {
  internalpb::Actor from, to;
  if (!from.ParseFromString(former.options) || !to.ParseFromString(options)) return;
  copy_unknown_fields(from, to);
  options = to.SerializeAsString();
}

std::string ActorRecord::encode() const {
  if (is_grain()) return encode_grain(*this);
  internalpb::Actor record;
  static_cast<void>(record.ParseFromString(options));
  // GoAkt stops an actor without a strategy after two minutes without messages.
  if (!record.has_passivation_strategy())
    record.mutable_passivation_strategy()->mutable_long_lived();
  record.set_address(address.text());
  record.set_incarnation_id(address.incarnation().to_string());
  record.set_type(kind);
  record.set_relocatable(relocatable);
  if (role) record.set_role(*role);
  record.set_owner_birthdate(owner.birthdate);
  record.set_owner_session(owner.number);
  write_takeovers(takeovers, record);
  return record.SerializeAsString();
}

std::optional<ActorRecord> ActorRecord::decode(std::string_view bytes) {
  if (is_record_of_grain(bytes)) return decode_grain(bytes);
  internalpb::Actor from;
  if (!from.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return std::nullopt;
  auto address =
      Address::parse(from.address(), Uuid::parse(from.incarnation_id()).value_or(Uuid()));
  if (!address || address->name().empty()) return std::nullopt;
  ActorRecord record{.address = *std::move(address), .kind = from.type()};
  if (record.is_grain()) return std::nullopt;
  record.owner = {.node = NodeAddress::of(record.address),
                  .birthdate = from.owner_birthdate(),
                  .number = from.owner_session()};
  // The controller of a flow starts again with its endpoint, under another name.
  record.relocatable = from.relocatable() && !from.has_reliable_companion();
  if (from.has_role()) record.role = from.role();
  record.is_singleton = from.has_singleton();
  record.needs_go = !from.reliable_delivery().producer().durable_queue_id().empty();
  record.takeovers = read_takeovers(from);
  from.clear_address();
  from.clear_incarnation_id();
  from.clear_type();
  from.clear_relocatable();
  from.clear_role();
  from.clear_owner_birthdate();
  from.clear_owner_session();
  from.clear_takeover_count();
  from.clear_takeover_time();
  record.options = from.SerializeAsString();
  return record;
}

bool ActorRecord::is_of_singleton(const std::string& bytes) {
  internalpb::Actor record;
  return !is_record_of_grain(bytes) && record.ParseFromString(bytes) && record.has_singleton();
}

}  // namespace goakt::cluster
