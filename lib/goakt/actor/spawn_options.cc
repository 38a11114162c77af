#include "goakt/actor/spawn_options.h"

#include "goakt/actor/detail/factories.h"
#include "goakt/actor/extension.h"
#include "goakt/base/errors.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace goakt::internal {

namespace {

auto refuse_option(const char* option, const char* user, const char* hint) {
  return unexpected(Error(ErrorCode::invalid_argument,
                          std::string("the option ") + option + " does not apply to " + user)
                        .with_hint(hint));
}

Status check_delivery(const Delivery& delivery) {
  constexpr int kMaxWindow = 10'000;
  constexpr std::size_t kMinChunk = 1024;
  constexpr std::size_t kMaxChunk = (16 << 20) - (64 << 10);
  const DeliveryOptions& o = delivery.options;
  const bool is_consumer = delivery.role == Delivery::Role::consumer;
  const bool has_workers = delivery.role == Delivery::Role::work_producer;
  if (!has_workers) GOAKT_CHECK(names::check_user_actor(delivery.peer));
  if (!is_consumer && (o.window != DeliveryOptions().window || o.max_attempts != 0))
    return refuse_option("window or max_attempts", "a producer", "set it in Delivery::from");
  if (is_consumer && o.confirmations)
    return refuse_option("confirmations", "a consumer", "set it for the producer");
  if (!has_workers && o.deadline.count() != 0)
    return refuse_option("deadline", "this endpoint", "set it in Delivery::to_workers");
  if (delivery.role != Delivery::Role::producer && o.chunk_bytes != 0)
    return refuse_option("chunk_bytes", "this endpoint", "set it in Delivery::to");
  if (has_workers && !o.node.empty())
    return refuse_option("node", "a producer for workers", "remote workers need a cluster");
  const auto invalid = [](const char* text) { return fail(ErrorCode::invalid_argument, text); };
  if (o.window < 1 || o.window > kMaxWindow) return invalid("window must be from 1 to 10,000");
  if (o.max_attempts < 0) return invalid("max_attempts must not be negative");
  if (o.chunk_bytes != 0 && (o.chunk_bytes < kMinChunk || o.chunk_bytes > kMaxChunk))
    return invalid("chunk_bytes must be from 1 KiB to 16 MiB less 64 KiB");
  if (!o.node.empty() && !parse_host_port(o.node)) return invalid("node must be HOST:PORT");
  if (o.deadline.count() < 0 || o.tick.count() < 0) return fail(ErrorCode::invalid_timeout);
  return {};
}

}  // namespace

Status check_spawn_options(const SpawnOptions& o) {
  if (o.init_timeout && o.init_timeout->count() <= 0) return fail(ErrorCode::invalid_timeout);
  if (o.passivation && o.passivation->kind() == Passivation::Kind::time_based &&
      o.passivation->timeout().count() <= 0)
    return unexpected(errors::invalid_passivation_strategy(o.passivation->describe()));
  if (o.passivation && o.passivation->kind() == Passivation::Kind::messages_count_based &&
      o.passivation->messages() == 0)
    return unexpected(errors::invalid_passivation_strategy(o.passivation->describe()));
  if (o.long_lived && o.passivation && *o.passivation != Passivation::long_lived())
    return refuse_option("passivation", "a long-lived actor", "set only one of the two");
  if (o.reentrancy && o.reentrancy->mode > ReentrancyMode::stash_non_reentrant)
    return fail(ErrorCode::invalid_reentrancy_mode);
  for (const auto& dependency : o.dependencies) {
    if (!dependency) return fail(ErrorCode::dependency_not_found, "dependency must not be null");
    GOAKT_CHECK(names::check_id(dependency->id()));
  }
  if (!o.delivery) return {};
  if (o.passivation && *o.passivation != Passivation::long_lived())
    return refuse_option("passivation", "an endpoint",
                         "an endpoint of reliable delivery is never passivated");
  return check_delivery(*o.delivery);
}

Status check_spawn_on_options(const SpawnOnOptions& options) {
  const SpawnOptions& actor = options.actor;
  // These are refused for this node, too, so that the result does not depend on the placement.
  const auto only_of_kinds = [](const char* option) {
    return refuse_option(option, "spawn_on",
                         "it cannot be sent to other nodes; set it when you register the kind");
  };
  if (actor.mailbox) return only_of_kinds("mailbox");
  if (!actor.dispatcher.empty()) return only_of_kinds("dispatcher");
  if (actor.keep_on_restart) return only_of_kinds("keep_on_restart");
  if (actor.supervisor && actor.supervisor->initial_delay().count() > 0)
    return only_of_kinds("exponential_backoff");
  if ((options.placement != Placement::round_robin) + !options.node.empty() +
          options.singleton.has_value() >
      1)
    return fail(ErrorCode::invalid_argument,
                "only one of placement, node and singleton can be set");
  if (actor.delivery && (options.singleton || !options.datacenter.empty()))
    return refuse_option("delivery", "singletons and spawns in datacenters",
                         "an endpoint is a top-level actor of this cluster");
  if (options.singleton) {
    constexpr const char* kWhy = "the cluster keeps it running";
    if (actor.passivation && *actor.passivation != Passivation::long_lived())
      return refuse_option("passivation", "a singleton", kWhy);
    if (!actor.relocatable) return refuse_option("relocatable", "a singleton", kWhy);
  }
  return check_spawn_options(actor);
}

Status check_grain_options(const GrainOptions& options) {
  const SpawnOptions& actor = options.actor;
  if (actor.passivation) return refuse_option("passivation", "grains", "set deactivate_after");
  if (actor.long_lived) return refuse_option("long_lived", "grains", "set deactivate_after to 0");
  if (!actor.relocatable)
    return refuse_option("relocatable", "grains", "a role limits the nodes that activate them");
  if (actor.keep_on_restart)
    return refuse_option("keep_on_restart", "grains", "use a supervisor that resumes");
  if (actor.delivery)
    return refuse_option("delivery", "grains", "a consumer can forward its messages to a grain");
  if (options.max_active == 0)
    return fail(ErrorCode::invalid_argument, "max_active must be greater than zero");
  if (options.deactivate_after.count() < 0 || options.activation_timeout.count() <= 0)
    return fail(ErrorCode::invalid_timeout);
  return check_spawn_options(actor);
}

SpawnOptions with_defaults(const SpawnOptions& options, SpawnOptions of_kind) {
  // The options that check_spawn_on_options() refuses are always those of the kind.
  SpawnOptions all = std::move(of_kind);
  // These two are forms of one option.
  if (options.passivation || options.long_lived) {
    all.passivation = options.passivation;
    all.long_lived = options.long_lived;
  }
  if (options.supervisor) all.supervisor = options.supervisor;
  if (options.stashing) all.stashing = true;
  if (options.reentrancy) all.reentrancy = options.reentrancy;
  // Of several dependencies with one id, the last one counts.
  auto& dependencies = all.dependencies;
  dependencies.insert(dependencies.end(), options.dependencies.begin(), options.dependencies.end());
  std::set<std::string> ids;
  std::ranges::reverse(dependencies);
  std::erase_if(dependencies, [&](const auto& each) { return !ids.insert(each->id()).second; });
  std::ranges::reverse(dependencies);
  if (options.init_timeout) all.init_timeout = options.init_timeout;
  if (!options.relocatable) all.relocatable = false;
  if (!options.role.empty()) all.role = options.role;
  if (options.unique) all.unique = true;
  if (options.delivery) all.delivery = options.delivery;
  return all;
}

}  // namespace goakt::internal
