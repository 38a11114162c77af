// Passes arbitrary bytes to one side of a duplex connection: a handshake, if they begin with one,
// and then frames. The effect must not depend on how the stream is split, and every message that
// arrives must be able to cross a connection unchanged. The first byte selects the role and the
// size of the pieces.

#include "goakt/remote/duplex/channel.h"
#include "tests/fuzz/driver.h"

#include <string>
#include <string_view>
#include <vector>

namespace duplex_fuzz {

namespace {

using namespace goakt;
using namespace goakt::duplex;
using fuzz::require;

constexpr std::size_t kEverything = 1 << 30;

std::vector<std::string> fields_of(const duplex::Message& message) {
  return {std::to_string(message.correlation), std::string(message.sender),
          std::string(message.receiver),       std::string(message.type),
          std::string(message.metadata),       std::string(message.payload)};
}

// Records what it receives, and passes each message on to `next`, if there is one.
struct Side final : Receiver {
  Side(Role role, const Hello& agreed) : channel(role, agreed, 64) {}

  void on_message(const duplex::Message& message, std::size_t cost) override {
    messages.push_back(fields_of(message));
    channel.grant(cost);
    if (next == nullptr) return;
    auto owner = net::Bytes::own(std::string(message.payload));
    duplex::Message copy = message;
    copy.payload = owner.view();
    require(next->send(copy, std::move(owner), Order::keep).has_value());
  }

  void on_tells(const wire::Batch& tells, const duplex::Message&, std::size_t cost) override {
    for (const wire::RemoteMessage& tell : tells.messages) {
      others.append(tell.sender).append(tell.receiver).append(tell.payload);
      for (const wire::Header& header : tells.headers_of(tell))
        others.append(header.key).append(header.value);
    }
    channel.grant(cost);
  }

  void on_error(std::uint64_t, const wire::RemoteError& error) override { others += error.message; }

  // Returns false if the connection must be closed.
  bool receive(std::string_view stream, std::size_t piece) {
    std::string unread;
    for (std::size_t at = 0; at < stream.size(); at += piece) {
      unread += stream.substr(at, piece);
      const auto consumed = channel.receive(unread, *this);
      if (!consumed) return false;
      unread.erase(0, *consumed);
    }
    return true;
  }

  std::string output() { return std::string(channel.take_output(kEverything).view()); }

  Channel channel;
  Channel* next = nullptr;
  std::vector<std::vector<std::string>> messages;
  std::string others;
};

// Removes a valid HELLO from the stream, and returns the parameters of the connection.
Hello handshake(std::string_view& stream) {
  const auto frame = duplex::next_frame(stream, kMaxHelloSize);
  if (!frame || !*frame) return {};
  const auto theirs = parse_hello(**frame, FrameType::hello);
  if (!theirs) return {};
  stream.remove_prefix((*frame)->size());
  return negotiate({.is_goaktd = true}, *theirs);
}

}  // namespace

int test_input(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const Role role = data[0] % 2 == 0 ? Role::acceptor : Role::dialer;
  std::string_view stream(reinterpret_cast<const char*>(data) + 1, size - 1);
  const Hello agreed = handshake(stream);

  // Before the revision of batches, their type is that of an ordinary message.
  const Hello onward{.revision = kCreditsRevision, .window = kEverything};
  Channel sender(role == Role::acceptor ? Role::dialer : Role::acceptor, onward, 64);
  Side whole(role, agreed);
  Side split(role, agreed);
  whole.next = &sender;
  require(whole.receive(stream, kEverything) == split.receive(stream, data[0] / 2U + 1));
  require(whole.messages == split.messages && whole.others == split.others);
  require(whole.output() == split.output());

  Side last(role, onward);
  require(last.receive(sender.take_output(kEverything).view(), kEverything));
  require(last.messages == whole.messages);
  return 0;
}

const fuzz::Registration registration("duplex", test_input);

}  // namespace duplex_fuzz
