// Messages that the replicator receives. The first byte selects the type.

#include "goakt/cluster/crdt/core/messages.h"
#include "goakt/cluster/crdt/core/replicator.h"
#include "goakt/cluster/crdt/core/snapshot.h"
#include "goakt/remote/wire/protobuf_compat.h"
#include "tests/fuzz/driver.h"

#include <cstdint>
#include <iterator>
#include <memory>

namespace replicator_fuzz {

using namespace goakt;
using namespace goakt::crdt::core;

int test_input(const std::uint8_t* bytes, std::size_t size) {
  if (size == 0) return 0;
  const Replicator::Message* const types[] = {&internalpb::CRDTDelta::default_instance(),
                                              &internalpb::CRDTTombstone::default_instance(),
                                              &internalpb::CRDTDigest::default_instance(),
                                              &internalpb::CRDTFullState::default_instance(),
                                              &internalpb::CRDTDeltaBatch::default_instance(),
                                              &internalpb::CRDTReadRequest::default_instance(),
                                              &internalpb::CRDTReadResponse::default_instance()};
  const std::unique_ptr<Replicator::Message> message(types[bytes[0] % std::size(types)]->New());
  goakt::protobuf_compat::silence_log();
  if (!message->ParseFromArray(bytes + 1, static_cast<int>(size - 1))) return 0;

  FakeClock clock;
  Store store(clock, {.writer = "a"});
  Replicator replicator(store, {.address = "a", .datacenter = {"home"}});
  fuzz::require(store.open("k")
                    ->update(crdt::Type::set,
                             [](crdt::Value& set, crdt::Writer& writer) {
                               set.add(crdt::Element::of(true), writer);
                             })
                    .has_value());
  replicator.receive("b", *message);
  replicator.answered(1, message.get());
  replicator.advance();

  // What a node has accepted, another accepts from it.
  Store copy(clock, {.writer = "b"});
  fuzz::require(restore_snapshot(copy, encode_snapshot(store)).has_value());
  for (const auto& entry : store.entries())
    fuzz::require(entry->read().value == copy.open(entry->id())->read().value);
  return 0;
}

const fuzz::Registration registration("replicator", test_input);

}  // namespace replicator_fuzz
