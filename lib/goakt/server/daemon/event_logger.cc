#include "goakt/server/daemon/event_logger.h"

#include "goakt/actor/lookup.h"

#include <variant>

namespace goakt::daemon {

namespace {

bool is_always_logged(const Event& event) {
  return std::holds_alternative<ActorSuspended>(event) ||
         std::holds_alternative<ActorWarning>(event) ||
         std::holds_alternative<ActorRestarted>(event) ||
         std::holds_alternative<ActorReinstated>(event);
}

struct EventWriter {
  const Logger& log;

  void operator()(const ActorSuspended& e) const {
    log.warn("actor suspended", {{"actor", text_form(e.actor_path)}, {"reason", e.reason}});
  }

  void operator()(const ActorWarning& e) const {
    log.warn("actor warning", {{"actor", text_form(e.actor_path)}, {"reason", e.reason}});
  }

  void operator()(const ActorRestarted& e) const {
    log.info("actor restarted", {{"actor", text_form(e.actor_path)}});
  }

  void operator()(const ActorReinstated& e) const {
    log.info("actor reinstated", {{"actor", text_form(e.actor_path)}});
  }

  void operator()(const ActorStarted& e) const {
    log.debug("actor started", {{"actor", text_form(e.actor_path)}});
  }

  void operator()(const ActorStopped& e) const {
    log.debug("actor stopped", {{"actor", text_form(e.actor_path)}});
  }

  void operator()(const ActorPassivated& e) const {
    log.debug("actor passivated", {{"actor", text_form(e.actor_path)}});
  }

  void operator()(const ActorChildCreated& e) const {
    log.debug("child created",
              {{"actor", text_form(e.actor_path)}, {"parent", text_form(e.parent)}});
  }

  // The runtime logs dead letters itself, and the cluster logs its own events.
  void operator()(const auto&) const {}
};

}  // namespace

EventLogger::EventLogger(ActorSystem& system, const Logger& log)
    : system_(system), log_(log.named("actor")) {
  SubscribeOptions options;
  options.filter = [log = log_](const Event& event) {
    return is_always_logged(event) ||
           (log.enabled(LogLevel::debug) && !std::holds_alternative<DeadLetter>(event));
  };
  auto events = system.subscribe(std::move(options));
  if (!events) return;  // The system has stopped, so there will be no events.
  events_ = *std::move(events);
  thread_.submit([this] {
    while (events_->active()) {
      if (const auto event = events_->next(std::chrono::hours(1)))
        std::visit(EventWriter{log_}, *event);
    }
    for (const Event& event : events_->drain()) std::visit(EventWriter{log_}, event);
  });
}

EventLogger::~EventLogger() {
  if (!events_) return;
  static_cast<void>(system_.unsubscribe(*events_));
  events_->shutdown();
  thread_.finish();
}

}  // namespace goakt::daemon
