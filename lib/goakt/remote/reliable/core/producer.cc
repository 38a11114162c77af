#include "goakt/remote/reliable/core/producer.h"

#include "goakt/base/assert.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace goakt::reliable {

namespace {

Error too_many_chunks(std::string_view id, std::int64_t chunks, std::int64_t window) {
  return {ErrorCode::invalid_message,
          fmt::format("message {} needs {} chunks, but the consumer's window is {}; increase the "
                      "window or the size of chunks",
                      id, chunks, window)};
}

Error timed_out(std::string_view what, Duration limit) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(limit);
  return {ErrorCode::request_timeout, fmt::format("the worker {} for {} ms", what, ms.count())};
}

}  // namespace

Producer::Producer(std::string session, Options options, Output& output)
    : session_(std::move(session)), options_(options), output_(output) {
  GOAKT_ASSERT(options.chunk_bytes > 0);
}

// -- messages

bool Producer::wants_message() const {
  return !ready_.empty() && bytes_ < options_.max_bytes;
}

Status Producer::produce(std::string id, std::string frame, TimePoint now) {
  if (failure_) return unexpected(failure_->clone());
  GOAKT_CHECK(check_message(id, frame));
  ++unconfirmed_;
  bytes_ += frame.size();
  pool_.push_back(std::make_shared<const Item>(Item{std::move(id), std::move(frame)}));
  distribute(now);
  return {};
}

Status Producer::check_message(std::string_view id, std::string_view frame) const {
  if (id.size() > kMaxIdBytes || !wire::is_valid_message_id(id) || frame.empty())
    return fail(ErrorCode::invalid_message,
                fmt::format("a reliable message needs a payload, and an id of at most {} bytes of "
                            "UTF-8 that is not blank",
                            kMaxIdBytes));
  const std::int64_t chunks = parts_of(frame);
  if (chunks == 1) return {};
  // A message that fits only some windows would block the pool when those workers have left.
  if (options_.is_work_pulling)
    return fail(ErrorCode::invalid_message,
                fmt::format("message {} has {} bytes, but the limit with work pulling is {}; only "
                            "point-to-point flows send chunks",
                            id, frame.size(), options_.chunk_bytes));
  const std::int64_t known = workers_.empty() ? 0 : workers_.begin()->second.window;
  const std::int64_t window = known > 0 ? known : kMaxWindow;
  if (chunks > window) return unexpected(too_many_chunks(id, chunks, window));
  return {};
}

std::int64_t Producer::parts_of(std::string_view frame) const {
  return static_cast<std::int64_t>((frame.size() - 1) / options_.chunk_bytes + 1);
}

// The chunks of a message may exceed the demand. transmit() sends the rest when it has grown.
void Producer::distribute(TimePoint now) {
  while (!pool_.empty() && !ready_.empty()) {
    Worker& worker = *ready_.front();
    const std::int64_t parts = parts_of(pool_.front()->frame);
    if (parts > worker.window) {
      dismiss(worker, too_many_chunks(pool_.front()->id, parts, worker.window));
      continue;
    }
    if (worker.parts.empty()) worker.waits_since = now;
    for (std::size_t at = 0; at < pool_.front()->frame.size(); at += options_.chunk_bytes)
      worker.parts.push_back({pool_.front(), at});
    pool_.pop_front();
    ready_.pop_front();
    if (worker.has_demand()) ready_.push_back(&worker);
    transmit(worker);
  }
}

void Producer::transmit(Worker& worker) {
  while (worker.sent < std::min(worker.last(), worker.up_to)) {
    const Part& part = worker.part(++worker.sent);
    const auto bytes = std::string_view(part.item->frame).substr(part.offset, options_.chunk_bytes);
    output_.send(worker.address, {wire::SequencedMessage{.session = worker.session,
                                                         .id = part.item->id,
                                                         .number = worker.sent,
                                                         .payload = {part.item, bytes},
                                                         .is_first = part.offset == 0,
                                                         .is_last = ends_message(part)}});
  }
}

bool Producer::ends_message(const Part& part) const {
  return part.item->frame.size() - part.offset <= options_.chunk_bytes;
}

// -- commands

bool Producer::receive(const Address& sender, const wire::DeliveryCommand& command, TimePoint now) {
  const auto* registration = std::get_if<wire::RegisterConsumer>(&command.body);
  const auto known = workers_.find(sender);
  if (known == workers_.end()) return registration == nullptr || failure_;

  Worker& worker = known->second;
  const auto is_current = [&worker](const auto* from) {
    return from != nullptr && from->session == worker.session && from->nonce == worker.nonce;
  };
  Status legal;
  if (registration != nullptr) {
    worker.nonce = registration->nonce;
    acknowledge(worker);
  } else if (const auto* request = std::get_if<wire::DeliveryRequest>(&command.body);
             is_current(request)) {
    legal = on_request(worker, *request, now);
  } else if (const auto* ack = std::get_if<wire::DeliveryAck>(&command.body); is_current(ack)) {
    legal = confirm(worker, ack->confirmed, now);
  } else {
    return true;
  }
  worker.heard_at = now;
  if (!legal) dismiss(worker, std::move(legal).error());
  distribute(now);
  return true;
}

