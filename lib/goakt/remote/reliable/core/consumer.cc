#include "goakt/remote/reliable/core/consumer.h"

#include "goakt/base/assert.h"

#include <fmt/format.h>
#include <utility>

namespace goakt::reliable {

namespace {

// No real flow gets here, and sums of smaller numbers cannot overflow.
constexpr std::int64_t kMaxFirstNumber = std::int64_t{1} << 62;

wire::SharedBytes join_chunks(const std::deque<wire::SequencedMessage>& chunks) {
  std::size_t size = 0;
  for (const auto& chunk : chunks) size += chunk.payload.view.size();
  std::string frame;
  frame.reserve(size);
  for (const auto& chunk : chunks) frame += chunk.payload.view;
  return wire::SharedBytes::of(std::move(frame));
}

}  // namespace

Consumer::Consumer(std::string nonce, std::int64_t window, Output& output)
    : nonce_prefix_(std::move(nonce)), window_(window), output_(output) {
  GOAKT_ASSERT(window > 0);
}

// -- registration

void Consumer::on_found(const Address& producer) {
  if (state_ != State::searching || producer_ == producer) return;
  producer_ = producer;
  register_again();
}

void Consumer::on_terminated(const Address& controller) {
  if (state_ == State::failed || producer_ != controller) return;
  state_ = State::searching;
  producer_.reset();
  // If GoAkt's producer is only cut off, it may begin the numbers of this session again.
  session_.clear();
}

// An idle consumer registers again and again, which repairs the loss of any last message.
void Consumer::tick() {
  const bool had_traffic = std::exchange(has_traffic_, false);
  has_asked_again_ = false;
  if (state_ == State::failed || !producer_) return;
  if (state_ != State::registered) {
    // The nonce remains, so that an answer counts even if it takes longer than a tick.
    state_ = State::searching;
    output_.send(*producer_, {wire::RegisterConsumer{nonce_}});
  } else if (had_traffic) {
    repair();
  } else {
    register_again();
  }
}

void Consumer::register_again() {
  state_ = State::registering;
  nonce_ = fmt::format("{}-{}", nonce_prefix_, ++registrations_);
  output_.send(*producer_, {wire::RegisterConsumer{nonce_}});
}

void Consumer::receive(const Address& sender, wire::DeliveryCommand command) {
  if (state_ == State::failed || producer_ != sender) return;
  if (auto* message = std::get_if<wire::SequencedMessage>(&command.body))
    on_message(std::move(*message));
  else if (auto* ack = std::get_if<wire::RegistrationAck>(&command.body))
    on_acknowledged(std::move(*ack));
}

void Consumer::on_acknowledged(wire::RegistrationAck ack) {
  if (ack.nonce != nonce_ || ack.next > kMaxFirstNumber) return;
  if (ack.session != session_ || ack.next - 1 > confirmed_) {
    if (state_ == State::registered) return;  // a registration has only one outcome
    begin_session(std::move(ack.session), ack.next - 1);
  }
  state_ = State::registered;
  has_traffic_ = true;
  request(is_idle());
}

void Consumer::begin_session(std::string session, std::int64_t confirmed) {
  session_ = std::move(session);
  confirmed_ = received_ = up_to_ = confirmed;
  complete_.clear();
  chunks_.clear();
  early_.clear();
  if (taken_ == Taken::current) taken_ = Taken::of_ended_session;
}

// -- messages

void Consumer::on_message(wire::SequencedMessage message) {
  if (message.session != session_ || message.number > up_to_) return;
  has_traffic_ = true;
  if (message.number <= confirmed_) return flush();
  if (message.number <= received_) return;
  if (message.number != received_ + 1) {
    early_.try_emplace(message.number, std::move(message));
    return repair();
  }
  Status legal = append(std::move(message));
  while (legal && !early_.empty() && early_.begin()->first == received_ + 1)
    legal = append(std::move(early_.extract(early_.begin()).mapped()));
  if (legal) return repair();
  state_ = State::failed;
  failure_ = std::move(legal).error();
}

Status Consumer::append(wire::SequencedMessage part) {
  if (part.is_first != chunks_.empty() || (!part.is_first && part.id != chunks_.front().id))
    return fail(ErrorCode::invalid_message,
                fmt::format("the producer has sent the chunks of message {} out of sequence, at "
                            "number {}",
                            part.id, part.number));
  if (!part.is_last && std::ssize(chunks_) + 1 >= window_)
    return fail(ErrorCode::invalid_message,
                fmt::format("message {} has more chunks than the window of {}; increase the window "
                            "or the size of chunks",
                            part.id, window_));
  ++received_;
  if (part.is_first && part.is_last) {
    complete_.push_back({std::move(part.id), std::move(part.payload), received_});
  } else if (chunks_.emplace_back(std::move(part)).is_last) {
    complete_.push_back({chunks_.front().id, join_chunks(chunks_), received_});
    chunks_.clear();
  }
  return {};
}

std::optional<Consumer::Received> Consumer::take() {
  if (state_ == State::failed || taken_ != Taken::none || complete_.empty()) return std::nullopt;
  Received next = std::move(complete_.front());
  complete_.pop_front();
  taken_ = Taken::current;
  taken_number_ = next.number;
  return next;
}

void Consumer::confirm() {
  GOAKT_ASSERT(taken_ != Taken::none);
  if (std::exchange(taken_, Taken::none) == Taken::of_ended_session) return request(true);
  confirmed_ = taken_number_;
  has_asked_again_ = false;
  if (is_stuck())
    repair();
  else if (up_to_ - confirmed_ <= window_ / 2)
    request(false);
  else if (is_idle())
    flush();
}

std::size_t Consumer::buffered() const {
  return complete_.size() + chunks_.size() + early_.size();
}

// -- demand

bool Consumer::is_idle() const {
  return taken_ == Taken::none && complete_.empty();
}

// GoAkt's producer sends the chunks that exceeded the demand only when it is asked to resend.
bool Consumer::is_stuck() const {
  return is_idle() && (!early_.empty() || (!chunks_.empty() && received_ == up_to_));
}

void Consumer::repair() {
  if (is_stuck() && !std::exchange(has_asked_again_, true)) request(true);
}

// A worker that is still busy with a message of an ended session must not attract further ones.
void Consumer::request(bool resend) {
  if (taken_ == Taken::of_ended_session) return flush();
  if (session_.empty()) return;
  up_to_ = confirmed_ + window_;
  output_.send(*producer_, {wire::DeliveryRequest{session_, nonce_, confirmed_, up_to_, resend}});
}

void Consumer::flush() {
  if (!session_.empty())
    output_.send(*producer_, {wire::DeliveryAck{session_, nonce_, confirmed_}});
}

}  // namespace goakt::reliable
