#include "goakt/cluster/actor_queries.h"

#include "goakt/remoting/client.h"
#include "goakt/remoting/peer.h"

#include <cstdint>

namespace goakt::cluster {

void ActorQueries::has_actor(const Address& actor, Done done) {
  if (actor.text().starts_with(runtime_.prefix())) return done(runtime_.has_actor(actor.name()));
  {
    MutexLock lock(mutex_);
    Queue& queue = queues_[std::string(actor.host_port())];
    if (queue.open == kMaxOpenPerNode) return queue.waiting.push_back({actor, std::move(done)});
    ++queue.open;
  }
  send(actor, std::move(done));
}

void ActorQueries::send(const Address& actor, Done done) {
  remoting::Peer(*client_, std::string(actor.host()), static_cast<std::uint16_t>(actor.port()),
                 kTimeout)
      .has_actor(actor.name(), [self = shared_from_this(), node = std::string(actor.host_port()),
                                done = std::move(done)](Result<bool> answer) {
        self->on_ended(node, answer);
        done(std::move(answer));
      });
}

void ActorQueries::on_ended(const std::string& node, const Result<bool>& answer) {
  const bool has_responded = answer || answer.error().is(ErrorCode::relocation_in_progress);
  MutexLock lock(mutex_);
  Queue& queue = queues_.at(node);
  if (has_responded && !queue.waiting.empty()) {
    Query next = std::move(queue.waiting.front());
    queue.waiting.pop_front();
    lock.unlock();
    return send(next.actor, std::move(next.done));
  }
  const std::deque<Query> failed = std::exchange(queue.waiting, {});
  if (--queue.open == 0) queues_.erase(node);
  lock.unlock();
  for (const Query& query : failed) query.done(unexpected(answer.error().clone()));
}

}  // namespace goakt::cluster
