#pragma once

#include "goakt/actor/extension.h"
#include "goakt/actor/passivation.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/actor/supervisor.h"
#include "goakt/base/result.h"
#include "goakt/remote/reliable/records.h"
#include "goakt/remote/wire/durations.h"

#include <chrono>
#include <internal/actor.pb.h>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

// Converts the options of an actor to and from the messages of the protocol.
namespace goakt::remote {

void write_passivation(const Passivation& passivation, internalpb::PassivationStrategy& to);
// Returns nullopt if the message has no strategy; the node's default applies then.
std::optional<Passivation> read_passivation(const internalpb::PassivationStrategy& from);

void write_supervisor(const Supervisor& supervisor, internalpb::SupervisorSpec& to);
// The message has no backoff. If it otherwise equals `of_kind`, which may be null, that is
// returned, so that an actor that moves keeps the whole supervisor of its kind.
std::shared_ptr<const Supervisor> read_supervisor(const internalpb::SupervisorSpec& from,
                                                  std::shared_ptr<const Supervisor> of_kind = {});

void write_reentrancy(const Reentrancy& reentrancy, internalpb::ReentrancyConfig& to);
Reentrancy read_reentrancy(const internalpb::ReentrancyConfig& from);

void write_singleton(const Singleton& singleton, internalpb::SingletonSpec& to);
// Values that are not positive become the defaults, as in GoAkt.
Singleton read_singleton(const internalpb::SingletonSpec& from);

// Reads the options that need nothing of a node from a request that spawns an actor, or from an
// actor's record. `kind` has those of the actor's kind.
template <class Q>
SpawnOptions read_plain_options(const Q& query, const SpawnOptions& kind) {
  SpawnOptions options;
  bool has_passivation = true;
  if constexpr (requires { query.extension(); })
    has_passivation = !query.extension().kind_passivation();
  if (has_passivation) {
    options.passivation = read_passivation(query.passivation_strategy());
    // That is what a request without a strategy means in GoAkt.
    if (!options.passivation && !kind.passivation && !kind.long_lived)
      options.passivation = Passivation::time_based(std::chrono::minutes(2));
  }
  if (const auto timeout = wire::to_nanoseconds(query.init_timeout()); timeout.count() > 0)
    options.init_timeout = timeout;
  options.relocatable = query.relocatable();
  options.stashing = query.enable_stash();
  if (query.has_reentrancy()) options.reentrancy = read_reentrancy(query.reentrancy());
  // A record has the supervisor of its kind, too. A request has one only to replace that.
  constexpr bool kIsRecord = std::is_same_v<Q, internalpb::Actor>;
  if (query.has_supervisor())
    options.supervisor = read_supervisor(query.supervisor(), kIsRecord ? kind.supervisor : nullptr);
  if constexpr (requires { query.role(); })
    options.role = query.role();
  else
    options.role = query.extension().role();
  return options;
}

// Sets the fields that requests which spawn actors have in common with internalpb.Actor, except the
// role. Error: that of a dependency that cannot be marshalled.
template <class Message>
Status write_options(const SpawnOptions& options, const std::optional<Singleton>& singleton,
                     Message& to) {
  if constexpr (requires { to.mutable_singleton(); })
    if (singleton) write_singleton(*singleton, *to.mutable_singleton());
  if (options.delivery) {
    if constexpr (requires { to.mutable_reliable_delivery(); })
      reliable::write_delivery(*options.delivery, *to.mutable_reliable_delivery());
    else
      return fail(ErrorCode::invalid_argument, "the option delivery does not apply to children");
  }
  // Always set, because GoAkt passivates an actor without a strategy after two minutes.
  write_passivation(
      options.passivation && !options.long_lived ? *options.passivation : Passivation::long_lived(),
      *to.mutable_passivation_strategy());
  if (options.init_timeout) wire::set_duration(*to.mutable_init_timeout(), *options.init_timeout);
  to.set_relocatable(options.relocatable);
  to.set_enable_stash(options.stashing);
  if (options.reentrancy) write_reentrancy(*options.reentrancy, *to.mutable_reentrancy());
  if (options.supervisor) write_supervisor(*options.supervisor, *to.mutable_supervisor());
  for (const auto& dependency : options.dependencies) {
    GOAKT_TRY(std::string bytes, dependency->marshal());
    internalpb::Dependency& added = *to.add_dependencies();
    added.set_id(dependency->id());
    added.set_type_name(dependency->type_name());
    added.set_bytea(std::move(bytes));
  }
  return {};
}

}  // namespace goakt::remote
