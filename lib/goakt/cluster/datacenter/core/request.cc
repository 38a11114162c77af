#include "goakt/cluster/datacenter/core/request.h"

#include <utility>

namespace goakt::datacenter {

namespace {

Response response_of(Result<controlplane::Record> written) {
  if (!written) return unexpected(std::move(written).error());
  return std::vector{*std::move(written)};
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
