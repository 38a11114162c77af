#include "tests/simulation/map/connections.h"

#include <utility>

namespace sim::map {

using goakt::ErrorCode;

void Connections::call(const std::string& address, std::string request, Duration timeout,
                       Done done) {
  Call call{std::move(request), world_.local_now(self_) + timeout, std::move(done)};
  for (auto& [stream, connection] : outbound_) {
    if (connection.address != address || !connection.is_open || connection.call) continue;
    world_.write_stream(self_, stream, call.request);
    connection.call = std::move(call);
    return;
  }
  outbound_[++last_stream_] = {.address = address, .call = std::move(call)};
  world_.open_stream(self_, last_stream_, machine_at(address), kMapPort);
}

void Connections::end(Connection& connection, ErrorCode why) {
  if (!connection.call) return;
  failed_.emplace_back(std::move(connection.call->done),
                       connection.is_open ? why : ErrorCode::unreachable);
  connection.call.reset();
}

template <class Condition>
void Connections::close_if(Condition condition, ErrorCode why) {
  for (auto item = outbound_.begin(); item != outbound_.end();) {
    if (condition(item->second)) {
      end(item->second, why);
      world_.reset_stream(self_, item->first);
      item = outbound_.erase(item);
    } else {
      ++item;
    }
  }
}

void Connections::disconnect(const std::string& address) {
  close_if([&](const Connection& connection) { return connection.address == address; },
           ErrorCode::connection_lost);
}

void Connections::tick() {
  const TimePoint now = world_.local_now(self_);
  close_if(
      [&](const Connection& connection) {
        return connection.call && now >= connection.call->limit;
      },
      ErrorCode::request_timeout);
  for (auto& [done, why] : std::exchange(failed_, {})) done(goakt::fail(why));
}

std::size_t Connections::open_calls() const {
  std::size_t count = failed_.size();
  for (const auto& [stream, connection] : outbound_) count += connection.call ? 1 : 0;
  return count;
}

StreamId Connections::accepted() {
  inbound_[++last_stream_] = std::make_shared<Caller>();
  return last_stream_;
}

void Connections::opened(StreamId stream) {
  const auto found = outbound_.find(stream);
  if (found == outbound_.end()) return;
  found->second.is_open = true;
  if (found->second.call) world_.write_stream(self_, stream, found->second.call->request);
}

void Connections::received(StreamId stream, std::string_view bytes, dmap::Member& member) {
  if (const auto found = outbound_.find(stream); found != outbound_.end()) {
    Connection& connection = found->second;
    connection.received += bytes;
    dmap::Reply reply;
    const auto size = dmap::parse_reply(connection.received, reply);
    if (!size) throw Violation("protocol", "invalid reply: " + connection.received);
    if (*size == 0 || !connection.call) return;
    connection.received.clear();
    const Done done = std::move(connection.call->done);
    connection.call.reset();
    done(std::move(reply));
    return;
  }
  const auto found = inbound_.find(stream);
  if (found == inbound_.end()) return;
  const auto caller = found->second;
  caller->received += bytes;
  dmap::Arguments arguments;
  const auto size = dmap::parse_request(caller->received, arguments);
  if (!size) throw Violation("protocol", "invalid request: " + caller->received);
  if (*size == 0) return;
  // The arguments refer to it.
  const std::string request = std::exchange(caller->received, {});
  const auto respond = [this, stream](std::string reply) {
    world_.write_stream(self_, stream, std::move(reply));
  };
  std::string reply;
  if (member.execute(arguments, reply, respond, caller)) respond(std::move(reply));
}

void Connections::closed(StreamId stream) {
  inbound_.erase(stream);
  const auto connection = outbound_.extract(stream);
  if (connection) end(connection.mapped(), ErrorCode::connection_lost);
}

}  // namespace sim::map
