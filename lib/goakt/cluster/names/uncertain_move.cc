#include "goakt/cluster/names/uncertain_move.h"

#include <chrono>
#include <string>
#include <utility>

namespace goakt::cluster {

namespace {

using UncertainMovePtr = std::shared_ptr<const UncertainMove>;

void take_name_back(const UncertainMovePtr& move);

void settle_later(const UncertainMovePtr& move) {
  move->environment->after(std::chrono::milliseconds(100), [move] { take_name_back(move); });
}

// Another node has the name, but its start of the actor may still fail.
void ask_new_owner(const UncertainMovePtr& move) {
  const std::string name(move->name.record.address.name());
  move->environment->registry->forget_name(name);
  move->environment->registry->resolve(name, [move](const Result<Address>& owner) {
    if (!owner || owner->host_port() == move->name.record.address.host_port())
      return settle_later(move);
    move->environment->has_actor(*owner, [move, address = *owner](const Result<bool>& has_started) {
      if (!has_started.value_or(false)) return settle_later(move);
      move->environment->registry->end_move(std::string(address.name()));
      move->done(address);
    });
  });
}

void take_name_back(const UncertainMovePtr& move) {
  move->environment->registry->take_back(move->name, [move](const Status& taken) {
    if (taken.has_value()) return move->done(std::nullopt);
    if (taken.error().is(ErrorCode::actor_already_exists)) return ask_new_owner(move);
    if (!taken.error().is(ErrorCode::system_shutting_down)) settle_later(move);
  });
}

}  // namespace

void settle(UncertainMove move) {
  take_name_back(std::make_shared<const UncertainMove>(std::move(move)));
}

}  // namespace goakt::cluster
