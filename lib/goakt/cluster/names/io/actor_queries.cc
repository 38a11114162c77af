#include "goakt/cluster/names/io/actor_queries.h"

#include "goakt/cluster/timing.h"
#include "goakt/remoting/client.h"
#include "goakt/wire/member_requests.h"

#include <optional>
#include <vector>

namespace goakt::cluster {

void ActorQueries::has_actor(const Address& actor, Done done) {
  if (actor.text().starts_with(runtime_.prefix())) return done(runtime_.has_actor(actor.name()));
  {
    MutexLock lock(mutex_);
    Queue& queue = queues_[NodeAddress::of(actor)];
    if (queue.open == kMaxOpenPerNode)
      return queue.waiting.push_back({actor, std::move(done), runtime_.clock().now()});
    ++queue.open;
  }
  send(actor, std::move(done));
}

std::uint64_t ActorQueries::lost_connections(const Address& actor) const {
  return client_->lost_connections(std::string(actor.host()),
                                   static_cast<std::uint16_t>(actor.port()));
}

void ActorQueries::send(const Address& actor, Done done) {
  client_->call(wire::node_of(actor), wire::HasActor{std::string(actor.name())}, kActorQueryTimeout)
      .then([self = shared_from_this(), node = NodeAddress::of(actor),
             done = std::move(done)](Result<bool> answer) {
        self->on_ended(node, answer || answer.error().is(ErrorCode::relocation_in_progress));
        done(std::move(answer));
      });
}

void ActorQueries::on_ended(const NodeAddress& node, bool has_responded) {
  const TimePoint now = runtime_.clock().now();
  std::optional<Query> next;
  std::vector<Done> failed;
  {
    MutexLock lock(mutex_);
    Queue& queue = queues_.at(node);
    for (; !next && !queue.waiting.empty(); queue.waiting.pop_front()) {
      Query& oldest = queue.waiting.front();
      if (has_responded && now - oldest.queued < kActorQueryTimeout)
        next = std::move(oldest);
      else
        failed.push_back(std::move(oldest.done));
    }
    if (!next && --queue.open == 0) queues_.erase(node);
  }
  if (next) send(next->actor, std::move(next->done));
  for (const Done& done : failed) done(fail(ErrorCode::request_timeout));
}

}  // namespace goakt::cluster
