#include "tests/simulation/delivery/flow.h"

#include "goakt/remote/wire/sentinel.h"

#include <utility>

namespace sim::delivery {

using namespace std::chrono_literals;
namespace wire = goakt::wire;

namespace {

constexpr std::size_t kChunkBytes = 16;
constexpr std::string_view kRogue = "rogue";

Producer::Options random_options(Rng& random) {
  Producer::Options options{.is_work_pulling = random.chance(0.5), .chunk_bytes = kChunkBytes};
  if (random.chance(0.3)) options.max_bytes = 1 + random.below(200);
  if (options.is_work_pulling && random.chance(0.5)) options.confirm_deadline = 20s;
  return options;
}

}  // namespace

void require(bool holds, const char* invariant, const std::string& what) {
  if (!holds) throw Violation(invariant, what);
}

Flow::Flow(std::uint64_t seed)
    : world(seed),
      window(std::array{1, 2, 3, 8, 50}[world.random().below(5)]),
      options(random_options(world.random())),
      stores_messages(world.random().chance(0.5)) {}

Address Flow::new_address(const std::string& name) {
  return Address({.system = "sim", .host = "host", .port = ++ports_, .name = name});
}

template <class Process, class Step>
void Flow::later(const std::shared_ptr<Process>& process, Duration delay, Step step) {
  world.after(delay, [this, weak = std::weak_ptr(process), step] {
    if (const auto alive = weak.lock()) {
      step(alive);
      after_step(alive);
    }
  });
}

// -- the producer

Flow::ProducerProcess::ProducerProcess(Flow& owner, Address self)
    : flow(owner), address(std::move(self)), core(address.text(), owner.options, *this) {}

void Flow::ProducerProcess::send(const Address& to, DeliveryCommand command) {
  flow.send(address, to, command);
}

void Flow::ProducerProcess::confirmed(std::string_view id) {
  const int number = std::stoi(std::string(id));
  require(flow.handled_.contains(number), "nothing-lost", std::string(id) + " was never handled");
  require(flow.unconfirmed_.erase(number) == 1, "once", std::string(id) + " was confirmed twice");
}

void Flow::ProducerProcess::dismissed(std::string_view worker, const goakt::Error& reason) {
  flow.may_repeat_ = true;
  require(worker == kRogue || reason.is(goakt::ErrorCode::request_timeout), "never-fails",
          reason.message());
  require(!flow.is_calm_, "healthy-stays", reason.message());
}

void Flow::restart_producer() {
  if (producer_) may_repeat_ = true, is_calm_ = false;
  producer_ = std::make_shared<ProducerProcess>(*this, new_address("producer"));
  if (!stores_messages) abandoned_.merge(unconfirmed_);
  for (const int number : unconfirmed_) produce(number);
  tick(producer_);
}

void Flow::tick(const std::shared_ptr<ProducerProcess>& process) {
  process->core.tick(world.now());
  later(process, 500ms, [this](const auto& self) { tick(self); });
}

void Flow::offer(int messages, Duration pause) {
  last_ += messages;
  pause_ = pause;
  after_step(producer_);
}

// Point to point, every fourth message has chunks, up to a whole window of them.
std::string Flow::frame_of(int number) const {
  Rng random(static_cast<std::uint64_t>(number));
  const bool is_large = !options.is_work_pulling && random.chance(0.25);
  const auto chunks = is_large ? static_cast<std::size_t>(window) : 1;
  std::string frame(1 + random.below(chunks * kChunkBytes), '\0');
  for (char& byte : frame) byte = static_cast<char>(random());
  return frame;
}

void Flow::produce(int number) {
  const auto produced =
      producer_->core.produce(std::to_string(number), frame_of(number), world.now());
  require(produced.has_value(), "never-fails", "a message was refused");
}

void Flow::after_step(const std::shared_ptr<ProducerProcess>& process) {
  Producer& core = process->core;
  if (core.failure()) throw Violation("never-fails", core.failure()->message());
  while (next_ <= last_ && !is_pausing_ && core.wants_message()) {
    require(core.statistics().bytes < options.max_bytes, "bounded", "too many bytes");
    unconfirmed_.insert(next_);
    produce(next_++);
    if (pause_ == Duration{}) continue;
    is_pausing_ = true;
    world.after(world.up_to(pause_), [this] { is_pausing_ = false, after_step(producer_); });
  }
  require(core.statistics().unconfirmed == unconfirmed_.size(), "nothing-lost", "a wrong count");
  require(std::ssize(unconfirmed_) <= window * std::ssize(names_), "bounded", "too many messages");
}

// -- consumers

Flow::ConsumerProcess::ConsumerProcess(Flow& owner, Address self)
    : flow(owner), address(std::move(self)), core(address.text(), owner.window, *this) {}

void Flow::ConsumerProcess::send(const Address& to, DeliveryCommand command) {
  flow.send(address, to, command);
}

void Flow::start_consumer(const std::string& name) {
  stop_consumer(name, false);
  names_.insert(name);
  tick(consumers_[name] = std::make_shared<ConsumerProcess>(*this, new_address(name)));
}

void Flow::stop_consumer(const std::string& name, bool is_noticed) {
  const auto stopped = consumers_.extract(name);
  if (stopped.empty()) return;
  may_repeat_ = true, is_calm_ = false;
  if (!is_noticed) return;
  stopped.mapped()->core.flush();
  later(producer_, world.up_to(1s), [this, address = stopped.mapped()->address](const auto& self) {
    self->core.on_terminated(address, world.now());
  });
}

void Flow::suspect(const std::string& name) {
  const auto consumer = consumers_.find(name);
  if (consumer == consumers_.end()) return;
  may_repeat_ = true, is_calm_ = false;
  if (world.random().chance(0.7))
    producer_->core.on_terminated(consumer->second->address, world.now());
  if (world.random().chance(0.5)) consumer->second->core.on_terminated(producer_->address);
}

void Flow::admit_rogue() {
  is_calm_ = false;
  names_.emplace(kRogue);
  producer_->core.admit(new_address(std::string(kRogue)), std::string(kRogue), "n", world.now());
}

// The answer of a lookup may be out of date when it arrives.
void Flow::tick(const std::shared_ptr<ConsumerProcess>& process) {
  process->core.tick();
  if (process->core.state() == Consumer::State::searching)
    later(process, world.up_to(500ms),
          [found = producer_->address](const auto& self) { self->core.on_found(found); });
  later(process, 2s, [this](const auto& self) { tick(self); });
}

void Flow::after_step(const std::shared_ptr<ConsumerProcess>& process) {
  Consumer& core = process->core;
  if (core.state() == Consumer::State::failed)
    throw Violation("never-fails", core.failure().message());
  require(std::cmp_less_equal(core.buffered(), window), "bounded", "the consumer holds too much");
  const auto message = core.take();
  if (!message || process->hangs) return;
  later(process, world.up_to(handling_time), [this, message](const auto& self) {
    on_handled(*message);
    self->core.confirm();
  });
}

void Flow::on_handled(const Consumer::Received& message) {
  const int number = std::stoi(message.id);
  require(message.frame.view == frame_of(number), "intact", message.id);
  require(handled_.insert(number).second || may_repeat_, "once", message.id);
  require(options.is_work_pulling || number == 1 || handled_.contains(number - 1) ||
              abandoned_.contains(number - 1),
          "in-order", message.id);
  digest_ = digest_ * 31 + static_cast<std::uint64_t>(world.now().time_since_epoch().count());
}

// -- the network

void Flow::send(const Address& from, const Address& to, const DeliveryCommand& command) {
  const Faults& faults = faults_[command.body.index()];
  Rng& random = world.random();
  if (random.chance(faults.forgery)) forge(from, to, command);
  int copies = random.chance(faults.duplication) ? 2 : 1;
  if (random.chance(faults.loss)) --copies;
  while (copies-- > 0)
    transmit(from, to, command, 1ms + (random.chance(faults.lateness) ? world.up_to(6s) : 0s));
}

// The copy arrives before the original, and would lose or corrupt messages if it were believed.
void Flow::forge(Address from, const Address& to, DeliveryCommand command) {
  std::vector<std::string*> secrets;
  if (auto* message = std::get_if<wire::SequencedMessage>(&command.body)) {
    message->payload = wire::SharedBytes::of("forged");
    secrets = {&message->session};
  } else if (auto* answer = std::get_if<wire::RegistrationAck>(&command.body)) {
    answer->next += 1;
    secrets = {&answer->nonce};
  } else if (auto* request = std::get_if<wire::DeliveryRequest>(&command.body)) {
    request->confirmed += 1;
    request->up_to += world.random().chance(0.5) ? 1 : 20'000;
    secrets = {&request->session, &request->nonce};
  } else if (auto* ack = std::get_if<wire::DeliveryAck>(&command.body)) {
    ack->confirmed += 1;
    secrets = {&ack->session, &ack->nonce};
  }
  if (const auto wrong = world.random().below(secrets.size() + 1); wrong < secrets.size())
    *secrets[wrong] = "forged";
  else
    from = new_address(std::string(from.name()));
  transmit(from, to, command, {});
}

void Flow::transmit(const Address& from, const Address& to, const DeliveryCommand& command,
                    Duration delay) {
  const auto payload = wire::encode(command);
  require(payload.has_value(), "never-fails", "an invalid command");
  world.after(delay, [this, from, to, bytes = payload->to_string()] {
    deliver(from, to, std::get<DeliveryCommand>(wire::parse_sentinel(bytes).value()));
  });
}

void Flow::deliver(const Address& from, const Address& to, DeliveryCommand command) {
  if (to == producer_->address) {
    if (!producer_->core.receive(from, command, world.now()))
      verify(from, std::get<wire::RegisterConsumer>(command.body).nonce);
    after_step(producer_);
  } else if (const auto found = consumers_.find(std::string(to.name()));
             found != consumers_.end() && found->second->address == to) {
    found->second->core.receive(from, std::move(command));
    after_step(found->second);
  } else if (const auto* ack = std::get_if<wire::RegistrationAck>(&command.body);
             ack != nullptr && to.name() == kRogue && ack->nonce == "n") {
    wire::DeliveryRequest request{ack->session, "n", ack->next - 1, ack->next - 1 + window};
    transmit(to, from, {request}, {});
    (world.random().chance(0.5) ? request.confirmed : request.up_to) += 20'000;
    request.up_to += 20'000;
    transmit(to, from, {request}, world.up_to(1s));
  }
}

void Flow::verify(const Address& sender, const std::string& nonce) {
  const std::string name(sender.name());
  const auto found = consumers_.find(name);
  if (found == consumers_.end() || found->second->address != sender) return;
  later(producer_, world.up_to(500ms), [this, sender, name, nonce](const auto& self) {
    self->core.admit(sender, name, nonce, world.now());
  });
}

}  // namespace sim::delivery
