#include "goakt/remote/internal/actor_spec.h"

#include "goakt/actor/ports/supervisor_rules.h"
#include "goakt/remote/wire/durations.h"

#include <algorithm>
#include <limits>

namespace goakt::remote {

namespace {

SupervisionStrategy strategy_of(internalpb::SupervisorStrategy strategy) {
  return strategy == internalpb::SUPERVISOR_STRATEGY_ONE_FOR_ALL ? SupervisionStrategy::one_for_all
                                                                 : SupervisionStrategy::one_for_one;
}

// Unknown directives of newer peers become `stop`.
Directive directive_of(internalpb::SupervisorDirective directive) {
  const int number = directive;
  return number >= 0 && number <= static_cast<int>(Directive::escalate)
             ? static_cast<Directive>(number)
             : Directive::stop;
}

internalpb::SupervisorDirective directive_of(Directive directive) {
  return static_cast<internalpb::SupervisorDirective>(directive);
}

}  // namespace

void write_passivation(const Passivation& passivation, internalpb::PassivationStrategy& to) {
  switch (passivation.kind()) {
    case Passivation::Kind::time_based:
      wire::set_duration(*to.mutable_time_based()->mutable_passivate_after(),
                         passivation.timeout());
      break;
    case Passivation::Kind::messages_count_based:
      to.mutable_messages_count_based()->set_max_messages(
          static_cast<std::int64_t>(passivation.messages()));
      break;
    case Passivation::Kind::long_lived:
      to.mutable_long_lived();
      break;
  }
}

std::optional<Passivation> read_passivation(const internalpb::PassivationStrategy& from) {
  // Go nodes stop an actor at once if its limit is zero or less.
  constexpr std::chrono::milliseconds kAtOnce(1);
  if (from.has_time_based())
    return Passivation::time_based(
        std::max(kAtOnce, std::chrono::duration_cast<std::chrono::milliseconds>(
                              wire::to_nanoseconds(from.time_based().passivate_after()))));
  if (from.has_messages_count_based()) {
    const std::int64_t messages = from.messages_count_based().max_messages();
    return messages <= 0 ? Passivation::time_based(kAtOnce)
                         : Passivation::messages_count_based(static_cast<std::uint64_t>(messages));
  }
  if (from.has_long_lived()) return Passivation::long_lived();
  return std::nullopt;
}

void write_supervisor(const Supervisor& supervisor, internalpb::SupervisorSpec& to) {
  to.set_strategy(supervisor.strategy() == SupervisionStrategy::one_for_all
                      ? internalpb::SUPERVISOR_STRATEGY_ONE_FOR_ALL
                      : internalpb::SUPERVISOR_STRATEGY_ONE_FOR_ONE);
  to.set_max_retries(supervisor.max_retries());
  wire::set_duration(*to.mutable_timeout(), supervisor.timeout());
  // That field excludes other rules.
  if (const auto any = supervisor.directive_for("*"); any && supervisor.directives().empty())
    return to.set_any_error_directive(directive_of(*any));
  for (const auto& [error_type, directive] : rules_of_supervisor(supervisor)) {
    internalpb::SupervisorDirectiveRule& rule = *to.add_directives();
    rule.set_error_type(error_type);
    rule.set_directive(directive_of(directive));
  }
}

std::shared_ptr<const Supervisor> read_supervisor(const internalpb::SupervisorSpec& from,
                                                  std::shared_ptr<const Supervisor> of_kind) {
  if (of_kind) {
    internalpb::SupervisorSpec written;
    write_supervisor(*of_kind, written);
    if (written.SerializeAsString() == from.SerializeAsString()) return of_kind;
  }
  auto supervisor = std::make_shared<Supervisor>();
  supervisor->strategy(strategy_of(from.strategy()));
  if (from.has_timeout() || from.max_retries() != 0)
    supervisor->retry(from.max_retries(), wire::to_nanoseconds(from.timeout()));
  if (from.has_any_error_directive()) {
    supervisor->any_error(directive_of(from.any_error_directive()));
    return supervisor;
  }
  for (const auto& rule : from.directives())
    if (!rule.error_type().empty())
      supervisor->directive(rule.error_type(), directive_of(rule.directive()));
  return supervisor;
}

void write_reentrancy(const Reentrancy& reentrancy, internalpb::ReentrancyConfig& to) {
  to.set_mode(static_cast<internalpb::ReentrancyMode>(reentrancy.mode));
  to.set_max_in_flight(static_cast<std::uint32_t>(std::max(reentrancy.max_in_flight, 0)));
}

Reentrancy read_reentrancy(const internalpb::ReentrancyConfig& from) {
  Reentrancy reentrancy;
  if (from.mode() == internalpb::REENTRANCY_MODE_ALLOW_ALL)
    reentrancy.mode = ReentrancyMode::allow_all;
  if (from.mode() == internalpb::REENTRANCY_MODE_STASH_NON_REENTRANT)
    reentrancy.mode = ReentrancyMode::stash_non_reentrant;
  constexpr std::uint32_t kMax = std::numeric_limits<int>::max();
  reentrancy.max_in_flight = static_cast<int>(std::min(from.max_in_flight(), kMax));
  return reentrancy;
}

void write_singleton(const Singleton& singleton, internalpb::SingletonSpec& to) {
  wire::set_duration(*to.mutable_spawn_timeout(), singleton.spawn_timeout);
  wire::set_duration(*to.mutable_wait_interval(), singleton.wait_interval);
  to.set_max_retries(singleton.max_retries);
}

Singleton read_singleton(const internalpb::SingletonSpec& from) {
  Singleton singleton;
  if (const auto timeout = wire::to_nanoseconds(from.spawn_timeout()); timeout.count() > 0)
    singleton.spawn_timeout = timeout;
  if (const auto interval = wire::to_nanoseconds(from.wait_interval()); interval.count() > 0)
    singleton.wait_interval = interval;
  if (from.max_retries() > 0) singleton.max_retries = from.max_retries();
  return singleton;
}

}  // namespace goakt::remote
