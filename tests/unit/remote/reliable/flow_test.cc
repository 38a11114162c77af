#include "goakt/remote/reliable/core/consumer.h"
#include "goakt/remote/reliable/core/producer.h"

#include <doctest/doctest.h>

#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace flow_test {

using namespace goakt;
using namespace std::chrono_literals;
using reliable::Consumer;
using reliable::Producer;
using wire::DeliveryCommand;
using Texts = std::vector<std::string>;

Address address_of(std::string_view name) {
  return Address({.system = "test", .host = "host", .port = 1, .name = name});
}

bool mentions(const Error& error, std::string_view text) {
  return error.message().find(text) != std::string::npos;
}

// A producer and a consumer, and the commands that are on their way between them.
struct Pair final : Producer::Output, Consumer::Output {
  struct Sent {
    Address to;
    DeliveryCommand command;
  };

  explicit Pair(std::int64_t window, Producer::Options options = {})
      : producer("session", options, *this), consumer("nonce", window, *this) {
    consumer.on_found(producer_address);
  }

  void send(const Address& to, DeliveryCommand command) override {
    if (const auto* request = std::get_if<wire::DeliveryRequest>(&command.body))
      last_request = *request;
    network.push_back({to, std::move(command)});
  }

  void confirmed(std::string_view id) override { confirmations.emplace_back(id); }

  void dismissed(std::string_view worker, const Error&) override {
    dismissals.emplace_back(worker);
  }

  void deliver(Sent sent) {
    if (sent.to == consumer_address)
      consumer.receive(producer_address, std::move(sent.command));
    else if (sent.to == producer_address && !producer.receive(consumer_address, sent.command, now))
      producer.admit(consumer_address, "consumer",
                     std::get<wire::RegisterConsumer>(sent.command.body).nonce, now);
  }

  // Runs until nothing happens without a tick.
  void run() {
    while (true) {
      for (; produced < offered.size() && producer.wants_message(); ++produced)
        REQUIRE(producer.produce(std::to_string(produced), offered[produced], now));
      if (auto message = confirms ? consumer.take() : std::nullopt) {
        handled.emplace_back(message->frame.view);
        consumer.confirm();
        continue;
      }
      if (network.empty()) return;
      Sent sent = std::move(network.front());
      network.pop_front();
      carry(std::move(sent));
    }
  }

  void tick() {
    now += 2s;
    producer.tick(now);
    consumer.tick();
    run();
  }

  // Sends a message of the current session to the consumer.
  void inject(std::string id, std::int64_t number, bool is_first, bool is_last) {
    consumer.receive(producer_address,
                     {wire::SequencedMessage{last_request.session, std::move(id), number,
                                             wire::SharedBytes::of("x"), is_first, is_last}});
  }

  const Address producer_address = address_of("producer");
  const Address consumer_address = address_of("consumer");
  TimePoint now;
  std::deque<Sent> network;
  std::function<void(Sent)> carry = [this](Sent sent) { deliver(std::move(sent)); };
  wire::DeliveryRequest last_request;
  Texts offered, handled, confirmations, dismissals;
  std::size_t produced = 0;
  bool confirms = true;
  Producer producer;
  Consumer consumer;
};

TEST_CASE("messages arrive in order and once, whichever command is lost, repeated or overtaken") {
  enum Fault { lost, repeated, overtaken };

  for (const Fault fault : {lost, repeated, overtaken}) {
    for (int victim = 0, commands = 1; victim < commands; ++victim) {
      INFO("fault ", fault, " at command ", victim);
      Pair pair(4, {.chunk_bytes = 2});
      pair.offered = {"a", "b", "chunked", "c", "d", "again", "e", "f"};
      commands = 0;
      pair.carry = [&](Pair::Sent sent) {
        const bool is_hit = commands++ == victim;
        if (is_hit && fault != lost) pair.network.push_back(sent);
        if (!is_hit || fault == repeated) pair.deliver(std::move(sent));
      };
      pair.run();
      for (int i = 0; i < 4; ++i) pair.tick();
      CHECK(pair.handled == pair.offered);
      CHECK(pair.confirmations == Texts{"0", "1", "2", "3", "4", "5", "6", "7"});
    }
  }
}

TEST_CASE("a consumer that does not confirm stops the producer after exactly one window") {
  for (const std::int64_t window : {1, 50}) {
    Pair pair(window);
    pair.offered.resize(200, "x");
    pair.confirms = false;
    for (int i = 0; i < 20; ++i) pair.tick();
    CHECK(std::cmp_equal(pair.produced, window));
    pair.confirms = true;
    pair.run();
    CHECK(pair.confirmations.size() == 200);
  }
}

TEST_CASE("a producer wants no message while the unconfirmed ones are too large") {
  Pair pair(50, {.max_bytes = 25});
  pair.offered.resize(20, std::string(10, 'x'));
  pair.confirms = false;
  pair.run();
  CHECK(pair.produced == 3);
  pair.confirms = true;
  pair.run();
  CHECK(pair.confirmations.size() == 20);
}

TEST_CASE("the successor of a consumer gets the unconfirmed messages with their ids and numbers") {
  Pair pair(4);
  pair.offered = {"a", "b"};
  pair.run();
  pair.confirms = false;
  pair.offered = {"a", "b", "c", "d"};
  pair.run();

  const Address successor = address_of("successor");
  pair.producer.admit(successor, "consumer", "n", pair.now);
  const auto ack = std::get<wire::RegistrationAck>(pair.network.back().command.body);
  CHECK(ack.next == 3);
  pair.network.clear();
  pair.producer.receive(successor, {wire::DeliveryRequest{ack.session, "n", 2, 6, true}}, pair.now);
  REQUIRE(pair.network.size() == 2);
  const auto& last = std::get<wire::SequencedMessage>(pair.network.back().command.body);
  CHECK(last.id == "3");
  CHECK(last.number == 4);
  CHECK(pair.producer.statistics().workers == 1);
}

