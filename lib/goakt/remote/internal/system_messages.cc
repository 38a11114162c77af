#include "goakt/remote/internal/system_messages.h"

#include "goakt/actor/ports/directory.h"
#include "goakt/actor/ports/watch_losses.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/base/random.h"
#include "goakt/remote/internal/response.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/frame.h"

#include <algorithm>
#include <chrono>
#include <internal/goaktd.pb.h>
#include <utility>

namespace goakt::remote {

namespace {

// A node outside the cluster has probably ended, and attempts to reach it must not raise alerts.
Duration resend_pause(Duration outage, bool is_member) {
  const std::chrono::seconds longest(is_member ? 2 : 60);
  return std::clamp<Duration>(outage / 4, std::chrono::milliseconds(50), longest);
}

Status read_system_responses(const Result<duplex::Message>& response, std::size_t count,
                             goaktd::v1::SystemMessagesResponse& into) {
  GOAKT_CHECK(read_response(response, into));
  if (static_cast<std::size_t>(into.frames_size()) != count)
    return fail(ErrorCode::invalid_response);
  return {};
}

}  // namespace

SystemMessages::SystemMessages(const RemoteAccess& runtime, const ClientOptions& options,
                               std::string node, std::shared_ptr<Link> link,
                               std::shared_ptr<TellSender> tells)
    : runtime_(runtime),
      attempt_timeout_(options.call_timeout),
      plain_timeout_(options.watch_timeout),
      node_(std::move(node)),
      id_(Rng::local()() | 1),
      link_(std::move(link)),
      tells_(std::move(tells)) {}

void SystemMessages::send(std::string frame, Duration lifetime,
                          ClientConnection::ResponseHandler on_response) {
  {
    MutexLock lock(mutex_);
    if (is_closed_ || at_limit(Limit::system_messages, queued_.size() >= kMaxPending)) {
      const auto why =
          is_closed_ ? ErrorCode::remoting_disabled : ErrorCode::remote_send_backpressure;
      if (!is_closed_) count_if_terminated(frame);
      lock.unlock();
      ++failed_;
      return on_response(fail(why));
    }
    const TimePoint now = runtime_.clock().now();
    const TimePoint expiry = time_after(now, lifetime);
    next_expiry_ = std::min(next_expiry_, expiry);
    queued_.push_back({++last_number_, std::move(frame), now, expiry, std::move(on_response)});
  }
  send_batch();
}

void SystemMessages::probe(std::string plain, TimePoint deadline,
                           std::function<void(Status)> done) {
  // An empty batch has no numbers, so it need not wait for the one in flight.
  const goaktd::v1::SystemMessagesRequest request;
  wire::Buffer frame;
  if (Status written = wire::append_frame(frame, request); !written)
    return done(std::move(written));
  // Even a refusal shows that the peer lives. A proxy that accepts and closes connections does not.
  auto finish = [done = std::move(done)](const Result<duplex::Message>& response) {
    done(response ? Status() : Status(fail(ErrorCode::unreachable)));
  };
  link_->call(
      net::Bytes::own(std::move(frame)), deadline,
      [self = shared_from_this(), plain = std::move(plain), deadline,
       finish = std::move(finish)](const Result<duplex::Message>& response) mutable {
        if (!response && response.error().is(Link::kNotGoaktd))
          return self->link_->call(net::Bytes::own(std::move(plain)), deadline, std::move(finish));
        goaktd::v1::SystemMessagesResponse answer;
        if (read_response(response, answer))
          self->report_process(answer.process(), answer.losses());
        finish(response);
      },
      Link::Audience::goaktd);
}

void SystemMessages::report_process(std::uint64_t process, std::uint64_t losses) {
  {
    MutexLock lock(mutex_);
    if (is_closed_) return;
  }
  report_node_response(runtime_.system(), node_, process, losses);
}

void SystemMessages::count_if_terminated(std::string_view frame) const {
  const auto parts = wire::parse_frame(frame, wire::FrameKind::request);
  if (parts && parts->type_name == wire::kTellType) count_watch_loss(runtime_.system());
}

void SystemMessages::send_batch() {
  Entries batch;
  {
    MutexLock lock(mutex_);
    if (state_ == State::sending || queued_.empty()) return;
    state_ = State::sending;
    std::size_t bytes = 0;
    while (!queued_.empty() && batch.size() < kMaxBatchMessages) {
      bytes += queued_.front().frame.size();
      if (bytes > kMaxBatchBytes && !batch.empty()) break;
      batch.splice(batch.end(), queued_, queued_.begin());
    }
    in_flight_ = batch.size();
  }
  const TimePoint now = runtime_.clock().now();
  goaktd::v1::SystemMessagesRequest request;
  request.set_sender(id_);
  for (const Entry& entry : batch) {
    goaktd::v1::SystemMessage& message = *request.add_messages();
    message.set_number(entry.number);
    message.set_frame(entry.frame);
    message.set_age(std::chrono::nanoseconds(now - entry.queued).count());
  }
  wire::Buffer frame;
  if (Status written = wire::append_frame(frame, request); !written)
    return on_response(std::move(batch),
                       fail(ErrorCode::invalid_argument, written.error().message()));
  link_->call(
      net::Bytes::own(std::move(frame)), now + attempt_timeout_,
      [self = shared_from_this(),
       batch = std::move(batch)](const Result<duplex::Message>& response) mutable {
        self->on_response(std::move(batch), response);
      },
      Link::Audience::goaktd);
}

void SystemMessages::on_response(Entries batch, const Result<duplex::Message>& response) {
  goaktd::v1::SystemMessagesResponse responses;
  const Status read = read_system_responses(response, batch.size(), responses);
  if (read) {
    report_process(responses.process(), responses.losses());
    for (int i = 0; Entry & entry : batch)
      entry.on_response(response_in_frame(responses.frames(i++)));
  } else if (read.error().is(Link::kNotGoaktd)) {
    send_plainly(std::move(batch));
  } else if (read.error().is(ErrorCode::invalid_argument)) {
    give_up(std::move(batch), read.error());  // the peer would refuse it again
  } else {
    return retry_later(std::move(batch), read.error());
  }
  {
    MutexLock lock(mutex_);
    state_ = State::idle;
    in_flight_ = 0;
    failing_since_.reset();
  }
  settled_.notify_all();
  send_batch();
}

void SystemMessages::retry_later(Entries batch, const Error& why) {
  MutexLock lock(mutex_);
  bool is_member = false;
  if (!is_closed_) {
    lock.unlock();
    const auto& directory = runtime_.ports().directory;
    is_member = directory && directory->is_member(node_);
    lock.lock();
  }
  queued_.splice(queued_.begin(), batch);
  in_flight_ = 0;
  Entries expired;
  if (is_closed_) {
    expired.swap(queued_);
  } else {
    const TimePoint now = runtime_.clock().now();
    if (!is_member && now >= next_expiry_) {
      next_expiry_ = TimePoint::max();
      for (auto next = queued_.begin(); next != queued_.end();) {
        const auto entry = next++;
        if (entry->expiry <= now)
          expired.splice(expired.end(), queued_, entry);
        else
          next_expiry_ = std::min(next_expiry_, entry->expiry);
      }
    }
    for (const Entry& entry : expired) count_if_terminated(entry.frame);
    failing_since_ = failing_since_.value_or(now);
    if (!queued_.empty()) {
      const TimePoint retry = now + resend_pause(now - *failing_since_, is_member);
      schedule_retry(is_member ? retry : std::min(retry, next_expiry_));
    }
  }
  state_ = queued_.empty() ? State::idle : State::failed;
  if (state_ == State::idle) failing_since_.reset();
  lock.unlock();
  settled_.notify_all();
  give_up(std::move(expired), why);
}

void SystemMessages::schedule_retry(TimePoint time) {
  if (!retry_.set(time)) return;
  runtime_.tasks().at(time, [weak = weak_from_this(), time] {
    const auto self = weak.lock();
    if (!self) return;
    {
      MutexLock lock(self->mutex_);
      if (!self->retry_.ring(time)) return;
    }
    self->send_batch();
  });
}

void SystemMessages::send_plainly(Entries batch) {
  {
    MutexLock lock(mutex_);
    batch.splice(batch.end(), queued_);
  }
  const TimePoint deadline = time_after(runtime_.clock().now(), plain_timeout_);
  for (Entry& entry : batch) {
    const auto frame = wire::parse_frame(entry.frame, wire::FrameKind::request);
    if (frame && frame->type_name == wire::kTellType)
      tells_->tell_accepted(frame->body);
    else
      link_->call(net::Bytes::own(std::move(entry.frame)), deadline, std::move(entry.on_response));
  }
}

void SystemMessages::give_up(Entries entries, const Error& why) {
  failed_ += entries.size();
  for (Entry& entry : entries) entry.on_response(unexpected(why.clone()));
}

bool SystemMessages::is_idle() {
  MutexLock lock(mutex_);
  return state_ == State::idle && queued_.empty();
}

void SystemMessages::add_stats(ClientStats& sums) {
  sums.failed_system_messages += failed_;
  MutexLock lock(mutex_);
  sums.pending_system_messages += queued_.size() + in_flight_;
}

void SystemMessages::close(TimePoint deadline) {
  link_->end_backoff();
  Entries left;
  {
    MutexLock lock(mutex_);
    const auto wait = std::max(deadline - runtime_.clock().now(), Duration::zero());
    settled_.wait_for(lock, wait, [this]() GOAKT_REQUIRES(mutex_) {
      // A peer that has not responded before must not delay the shutdown.
      return failing_since_ || (state_ == State::idle && queued_.empty());
    });
    is_closed_ = true;
    left.swap(queued_);
  }
  give_up(std::move(left), Error(ErrorCode::system_shutting_down));
}

}  // namespace goakt::remote
