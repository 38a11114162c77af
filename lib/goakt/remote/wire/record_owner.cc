#include "goakt/remote/wire/record_owner.h"

#include "goakt/base/host_port.h"
#include "goakt/remote/wire/internal/protobuf_fields.h"

#include <internal/actor.pb.h>
#include <internal/grain.pb.h>

namespace goakt::wire {

void RecordOwner::set_node(std::string_view host_port) {
  const HostPortView node = split_host_port(host_port).value_or(HostPortView{host_port});
  host = node.host;
  port = node.port;
}

RecordOwner owner_of_actor(std::string_view record) {
  using internalpb::Actor;
  RecordOwner owner;
  std::string_view address;
  internal::Fields fields(record);
  fields.each([&](std::uint32_t tag) {
    switch (tag) {
      case internal::bytes_tag(Actor::kAddressFieldNumber):
        return fields.read(address);
      case internal::number_tag(Actor::kOwnerBirthdateFieldNumber):
        return fields.read(owner.birthdate);
      case internal::number_tag(Actor::kOwnerSessionFieldNumber):
        return fields.read(owner.session);
      default:
        return fields.skip(tag);
    }
  });
  address.remove_prefix(address.find('@') + 1);  // Without one, npos + 1 is 0.
  owner.set_node(address.substr(0, address.find('/')));
  return owner;
}

RecordOwner owner_of_grain(std::string_view record) {
  using internalpb::Grain;
  RecordOwner owner;
  internal::Fields fields(record);
  fields.each([&](std::uint32_t tag) {
    switch (tag) {
      case internal::bytes_tag(Grain::kHostFieldNumber):
        return fields.read(owner.host);
      case internal::number_tag(Grain::kPortFieldNumber):
        return fields.read(owner.port);
      case internal::number_tag(Grain::kOwnerBirthdateFieldNumber):
        return fields.read(owner.birthdate);
      case internal::number_tag(Grain::kOwnerSessionFieldNumber):
        return fields.read(owner.session);
      default:
        return fields.skip(tag);
    }
  });
  return owner;
}

}  // namespace goakt::wire