TEST_CASE("commands with a wrong sender, session or nonce change nothing") {
  Pair pair(4);
  pair.offered = {"a"};
  pair.confirms = false;
  pair.run();
  const std::string session = pair.last_request.session, nonce = pair.last_request.nonce;
  const Address stranger = address_of("stranger");

  const auto forge = [&](const Address& sender, const std::string& s, const std::string& n) {
    pair.producer.receive(sender, {wire::DeliveryAck{s, n, 1}}, pair.now);
    pair.producer.receive(sender, {wire::DeliveryRequest{s, n, 9, 99'999, true}}, pair.now);
  };
  forge(stranger, session, nonce);
  forge(pair.consumer_address, "other", nonce);
  forge(pair.consumer_address, session, "other");
  CHECK(!pair.producer.receive(stranger, {wire::RegisterConsumer{"n"}}, pair.now));

  const auto payload = wire::SharedBytes::of("forged");
  pair.consumer.receive(stranger, {wire::SequencedMessage{session, "m", 2, payload}});
  pair.consumer.receive(pair.producer_address, {wire::SequencedMessage{"other", "m", 2, payload}});
  pair.consumer.receive(pair.producer_address, {wire::SequencedMessage{session, "m", 5, payload}});
  pair.consumer.receive(stranger, {wire::RegistrationAck{"other", 9, nonce}});
  pair.consumer.receive(pair.producer_address, {wire::RegistrationAck{"other", 9, "other"}});

  CHECK(pair.network.empty());
  CHECK(pair.confirmations.empty());
  CHECK(!pair.producer.failure());
  CHECK(pair.consumer.buffered() == 1);
}

TEST_CASE("an illegal range fails a point-to-point flow, but only removes a worker") {
  // Too large a window, a number that was not sent, and the first chunk of a message.
  using Range = std::pair<std::int64_t, std::int64_t>;
  for (const auto& [confirmed, up_to] : {Range{0, 10'001}, Range{3, 4}, Range{1, 4}}) {
    for (const bool is_work_pulling : {false, true}) {
      if (is_work_pulling && confirmed == 1) continue;
      Pair pair(4, {.is_work_pulling = is_work_pulling, .chunk_bytes = 1});
      pair.offered = {is_work_pulling ? "a" : "ab"};
      pair.confirms = false;
      pair.run();
      wire::DeliveryRequest request = pair.last_request;
      request.confirmed = confirmed;
      request.up_to = up_to;
      pair.producer.receive(pair.consumer_address, {request}, pair.now);
      CHECK(pair.producer.failure().has_value() == !is_work_pulling);
      CHECK(pair.dismissals.size() == (is_work_pulling ? 1 : 0));
      CHECK(pair.producer.unconfirmed().size() == 1);

      pair.tick();
      pair.tick();
      pair.confirms = true;
      pair.run();
      CHECK(pair.confirmations.size() == (is_work_pulling ? 1 : 0));
    }
  }
}

TEST_CASE("a worker that answers but never confirms loses its messages at the deadline") {
  Pair pair(4, {.is_work_pulling = true, .confirm_deadline = 30s});
  pair.offered = {"a"};
  pair.confirms = false;
  pair.run();
  for (int i = 0; i < 14; ++i) pair.tick();
  CHECK(pair.dismissals.empty());
  pair.tick();
  CHECK(pair.dismissals == Texts{"consumer"});
}

TEST_CASE("a message of 20 MiB arrives in chunks, and one with too many chunks is refused") {
  Pair pair(20, {.chunk_bytes = 1 << 20});
  pair.offered = {"small", std::string(20 << 20, 'x')};
  pair.offered[1].back() = 'y';
  pair.run();
  CHECK((pair.handled == pair.offered));

  const Status refused = pair.producer.produce("big", pair.offered[1] + "z", pair.now);
  REQUIRE(!refused);
  CHECK(mentions(refused.error(), "big needs 21 chunks, but the consumer's window is 20"));
  CHECK(!pair.producer.failure());
}

TEST_CASE("a message needs an id that can be sent") {
  Pair pair(1);
  CHECK(!pair.producer.produce(" ", "x", pair.now));
  CHECK(!pair.producer.produce("\xff", "x", pair.now));
  CHECK(!pair.producer.produce(std::string(1025, 'i'), "x", pair.now));
}

TEST_CASE("work pulling refuses a message that would need chunks") {
  Pair pair(4, {.is_work_pulling = true, .chunk_bytes = 1});
  CHECK(pair.producer.produce("m", "a", pair.now));
  CHECK(!pair.producer.produce("m", "ab", pair.now));
}

TEST_CASE("a consumer fails on chunks that cannot form a message") {
  Pair pair(3);
  pair.run();
  std::string_view reason = "out of sequence";
  SUBCASE("no first chunk") {
    pair.inject("m", 1, false, true);
  }
  SUBCASE("another id") {
    pair.inject("m", 1, true, false);
    pair.inject("other", 2, false, true);
  }
  SUBCASE("a whole message in between") {
    pair.inject("m", 2, true, true);
    pair.inject("m", 1, true, false);
  }
  SUBCASE("more than a window") {
    for (int number = 1; number <= 3; ++number) pair.inject("m", number, number == 1, false);
    reason = "more chunks than the window of 3";
  }
  REQUIRE(pair.consumer.state() == Consumer::State::failed);
  CHECK(mentions(pair.consumer.failure(), reason));
}

}  // namespace flow_test
