#include "goakt/cluster/names/actor_locator.h"

#include "goakt/base/errors.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

ActorLocator::ActorLocator(std::shared_ptr<const Environment> environment, Address expected)
    : environment_(std::move(environment)), name_(expected.name()), last_{std::move(expected)} {}

void ActorLocator::locate(Done done) {
  look_up(false, std::move(done));
}

bool ActorLocator::is_confirmed() const {
  MutexLock lock(mutex_);
  return environment_->clock.now() < last_.valid_until &&
         environment_->lost_connections(last_.actor) == last_.lost_connections;
}

void ActorLocator::forget_confirmation() {
  MutexLock lock(mutex_);
  last_.valid_until = TimePoint::min();
}

Address ActorLocator::last_confirmed() const {
  MutexLock lock(mutex_);
  return last_.actor;
}

void ActorLocator::look_up(bool was_denied, Done done) {
  environment_->registry->resolve(
      name_, [self = shared_from_this(), was_denied, done = std::move(done)](
                 const Result<Address>& record) { self->on_record(record, was_denied, done); });
}

void ActorLocator::on_record(const Result<Address>& record, bool was_denied, const Done& done) {
  if (record)
    return ask(*record, done, [this, done, doubtful = *record](bool) {
      environment_->registry->forget(doubtful);
      retry(done);
    });
  if (record.error().is(ErrorCode::relocation_in_progress)) return retry(done);
  // Both nodes deny having an actor that moves between their answers, but it gets a new record.
  const bool is_missing = record.error().is(ErrorCode::actor_not_found);
  if (is_missing && was_denied) return finish(unexpected(errors::actor_not_found(name_)), done);
  // The last node comes first, because it probably has the actor.
  ask(last_confirmed(), done, [this, is_missing, done](bool) {
    const Members& members = environment_->members;
    ask_nodes(members.present(), is_missing && members.are_complete(), done);
  });
}

void ActorLocator::ask_nodes(std::vector<std::string> nodes, bool may_have_ended,
                             const Done& done) {
  if (nodes.empty()) return may_have_ended ? look_up(true, done) : retry(done);
  const auto actor = last_confirmed().on_node(nodes.back());
  nodes.pop_back();
  if (!actor) return ask_nodes(std::move(nodes), may_have_ended, done);
  ask(*actor, done,
      [=, this](bool has_denied) { ask_nodes(nodes, may_have_ended && has_denied, done); });
}

void ActorLocator::ask(const Address& actor, const Done& done,
                       std::function<void(bool)> otherwise) {
  if (actor == last_confirmed() && is_confirmed()) return finish(actor, done);
  const Confirmation confirmation{actor, environment_->clock.now() + kConfirmationTime,
                                  environment_->lost_connections(actor)};
  environment_->has_actor(actor, [=, this, self = shared_from_this()](const Result<bool>& answer) {
    if (!answer.value_or(false)) return otherwise(answer.has_value());
    {
      MutexLock lock(mutex_);
      last_ = confirmation;
    }
    // While the answer was on its way, this process may have been frozen, or the other one ended.
    if (!is_confirmed()) return retry(done);
    finish(actor, done);
  });
}

void ActorLocator::retry(const Done& done) {
  using namespace std::chrono_literals;
  const TimePoint now = environment_->clock.now();
  // While no message has arrived, the actor may have been there.
  if (!first_miss_ || now - last_miss_ >= kSearchTimeout) first_miss_ = now;
  last_miss_ = now;
  const Duration waited = now - *first_miss_;
  if (waited >= kSearchTimeout)
    return done(
        fail(ErrorCode::request_timeout, "no node confirms that it has the actor " + name_));
  environment_->after(std::clamp<Duration>(waited / 2, 2ms, 1s),
                      [self = shared_from_this(), done] { self->look_up(false, done); });
}

void ActorLocator::finish(Result<Address> result, const Done& done) {
  first_miss_.reset();
  done(std::move(result));
}

}  // namespace goakt::cluster
