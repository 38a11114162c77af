#include "goakt/cluster/datacenter/core/request.h"

#include <utility>

namespace goakt::datacenter {

namespace {

Response response_of(Result<controlplane::Record> written) {
  if (!written) return unexpected(std::move(written).error());
  return std::vector{*std::move(written)};
}

Result<controlplane::Record> replace_or_create(const controlplane::Record& record,
                                               controlplane::ControlPlane& plane) {
  // With version 0, register_record() would replace any record.
  if (record.version != 0) {
    auto replaced = plane.register_record(record);
    if (replaced || !replaced.error().is(ErrorCode::datacenter_record_conflict)) return replaced;
  }
  return plane.create(record);
}

}  // namespace

Response execute(const Request& request, controlplane::ControlPlane& plane) {
  const controlplane::Record& record = request.record;
  switch (request.kind) {
    case Request::Kind::list:
      return plane.list();
    case Request::Kind::create:
      return response_of(plane.create(record));
    case Request::Kind::replace:
      return response_of(plane.register_record(record));
    case Request::Kind::replace_or_create:
      return response_of(replace_or_create(record, plane));
    case Request::Kind::heartbeat:
      return response_of(plane.heartbeat(record.id, record.version));
    case Request::Kind::set_state:
      return response_of(plane.set_state(record.id, record.state, record.version));
    case Request::Kind::deregister:
      GOAKT_CHECK(plane.deregister(record.id));
  }
  return {};
}

}  // namespace goakt::datacenter
