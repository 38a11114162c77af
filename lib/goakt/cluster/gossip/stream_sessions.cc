#include "goakt/cluster/gossip/stream_sessions.h"

#include <algorithm>
#include <utility>

namespace goakt::gossip {

namespace {

// Distinguishes a request from the other user messages.
constexpr std::string_view kRequestTag = "goaktd.request:";

}  // namespace

std::string StreamSessions::merge(const PushPull& remote) {
  if (auto merged = membership_.merge(remote); !merged) return merged.error().message();
  return {};
}

void StreamSessions::push_pull(const Endpoint& with, bool join, Done done) {
  if (!join || !context_.config.checks_before_join) {
    open(with, encode(membership_.local_state(join)), Kind::push_pull, std::move(done));
    return;
  }
  const auto on_checked = [this, with, done = std::move(done)](const std::string& error,
                                                               StreamFault fault) {
    if (!error.empty()) return done(error, fault);
    open(with, encode(membership_.local_state(true)), Kind::push_pull, done);
  };
  open(with, encode(PushPull()), Kind::push_pull, on_checked).only_checks = true;
}

void StreamSessions::ping(const Endpoint& target, std::string name, std::uint32_t seq,
                          TimePoint deadline, Done done) {
  Ping message;
  message.seq = seq;
  message.node = std::move(name);
  message.source_ip = context_.config.advertise.ip;
  message.source_port = context_.config.advertise.port;
  message.source_node = context_.config.name;
  auto& session = open(target, encode(message), Kind::ack, std::move(done));
  session.seq = seq;
  session.fixed_deadline = deadline;
  arm(session);
}

void StreamSessions::send_user(const Endpoint& to, std::string bytes, Done done) {
  open(to, encode(UserMessage{std::move(bytes)}), std::nullopt, std::move(done));
}

void StreamSessions::ask(const Endpoint& to, std::string_view bytes, TimePoint deadline,
                         std::function<void(const std::string&, StreamFault, std::string)> done) {
  const auto answer = std::make_shared<std::string>();
  auto& session =
      open(to, encode(UserMessage{std::string(kRequestTag).append(bytes)}), Kind::user,
           [answer, done = std::move(done)](const std::string& error, StreamFault fault) {
             done(error, fault, std::move(*answer));
           });
  session.answer = answer;
  session.fixed_deadline = deadline;
  arm(session);
}

void StreamSessions::respond(StreamId id, std::string bytes) {
  if (!sessions_.contains(id)) return;
  write(id, encode(UserMessage{std::move(bytes)}));
  finish(id, {});
}

auto StreamSessions::add(StreamId id, StreamReader::Side side, const Endpoint& peer) -> Session& {
  auto& session = sessions_[id];
  session = std::make_unique<Session>(context_.config.wire, side);
  session->id = id;
  session->peer = peer;
  return *session;
}

auto StreamSessions::open(const Endpoint& to, std::string request, std::optional<Kind> response,
                          Done done) -> Session& {
  const auto id = context_.next_id();
  auto& session = add(id, StreamReader::Side::initiator, to);
  session.request = std::move(request);
  session.response = response;
  session.done = std::move(done);
  arm(session);
  context_.emit(OpenStream{id, to});
  return session;
}

StreamId StreamSessions::accepted(const Endpoint& from) {
  const auto id = context_.next_id();
  if (inbound_ >= context_.config.max_inbound_streams) {
    ++context_.counters.refused_streams;
    context_.emit(CloseStream{id});
    return id;
  }
  ++inbound_;
  arm(add(id, StreamReader::Side::acceptor, from));
  return id;
}

void StreamSessions::arm(Session& session) {
  context_.timers.cancel(session.timer);
  const auto due = session.fixed_deadline.value_or(context_.now + context_.config.tcp_timeout);
  session.timer = context_.timers.at(due, [this, id = session.id] { finish(id, "i/o timeout"); });
}

void StreamSessions::write(StreamId id, std::string message) {
  auto bytes = encode_stream(context_.config.wire, std::move(message));
  const auto& session = *sessions_.at(id);
  if (session.side == StreamReader::Side::initiator)
    bytes.insert(0, label_header(context_.config.wire.label));
  context_.emit(WriteStream{id, std::move(bytes)});
}

void StreamSessions::opened(StreamId id) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return;
  auto& session = *found->second;
  if (context_.is_muted && !session.answer) return finish(id, "this node has isolated itself");
  session.is_connected = true;
  arm(session);
  write(id, std::move(session.request));
  if (!session.response) finish(id, {});
}

