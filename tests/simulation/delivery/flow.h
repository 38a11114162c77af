#pragma once

#include "goakt/remote/reliable/core/consumer.h"
#include "goakt/remote/reliable/core/producer.h"
#include "tests/simulation/world.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

// One reliable flow: the real cores, their controllers' lookups, and a network that carries the
// real envelopes. These invariants hold at all times:
//
//   nothing-lost    a message is confirmed only after it was handled
//   intact          it arrives with its own payload
//   in-order        point to point, no message is skipped
//   once            it is handled again only after a crash or the removal of a worker
//   bounded         neither side holds more than the windows and the producer's limit allow
//   never-fails     no fault of the network and no forgery ends the flow
//   healthy-stays   without faults of the network, a worker that is merely slow is not removed
namespace sim::delivery {

using goakt::Address;
using goakt::reliable::Consumer;
using goakt::reliable::Producer;
using goakt::wire::DeliveryCommand;

void require(bool holds, const char* invariant, const std::string& what);

// The probabilities for one kind of envelope.
struct Faults {
  double loss = 0;
  double duplication = 0;
  double lateness = 0;  // by up to several ticks
  double forgery = 0;   // of a harmful copy with a wrong sender, session or nonce
};

class Flow {
 public:
  explicit Flow(std::uint64_t seed);

  // Replaces the producer. Only stored messages survive.
  void restart_producer();
  // Replaces the consumer of this name, if any, as if it had crashed and started elsewhere.
  void start_consumer(const std::string& name);
  void stop_consumer(const std::string& name, bool is_noticed);

  // From now on, this instance of the consumer confirms nothing.
  void hang(const std::string& name) { consumers_.at(name)->hangs = true; }

  // Each side is told that the other has stopped, although it has not.
  void suspect(const std::string& name);
  // A worker takes messages and then requests an illegal range.
  void admit_rogue();

  void set_faults(const std::array<Faults, 5>& faults) { faults_ = faults, is_calm_ = false; }

  // The application produces this many further messages, with pauses of up to `pause`.
  void offer(int messages, Duration pause);

  bool is_done() const { return next_ > last_ && unconfirmed_.empty(); }

  std::uint64_t digest() const { return digest_; }

  World world;
  const std::int64_t window;
  const Producer::Options options;
  const bool stores_messages;
  Duration handling_time{};  // at most

 private:
  struct ProducerProcess final : Producer::Output {
    ProducerProcess(Flow& owner, Address self);
    void send(const Address& to, DeliveryCommand command) override;
    void confirmed(std::string_view id) override;
    void dismissed(std::string_view worker, const goakt::Error& reason) override;

    Flow& flow;
    Address address;
    Producer core;
  };

  struct ConsumerProcess final : Consumer::Output {
    ConsumerProcess(Flow& owner, Address self);
    void send(const Address& to, DeliveryCommand command) override;

    Flow& flow;
    Address address;
    Consumer core;
    bool hangs = false;
  };

  // Runs `step` after the delay, unless the process has ended.
  template <class Process, class Step>
  void later(const std::shared_ptr<Process>& process, Duration delay, Step step);
  void tick(const std::shared_ptr<ProducerProcess>& process);
  void tick(const std::shared_ptr<ConsumerProcess>& process);
  void after_step(const std::shared_ptr<ProducerProcess>& process);
  void after_step(const std::shared_ptr<ConsumerProcess>& process);
  void produce(int number);
  void on_handled(const Consumer::Received& message);
  std::string frame_of(int number) const;
  Address new_address(const std::string& name);

  void send(const Address& from, const Address& to, const DeliveryCommand& command);
  void forge(Address from, const Address& to, DeliveryCommand command);
  void transmit(const Address& from, const Address& to, const DeliveryCommand& command,
                Duration delay);
  void deliver(const Address& from, const Address& to, DeliveryCommand command);
  void verify(const Address& sender, const std::string& nonce);

  std::shared_ptr<ProducerProcess> producer_;
  std::map<std::string, std::shared_ptr<ConsumerProcess>> consumers_;
  std::set<std::string> names_;  // of all consumers so far
  std::array<Faults, 5> faults_ = {};
  std::int32_t ports_ = 0;
  bool is_calm_ = true;
  bool may_repeat_ = false;

  // Messages are numbered from 1, and the number is the id.
  int next_ = 1;
  int last_ = 0;
  Duration pause_{};
  bool is_pausing_ = false;
  std::set<int> unconfirmed_;
  std::set<int> handled_;
  std::set<int> abandoned_;  // by a producer that has not stored them
  std::uint64_t digest_ = 0;
};

}  // namespace sim::delivery
