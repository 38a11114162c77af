#include "goakt/cluster/gossip/memberlist.h"

#include <algorithm>
#include <utility>

namespace goakt::gossip {

namespace {

// Returns the first time after `now` that is a whole number of periods after `due`. So the rounds
// that a suspended process has missed are skipped.
TimePoint next_round_after(TimePoint now, TimePoint due, Duration period) {
  return due + period * ((now - due) / period + 1);
}

}  // namespace

Memberlist::Memberlist(Config config, Delegate& delegate, std::uint64_t seed)
    : context_(std::move(config), delegate, seed),
      membership_(context_),
      packets_(context_, membership_),
      streams_(context_, membership_),
      prober_(context_, membership_, packets_, streams_),
      crashes_(context_, membership_, packets_, streams_) {}

void Memberlist::start(TimePoint now) {
  set_time(now);
  running_ = true;
  membership_.start();
  // Each periodic task starts at a random time within its interval, so that members that start
  // together do not send at the same times.
  const auto phase = [this](Duration interval) {
    return Duration(1 + static_cast<Duration::rep>(
                            context_.random.below(static_cast<std::uint64_t>(interval.count()))));
  };
  const auto& config = context_.config;
  schedule_probe(now + phase(config.probe_interval));
  next_gossip_ = now + phase(config.gossip_interval);
  schedule_push_pull(phase(config.push_pull_interval));
}

void Memberlist::stop(TimePoint now) {
  set_time(now);
  running_ = false;
  streams_.close_all();
  context_.timers.clear();
  membership_.queue().clear();
  for (const auto& [call, join] : std::exchange(joins_, {}))
    context_.emit(CallDone{call, join.reached, "stopped"});
  for (const auto& [call, timer] : std::exchange(broadcast_calls_, {}))
    context_.emit(CallDone{call, 0, "stopped"});
}

// Each input begins with it, so a new message waits for its round as if all rounds had taken place.
void Memberlist::set_time(TimePoint now) {
  context_.now = std::max(now, context_.now);
  if (next_gossip_ <= context_.now && !has_gossip())
    next_gossip_ = next_round_after(context_.now, next_gossip_, context_.config.gossip_interval);
}

bool Memberlist::has_gossip() const {
  return running_ && (!membership_.queue().empty() || !broadcast_calls_.empty());
}

std::optional<TimePoint> Memberlist::wakeup() const {
  const std::optional<TimePoint> timer = context_.timers.next();
  return has_gossip() ? std::min(next_gossip_, timer.value_or(next_gossip_)) : timer;
}

void Memberlist::schedule_probe(TimePoint due) {
  context_.timers.at(due, [this, due] {
    schedule_probe(next_round_after(context_.now, due, context_.config.probe_interval));
    prober_.tick();
  });
}

void Memberlist::schedule_push_pull(Duration delay) {
  context_.timers.at(context_.now + delay, [this] {
    schedule_push_pull(
        push_pull_interval(context_.config.push_pull_interval, membership_.table().size()));
    push_pull();
  });
}

void Memberlist::push_pull() {
  const auto chosen = membership_.table().choose(1, context_.random, [this](const Member& member) {
    return member.state == State::alive && member.name != context_.config.name;
  });
  for (const auto* member : chosen) streams_.push_pull(member->endpoint, false, {});
}

void Memberlist::advance(TimePoint now) {
  set_time(now);
  while (auto due = context_.timers.take_due(context_.now)) due();
  if (next_gossip_ > context_.now) return;
  next_gossip_ = next_round_after(context_.now, next_gossip_, context_.config.gossip_interval);
  packets_.gossip();
  finish_calls_without_peers();
}

void Memberlist::packet_received(TimePoint now, const Endpoint& from, std::string_view bytes) {
  set_time(now);
  if (!running_ || context_.is_muted) return;
  ++context_.counters.packets_in;
  PacketReader reader(context_.config.wire, bytes);
  while (const auto part = reader.next()) {
    if (*part)
      handle_message(**part, from);
    else
      context_.counters.drop(part->error());
  }
}

template <class M, class Handler>
void Memberlist::decode_and(std::string_view body, Handler handler) {
  M message;
  if (decode(body, message).ok)
    handler(message);
  else
    context_.counters.drop(DropReason::malformed);
}

void Memberlist::handle_message(std::string_view bytes, const Endpoint& from) {
  const auto body = bytes.substr(1);
  switch (static_cast<Kind>(bytes.front())) {
    case Kind::ping:
      return decode_and<Ping>(body, [&](const auto& m) { prober_.on_ping(m, from); });
    case Kind::indirect_ping:
      return decode_and<IndirectPing>(body,
                                      [&](const auto& m) { prober_.on_indirect_ping(m, from); });
    case Kind::ack:
      return decode_and<Ack>(body, [&](const auto& m) { prober_.on_ack(m); });
    case Kind::nack:
      return decode_and<Nack>(body, [&](const auto& m) { prober_.on_nack(m); });
    case Kind::alive:
      return decode_and<Alive>(body, [&](const auto& m) { membership_.alive(m); });
    case Kind::suspect:
      return decode_and<Suspect>(body, [&](auto& m) {
        // The field is for those that get the message from the member that has set it.
        if (std::exchange(m.refused, false)) crashes_.on_report(m);
        membership_.suspect(m);
      });
    case Kind::dead:
      return decode_and<Dead>(body, [&](const auto& m) { membership_.dead(m); });
    case Kind::user:
      return context_.emit(UserData{std::string(body)});
    default:
      return context_.counters.drop(DropReason::unknown_type);
  }
}

void Memberlist::packet_send_failed(TimePoint now, PacketId packet) {
  set_time(now);
  prober_.on_send_failed(packet);
}

StreamId Memberlist::stream_accepted(TimePoint now, const Endpoint& from) {
  set_time(now);
  return streams_.accepted(from);
}

void Memberlist::stream_opened(TimePoint now, StreamId stream) {
  set_time(now);
  streams_.opened(stream);
}

void Memberlist::stream_received(TimePoint now, StreamId stream, std::string_view bytes) {
  set_time(now);
  streams_.received(stream, bytes);
}

void Memberlist::stream_closed(TimePoint now, StreamId stream, const std::string& why,
                               StreamFault fault) {
  set_time(now);
  streams_.closed(stream, why, fault);
}

void Memberlist::connection_lost(TimePoint now, std::string_view member) {
  set_time(now);
  if (running_) crashes_.on_connection_lost(member);
}

void Memberlist::declare_dead(TimePoint now, const std::string& member) {
  set_time(now);
  const auto* known = membership_.table().find(member);
  if (!running_ || known == nullptr || known->is_gone()) return;
  membership_.dead(Dead{known->incarnation, member, context_.config.name});
  packets_.gossip();
}

CallId Memberlist::join(TimePoint now, std::vector<Endpoint> addresses) {
  set_time(now);
  const auto call = context_.next_id();
  joins_[call].addresses = std::move(addresses);
  join_next(call);
  return call;
}

void Memberlist::join_next(CallId call) {
  const auto found = joins_.find(call);
  if (found == joins_.end()) return;
  auto& join = found->second;
  if (join.next == join.addresses.size()) {
    context_.emit(CallDone{call,
                           join.reached,
                           join.reached > 0 ? std::string() : join.errors,
                           {},
                           join.addresses.size() == 1 ? join.last_fault : StreamFault::other});
    joins_.erase(found);
    return;
  }
  streams_.push_pull(
      join.addresses[join.next++], true, [this, call](const std::string& error, StreamFault fault) {
        if (const auto one = joins_.find(call); one != joins_.end()) {
          one->second.last_fault = fault;
          if (error.empty())
            ++one->second.reached;
          else
            one->second.errors.append(one->second.errors.empty() ? "" : "; ").append(error);
        }
        join_next(call);
      });
}

void Memberlist::finish_call(CallId call, std::string error) {
  const auto found = broadcast_calls_.find(call);
  if (found == broadcast_calls_.end()) return;
  context_.timers.cancel(found->second);
  broadcast_calls_.erase(found);
  context_.emit(CallDone{call, 0, std::move(error)});
}

BroadcastQueue::Finished Memberlist::finish_within(CallId call, Duration timeout,
                                                   std::string what) {
  broadcast_calls_[call] = context_.timers.at(
      context_.now + timeout,
      [this, call, what = std::move(what)] { finish_call(call, what + " broadcast timed out"); });
  return [this, call] { finish_call(call, {}); };
}

void Memberlist::finish_calls_without_peers() {
  if (broadcast_calls_.empty() || membership_.has_peers()) return;
  while (!broadcast_calls_.empty()) finish_call(broadcast_calls_.begin()->first, {});
}

CallId Memberlist::leave(TimePoint now, Duration timeout) {
  set_time(now);
  const auto call = context_.next_id();
  // A pending join would contact more members.
  for (const auto& [id, join] : std::exchange(joins_, {}))
    context_.emit(CallDone{id, join.reached, join.reached > 0 ? "" : "this member leaves"});
  if (membership_.leaving()) {
    context_.emit(CallDone{call});
    return call;
  }
  auto on_finished = finish_within(call, timeout, "leave");
  membership_.leave(std::move(on_finished));
  finish_calls_without_peers();
  return call;
}

CallId Memberlist::update(TimePoint now, std::string meta, Duration timeout) {
  set_time(now);
  const auto call = context_.next_id();
  if (meta.size() > kMaxMeta) {
    context_.emit(CallDone{call, 0, "node metadata exceeds 512 bytes"});
    return call;
  }
  if (membership_.leaving()) {
    context_.emit(CallDone{call, 0, "this member has left"});
    return call;
  }
  auto on_finished = finish_within(call, timeout, "update");
  membership_.update(std::move(meta), std::move(on_finished));
  finish_calls_without_peers();
  return call;
}

CallId Memberlist::send(TimePoint now, std::string_view member, std::string bytes) {
  const auto* to = membership_.table().find(member);
  if (to != nullptr && to->is_present()) return send_to(now, to->endpoint, std::move(bytes));
  const auto call = context_.next_id();
  context_.emit(CallDone{call, 0, "no such member"});
  return call;
}

CallId Memberlist::send_to(TimePoint now, const Endpoint& to, std::string bytes) {
  set_time(now);
  const auto call = context_.next_id();
  if (!running_) {
    context_.emit(CallDone{call, 0, "stopped"});
    return call;
  }
  streams_.send_user(
      to, std::move(bytes), [this, call](const std::string& error, StreamFault fault) {
        context_.emit(CallDone{call, error.empty() ? std::size_t{1} : 0, error, {}, fault});
      });
  return call;
}

void Memberlist::announce_to(TimePoint now, const Endpoint& to) {
  set_time(now);
  if (running_ && membership_.self().is_present())
    packets_.send_raw(to, encode(membership_.own_alive_message()), true);
}

void Memberlist::send_best_effort_to(TimePoint now, const Endpoint& to, std::string_view bytes) {
  set_time(now);
  if (running_)
    packets_.send_raw(to, std::string(1, static_cast<char>(Kind::user)).append(bytes), true);
}

CallId Memberlist::ask(TimePoint now, const Endpoint& to, std::string_view bytes,
                       Duration timeout) {
  set_time(now);
  const auto call = context_.next_id();
  if (!running_) {
    context_.emit(CallDone{call, 0, "stopped"});
    return call;
  }
  streams_.ask(to, bytes, context_.now + timeout,
               [this, call](const std::string& error, StreamFault fault, std::string response) {
                 context_.emit(CallDone{call, 0, error, std::move(response), fault});
               });
  return call;
}

void Memberlist::respond(TimePoint now, StreamId stream, std::string bytes) {
  set_time(now);
  streams_.respond(stream, std::move(bytes));
}

void Memberlist::probe_like(const Config& profile) {
  context_.config.probe_interval = profile.probe_interval;
  context_.config.probe_timeout = profile.probe_timeout;
  context_.config.tcp_pings = profile.tcp_pings;
}

std::vector<MemberInfo> Memberlist::members() const {
  std::vector<MemberInfo> present;
  for (const auto& member : membership_.table())
    if (member->is_present()) present.push_back(*member);
  return present;
}

}  // namespace goakt::gossip