void StreamSessions::received(StreamId id, std::string_view bytes) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return;
  auto& session = *found->second;
  if (session.awaits_application) return;
  const bool inbound = session.side == StreamReader::Side::acceptor;
  session.received += bytes.size();
  if (inbound) inbound_bytes_ += bytes.size();
  if (inbound_bytes_ > context_.config.max_inbound_bytes) {
    ++context_.counters.refused_streams;
    return finish(id, "too much data on inbound streams");
  }

  const auto progress = session.reader.feed(bytes);
  if (!progress) {
    if (inbound && progress.error().send_to_peer)
      write(id, encode(ErrorMessage{progress.error().text}));
    if (inbound) context_.emit(StreamRejected{session.peer, progress.error().text});
    return finish(id, progress.error().text);
  }
  if (inbound && session.reader.reads_push_pull()) {
    const auto reading = std::count_if(sessions_.begin(), sessions_.end(), [](const auto& other) {
      return other.second->side == StreamReader::Side::acceptor &&
             other.second->reader.reads_push_pull();
    });
    if (static_cast<std::size_t>(reading) > context_.config.max_inbound_push_pulls) {
      ++context_.counters.refused_streams;
      return finish(id, "too many concurrent push/pulls");
    }
  }
  if (!*progress) return;
  auto message = session.reader.take();
  if (inbound) {
    serve(session, std::move(message));
    if (!session.awaits_application) finish(id, {});
  } else {
    const auto error = take_response(session, std::move(message));
    finish(id, error);
  }
}

void StreamSessions::closed(StreamId id, const std::string& why, StreamFault fault) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return;
  // A peer that does not know requests may also end the connection with a reset.
  const bool is_unanswered = found->second->answer && found->second->is_connected;
  if (why.empty() || is_unanswered) return finish(id, "EOF", StreamFault::closed_by_peer);
  finish(id, why, fault);
}

void StreamSessions::serve(Session& session, StreamMessage message) {
  const StreamId id = session.id;
  auto* const user = std::get_if<UserMessage>(&message);
  if (user != nullptr && user->bytes.starts_with(kRequestTag)) {
    session.awaits_application = true;
    return context_.emit(UserRequest{id, user->bytes.substr(kRequestTag.size())});
  }
  if (context_.is_muted) return;
  if (const auto* remote = std::get_if<PushPull>(&message)) {
    const Status checked = remote->join ? membership_.check_members(*remote) : Status();
    if (!checked && !context_.config.shows_members_to_refused)
      return write(id, encode(ErrorMessage{checked.error().message()}));
    // Like memberlist, responds before merging. The peer does not learn whether the merge succeeds.
    write(id, encode(membership_.local_state(remote->join)));
    if (checked) merge(*remote);
  } else if (user != nullptr) {
    if (!user->bytes.empty()) context_.emit(UserData{std::move(user->bytes)});
  } else if (const auto* ping = std::get_if<Ping>(&message)) {
    if (ping->node.empty() || ping->node == context_.config.name)
      write(id, encode(Ack{ping->seq, {}}));
  }
}

std::string StreamSessions::take_response(const Session& session, StreamMessage message) {
  if (const auto* error = std::get_if<ErrorMessage>(&message))
    return "remote error: " + error->text;
  if (session.response == Kind::push_pull) {
    const auto* remote = std::get_if<PushPull>(&message);
    if (remote == nullptr) return "unexpected response";
    if (!session.only_checks) return merge(*remote);
    const Status checked = membership_.check_members(*remote);
    return checked ? "" : checked.error().message();
  }
  if (session.answer) {
    auto* const user = std::get_if<UserMessage>(&message);
    if (user == nullptr) return "unexpected response";
    *session.answer = std::move(user->bytes);
    return {};
  }
  const auto* ack = std::get_if<Ack>(&message);
  return ack != nullptr && ack->seq == session.seq ? "" : "unexpected response";
}

void StreamSessions::finish(StreamId id, const std::string& error, StreamFault fault) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return;
  const auto session = std::move(found->second);
  sessions_.erase(found);
  context_.timers.cancel(session->timer);
  if (session->side == StreamReader::Side::acceptor) {
    --inbound_;
    inbound_bytes_ -= session->received;
  }
  context_.emit(CloseStream{id});
  // This comes last, because it may open another session.
  if (session->done) session->done(error, fault);
}

void StreamSessions::close_all() {
  for (auto& [id, session] : std::exchange(sessions_, {})) {
    context_.timers.cancel(session->timer);
    context_.emit(CloseStream{id});
  }
  inbound_ = 0;
  inbound_bytes_ = 0;
}

}  // namespace goakt::gossip