void Producer::acknowledge(const Worker& worker) {
  output_.send(worker.address,
               {wire::RegistrationAck{worker.session, worker.confirmed + 1, worker.nonce}});
}

// Requests can overtake each other, so neither the confirmed number nor the demand ever falls.
Status Producer::on_request(Worker& worker, const wire::DeliveryRequest& request, TimePoint now) {
  if (request.confirmed < 0 || request.up_to < request.confirmed ||
      request.up_to - request.confirmed > kMaxWindow)
    return fail(ErrorCode::invalid_message,
                fmt::format("the consumer has requested the illegal range from {} to {}; the "
                            "largest window is {}",
                            request.confirmed, request.up_to, kMaxWindow));
  GOAKT_CHECK(confirm(worker, request.confirmed, now));
  const bool had_demand = worker.has_demand();
  worker.window = std::max(worker.window, request.up_to - request.confirmed);
  worker.up_to = std::max(worker.up_to, request.up_to);
  if (!had_demand && worker.has_demand()) ready_.push_back(&worker);
  if (request.resend) worker.sent = worker.confirmed;
  transmit(worker);
  return {};
}

Status Producer::confirm(Worker& worker, std::int64_t number, TimePoint now) {
  if (number <= worker.confirmed) return {};
  if (number > worker.sent || !ends_message(worker.part(number)))
    return fail(ErrorCode::invalid_message,
                fmt::format("the consumer has confirmed number {}, which does not end a message "
                            "that was sent; the last number sent is {}",
                            number, worker.sent));
  for (; worker.confirmed < number; ++worker.confirmed, ++confirmed_parts_) {
    if (const Part& part = worker.parts.front(); ends_message(part)) {
      --unconfirmed_;
      bytes_ -= part.item->frame.size();
      output_.confirmed(part.item->id);
    }
    worker.parts.pop_front();
  }
  worker.waits_since = now;
  return {};
}

// -- workers

void Producer::admit(const Address& sender, std::string name, std::string nonce, TimePoint now) {
  if (receive(sender, {wire::RegisterConsumer{nonce}}, now)) return;
  const auto earlier = std::find_if(workers_.begin(), workers_.end(), [&](const auto& entry) {
    return !options_.is_work_pulling || entry.second.name == name;
  });
  if (earlier != workers_.end()) remove(earlier->second);
  if (at_limit(Limit::flow_workers, workers_.size() >= kMaxWorkers)) return;

  // A worker that was removed by mistake still has its numbers; only a new session makes it forget
  // them. The numbers of a point-to-point flow continue, as they do in GoAkt.
  Worker worker{.address = sender,
                .name = std::move(name),
                .session = fmt::format("{}-{}", session_, ++sessions_),
                .nonce = std::move(nonce),
                .confirmed = confirmed_parts_,
                .sent = confirmed_parts_,
                .up_to = confirmed_parts_,
                .heard_at = now};
  acknowledge(workers_.emplace(sender, std::move(worker)).first->second);
  distribute(now);
}

void Producer::on_terminated(const Address& controller, TimePoint now) {
  if (const auto known = workers_.find(controller); known != workers_.end()) remove(known->second);
  distribute(now);
}

void Producer::tick(TimePoint now) {
  if (!options_.is_work_pulling) return;
  const Duration deadline = options_.confirm_deadline.value_or(Duration::max());
  for (auto next = workers_.begin(); next != workers_.end();) {
    Worker& worker = (next++)->second;
    const Duration silence = now - worker.heard_at;
    if (silence >= options_.max_silence) {
      dismiss(worker, timed_out("has not answered", options_.max_silence));
    } else if (!worker.parts.empty() && now - worker.waits_since >= deadline) {
      dismiss(worker, timed_out("has confirmed nothing", deadline));
    } else if (silence >= std::min(options_.max_silence, deadline) / 3) {
      // A busy worker confirms in batches and may have nothing to say, but it answers this.
      acknowledge(worker);
    }
  }
  distribute(now);
}

void Producer::dismiss(Worker& worker, Error reason) {
  if (options_.is_work_pulling)
    output_.dismissed(worker.name, reason);
  else
    failure_ = std::move(reason);
  remove(worker);
}

void Producer::remove(Worker& worker) {
  for (auto part = worker.parts.rbegin(); part != worker.parts.rend(); ++part)
    if (part->offset == 0) pool_.push_front(std::move(part->item));
  std::erase(ready_, &worker);
  workers_.erase(workers_.find(worker.address));
}

// -- inspection

std::vector<std::shared_ptr<const Producer::Item>> Producer::unconfirmed() const {
  std::vector<std::shared_ptr<const Item>> items;
  for (const auto& [address, worker] : workers_)
    for (const Part& part : worker.parts)
      if (part.offset == 0) items.push_back(part.item);
  items.insert(items.end(), pool_.begin(), pool_.end());
  return items;
}

Producer::Statistics Producer::statistics() const {
  return {.workers = workers_.size(), .unconfirmed = unconfirmed_, .bytes = bytes_};
}

}  // namespace goakt::reliable
