#include "goakt/remote/grain_calls.h"

#include "goakt/actor/grain.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/system.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/remote/internal/payloads.h"
#include "goakt/remote/internal/response.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/durations.h"
#include "goakt/remote/wire/grain_message.h"

#include <chrono>
#include <deque>
#include <internal/remoting.pb.h>
#include <string>
#include <unordered_map>
#include <utility>

namespace goakt::remote {

namespace {

// GoAkt waits five seconds for the handler of a tell.
constexpr Duration kGoTellTimeout = std::chrono::seconds(6);
constexpr Duration kLongestGoAsk = std::chrono::hours(1);
constexpr std::size_t kMaxHeldForGo = 100'000;

std::uint16_t port_of(const Address& grain) {
  return static_cast<std::uint16_t>(grain.port());
}

class GoGrainRoute final : public RemoteRoute, public std::enable_shared_from_this<GoGrainRoute> {
 public:
  explicit GoGrainRoute(std::shared_ptr<Client> client) : client_(std::move(client)) {}

  Status deliver(const Address& to, Envelope* envelope) override {
    Message message(envelope);
    if (message.is<goakt::internal::WakeUp>()) return fail(ErrorCode::grain_not_registered);
    if (message.is<goakt::internal::WatchGrain>())
      return fail(ErrorCode::invalid_message, "a grain of a GoAkt (Go) node cannot be watched");
    if (message.is<ActivateGrain>()) {  // It has a record, so it is active.
      if (RemoteAccess::is_ask(*envelope))
        RemoteAccess::answer(envelope->origin, Message::make<Ack>());
      return {};
    }
    MutexLock lock(mutex_);
    if (at_limit(Limit::go_grain_tells, held_ == kMaxHeldForGo))
      return fail(ErrorCode::remote_send_backpressure);
    ++held_;
    const auto [queue, was_idle] = queues_.try_emplace(to.text());
    queue->second.push_back(std::move(message));
    lock.unlock();
    if (was_idle) send_held(to);
    return {};
  }

  // Grains have no handles on other nodes.
  void watch(const Address&, const Pid&, std::function<void(Status)> done) override {
    done(fail(ErrorCode::actor_not_found));
  }

  void unwatch(const Address&, const Pid&) override {}

  void command(const Address&, RemoteCommand, Duration, std::function<void(Status)> done) override {
    if (done) done(fail(ErrorCode::actor_not_found));
  }

 private:
  // Sends the messages of a grain up to the next tell, whose response continues.
  void send_held(const Address& to) {
    for (;;) {
      MutexLock lock(mutex_);
      std::deque<Message>& queue = queues_.at(to.text());
      if (queue.empty()) return static_cast<void>(queues_.erase(to.text()));
      Message message = std::move(queue.front());
      queue.pop_front();
      --held_;
      lock.unlock();
      const auto payload = encode(client_->serializers(), message);
      if (!payload)
        client_->runtime().reject(to.text(), std::move(message), payload.error());
      else if (RemoteAccess::is_ask(*message.get()))
        ask(to, message, payload->to_string());
      else
        return tell(to, message, payload->to_string());
    }
  }

  void ask(const Address& to, const Message& message, std::string payload) {
    const RemoteAccess& runtime = client_->runtime();
    const TimePoint now = runtime.clock().now();
    const Duration timeout = runtime.ask_limit(*message.get()).value_or(now + kLongestGoAsk) - now;
    if (timeout <= Duration::zero()) return;
    internalpb::RemoteAskGrainRequest request;
    wire::write_grain(to, *request.mutable_grain());
    request.set_message(std::move(payload));
    wire::set_duration(*request.mutable_request_timeout(), timeout);
    const auto answer = [client =
                             client_](const Result<duplex::Message>& received) -> Result<Message> {
      internalpb::RemoteAskGrainResponse response;
      GOAKT_CHECK(read_response(received, response));
      return decode(client->serializers(), response.message(), wire::UnknownTypes::keep);
    };
    client_->send(
        std::string(to.host()), port_of(to), request, timeout,
        [answer, origin = message.get()->origin](const Result<duplex::Message>& received) {
          RemoteAccess::answer(origin, answer(received));
        },
        message.get()->context);
  }

  void tell(const Address& to, const Message& message, std::string payload) {
    internalpb::RemoteTellGrainRequest request;
    wire::write_grain(to, *request.mutable_grain());
    request.set_message(std::move(payload));
    request.set_one_way(true);
    const auto on_response =
        [self = shared_from_this(), to,
         sender = client_->runtime().sender_of(*message.get()).path(),
         type = std::string(message.type_name())](const Result<duplex::Message>& received) {
          const RemoteAccess& runtime = self->client_->runtime();
          internalpb::RemoteTellGrainResponse response;
          if (const Status taken = read_response(received, response); !taken)
            runtime.record_dead_letter(sender, to.text(), type, taken.error());
          // Not on this stack, because a request can fail before send() returns.
          runtime.tasks().run_in(ThreadPool::delivery, [self, to] { self->send_held(to); });
        };
    client_->send(std::string(to.host()), port_of(to), request, kGoTellTimeout, on_response,
                  message.get()->context);
  }

  const std::shared_ptr<Client> client_;
  Mutex mutex_;
  // By address. A grain has a queue while one of its tells is in flight.
  std::unordered_map<std::string, std::deque<Message>> queues_ GOAKT_GUARDED_BY(mutex_);
  std::size_t held_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace

void request_activation(Client& client, const Address& grain, const std::string& record,
                        const ActivationCause& cause, Duration timeout,
                        std::function<void(Status)> done) {
  internalpb::RemoteActivateGrainRequest request;
  static_cast<void>(request.mutable_grain()->ParseFromString(record));
  request.set_only_here(!wire::is_go_grain(grain));
  if (request.only_here())
    request.set_message_type(client.serializers().payload_name(cause.message_type));
  client.send(std::string(grain.host()), port_of(grain), request, timeout,
              [done = std::move(done)](const Result<duplex::Message>& received) {
                internalpb::RemoteActivateGrainResponse response;
                done(read_response(received, response));
              });
}

std::shared_ptr<RemoteRoute> make_go_grain_route(std::shared_ptr<Client> client) {
  return std::make_shared<GoGrainRoute>(std::move(client));
}

}  // namespace goakt::remote
