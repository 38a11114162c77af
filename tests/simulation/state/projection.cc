#include "tests/simulation/state/projection.h"

#include "goakt/actor/receive_context.h"
#include "goakt/actor/system.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/durable/storage/projections.h"
#include "goakt/durable/storage/repair.h"
#include "tests/simulation/state/scene.h"

#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <limits>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace sim::state {

namespace {

using google::protobuf::UInt64Value;

// The result depends on the order, and shows a repetition.
std::uint64_t fold(std::uint64_t before, std::int64_t number, std::uint64_t value) {
  return (before * 31 + static_cast<std::uint64_t>(number)) * 31 + value;
}

std::uint64_t value_in(const db::Value& stored) {
  UInt64Value number;
  return number.ParseFromString(stored.bytes) ? number.value() : 0;
}

db::ProjectionStatus status_in(db::Connection& database) {
  return *db::read_projection(database, std::string(kProjectionId), {});
}

class Folder final : public goakt::Projection<UInt64Value> {
  goakt::Task<> add(const goakt::Recorded<UInt64Value>& event, goakt::ReceiveContext& ctx) {
    if (scene_.trouble(0.1)) {
      const Duration delay = scene_.world.up_to(std::chrono::milliseconds(50));
      const Status slept = co_await ctx.sleep(delay);
      static_cast<void>(slept);
    }
    change().set_value(fold(state().value(), event.number, event->value()));
    if (!scene_.trouble(scene_.failed_handlers)) co_return;
    if (scene_.chance(0.5)) throw std::runtime_error("planned");
    ctx.reject(goakt::Error(ErrorCode::invalid_message));
  }

  Scene& scene_;

 public:
  static constexpr std::string_view kind = kProjectionId.substr(0, kProjectionId.find('/'));
  static constexpr auto handles = goakt::handlers(&Folder::add);

  explicit Folder(Scene* scene) : scene_(*scene) {}
};

}  // namespace

Status register_projection(goakt::ActorSystem& system, Scene& scene) {
  return system.register_grain<Folder>({}, &scene);
}

void ProjectionAudit::copy_new_events() {
  const db::EventRows added = *connection_->list_events(
      {.after = std::ssize(feed_), .limit = std::numeric_limits<std::size_t>::max()});
  feed_.insert(feed_.end(), added.rows.begin(), added.rows.end());
}

void ProjectionAudit::check_retention() {
  const std::int64_t expired = connection_->list_events({.limit = 0})->before.position;
  if (std::exchange(expired_, expired) != expired)
    ledger_.require(expired < status_in(*connection_).next(), "retention",
                    "an event is removed that the projection needs");
}

void ProjectionAudit::check() {
  const auto passed = static_cast<std::size_t>(status_in(*connection_).next() - 1);
  copy_new_events();
  std::uint64_t expected = 0;
  for (const db::EventRow& event : std::span(feed_).first(std::min(passed, feed_.size())))
    if (event.position > start_ && !skipped_.contains(event.position))
      expected = fold(expected, event.number, value_in(event.event));
  const auto row = *connection_->get_actor(kProjectionId);
  ledger_.require((row ? value_in(row->state) : 0) == expected, "projection",
                  "the state does not have the events up to position", passed);
}

bool ProjectionAudit::has_caught_up() {
  return status_in(*connection_).lag == 0;
}

void ProjectionAudit::skip() {
  const db::ProjectionStatus status = status_in(*connection_);
  if (status.failure() == nullptr) return;
  ledger_.log("an operator skips event " + std::to_string(status.next()));
  if (*db::apply_repair(*connection_, db::skip_failure(status))) skipped_.insert(status.next());
  check();
}

void ProjectionAudit::reset() {
  ledger_.log("an operator resets the projection");
  if (*db::apply_repair(*connection_, db::delete_state(std::string(kProjectionId)))) {
    skipped_.clear();
    start_ = expired_;
  }
  check();
}

}  // namespace sim::state
