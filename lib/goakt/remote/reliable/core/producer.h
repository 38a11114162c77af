#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/delivery_commands.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace goakt::reliable {

// The state machine of a producer in reliable delivery
// (docs/internals/protocols.md#reliable-delivery), without I/O. This class calls its consumers
// "workers".
//
// Messages wait in one queue, and are distributed round robin to the workers that have asked for
// more. Each worker has its own sequence numbers, and a session id that identifies this numbering.
// When a worker is removed, its unconfirmed messages return to the front of the queue.
//
// A flow without Options::is_work_pulling is point-to-point. It has a single worker, which is
// removed only when a new consumer registers in its place. Not thread-safe.
class Producer {
 public:
  // Same as GoAkt.
  static constexpr std::int64_t kMaxWindow = 10'000;
  static constexpr std::size_t kMaxChunkBytes = (16 << 20) - (64 << 10);

  static constexpr std::size_t kMaxWorkers = 1024;
  static constexpr std::size_t kMaxIdBytes = 1024;

  struct Options {
    bool is_work_pulling = false;
    std::size_t chunk_bytes = kMaxChunkBytes;  // with work pulling, the limit of a message
    // No further message is wanted while the unconfirmed ones have this size.
    std::size_t max_bytes = 64 << 20;
    // With work pulling, a worker is removed if it does not answer, or confirms none of its
    // messages, for this long.
    Duration max_silence = std::chrono::seconds(10);
    std::optional<Duration> confirm_deadline = {};
  };

  // The callback interface through which a Producer sends protocol commands to its consumers, and
  // reports events such as confirmations. An implementation must not call back into the Producer.
  class Output {
   public:
    virtual ~Output() = default;
    // The command may be lost.
    virtual void send(const Address& to, wire::DeliveryCommand command) = 0;
    // Called once for each produced message.
    virtual void confirmed(std::string_view id) = 0;
    // A worker was silent, missed the deadline or broke the protocol. It may register again.
    virtual void dismissed(std::string_view worker, const Error& reason) = 0;
  };

  struct Item {
    std::string id;
    std::string frame;
  };

  struct Statistics {
    std::size_t workers = 0;
    std::size_t unconfirmed = 0;  // messages, including those in the pool
    std::size_t bytes = 0;        // of those
  };

  // `session` must differ for each producer that is ever created.
  Producer(std::string session, Options options, Output& output);

  // Returns true if a message would be sent at once. To produce only then bounds the memory.
  bool wants_message() const;

  // Returns the number of messages that wait for demand.
  std::size_t pooled() const { return pool_.size(); }

  // Errors: failure(); invalid_message, which does not affect the flow, if the id is invalid, the
  // frame is empty, or it has more chunks than fit into the consumer's window.
  [[nodiscard]] Status produce(std::string id, std::string frame, TimePoint now);

  // Returns false, and does nothing, for the registration of an unknown sender. The caller then
  // verifies the sender and calls admit().
  bool receive(const Address& sender, const wire::DeliveryCommand& command, TimePoint now);
  // `sender` is the current controller of the consumer `name`. It replaces an earlier one.
  void admit(const Address& sender, std::string name, std::string nonce, TimePoint now);
  // A worker's controller has stopped. Without this call, it takes `max_silence` to notice.
  void on_terminated(const Address& controller, TimePoint now);
  // Call it several times within `max_silence` and `confirm_deadline`.
  void tick(TimePoint now);

  // The consumer of a point-to-point flow has broken the protocol. Nothing is sent any more.
  const std::optional<Error>& failure() const { return failure_; }

  // Returns the messages that are not confirmed; in their order, if the flow is point-to-point.
  std::vector<std::shared_ptr<const Item>> unconfirmed() const;
  Statistics statistics() const;

 private:
  // A whole message, or one chunk of a large message. Each Part gets its own sequence number.
  struct Part {
    std::shared_ptr<const Item> item;
    std::size_t offset;
  };

  // The producer's state for one consumer. Invariant: confirmed <= sent <= min(last(), up_to).
  struct Worker {
    Address address;
    std::string name;
    std::string session;
    std::string nonce;
    std::int64_t confirmed;
    std::int64_t sent;
    std::int64_t up_to;
    std::int64_t window = 0;
    std::deque<Part> parts = {};  // from confirmed + 1
    TimePoint heard_at;
    TimePoint waits_since = {};  // for the next confirmation

    std::int64_t last() const { return confirmed + std::ssize(parts); }

    bool has_demand() const { return last() < up_to; }

    const Part& part(std::int64_t number) const {
      return parts[static_cast<std::size_t>(number - confirmed - 1)];
    }
  };

  Status check_message(std::string_view id, std::string_view frame) const;
  std::int64_t parts_of(std::string_view frame) const;
  bool ends_message(const Part& part) const;
  void acknowledge(const Worker& worker);
  Status on_request(Worker& worker, const wire::DeliveryRequest& request, TimePoint now);
  Status confirm(Worker& worker, std::int64_t number, TimePoint now);
  void distribute(TimePoint now);
  void transmit(Worker& worker);
  void dismiss(Worker& worker, Error reason);
  void remove(Worker& worker);

  const std::string session_;
  const Options options_;
  Output& output_;

  std::deque<std::shared_ptr<const Item>> pool_;
  std::unordered_map<Address, Worker> workers_;
  std::deque<Worker*> ready_;  // those with demand, in their turn; empty unless the pool is
  std::uint64_t sessions_ = 0;
  std::int64_t confirmed_parts_ = 0;
  std::size_t unconfirmed_ = 0;
  std::size_t bytes_ = 0;
  std::optional<Error> failure_;
};

}  // namespace goakt::reliable
