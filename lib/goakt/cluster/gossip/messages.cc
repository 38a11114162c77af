#include "goakt/cluster/gossip/messages.h"

#include "goakt/base/formats/msgpack.h"
#include "goakt/cluster/gossip/internal/struct_codec.h"

#include <array>
#include <cstddef>

namespace goakt::gossip {

namespace {

using internal::FieldOf;

constexpr bool kOmit = true;

// The fields of each message in the order of their declaration in Go, with their names there.
template <class M>
constexpr std::nullptr_t kFields = nullptr;

template <>
constexpr auto kFields<Ping> = std::array{
    FieldOf<&Ping::seq>::named("SeqNo"),
    FieldOf<&Ping::node>::named("Node"),
    FieldOf<&Ping::source_ip>::named("SourceAddr", kOmit),
    FieldOf<&Ping::source_port>::named("SourcePort", kOmit),
    FieldOf<&Ping::source_node>::named("SourceNode", kOmit),
};

template <>
constexpr auto kFields<IndirectPing> = std::array{
    FieldOf<&IndirectPing::seq>::named("SeqNo"),
    FieldOf<&IndirectPing::target_ip>::named("Target"),
    FieldOf<&IndirectPing::port>::named("Port"),
    FieldOf<&IndirectPing::node>::named("Node"),
    FieldOf<&IndirectPing::nack>::named("Nack"),
    FieldOf<&IndirectPing::source_ip>::named("SourceAddr", kOmit),
    FieldOf<&IndirectPing::source_port>::named("SourcePort", kOmit),
    FieldOf<&IndirectPing::source_node>::named("SourceNode", kOmit),
};

template <>
constexpr auto kFields<Ack> = std::array{
    FieldOf<&Ack::seq>::named("SeqNo"),
    FieldOf<&Ack::payload>::named("Payload"),
};

template <>
constexpr auto kFields<Nack> = std::array{FieldOf<&Nack::seq>::named("SeqNo")};

template <>
constexpr auto kFields<Suspect> = std::array{
    FieldOf<&Suspect::incarnation>::named("Incarnation"),
    FieldOf<&Suspect::node>::named("Node"),
    FieldOf<&Suspect::from>::named("From"),
    FieldOf<&Suspect::refused>::named("Refused", kOmit),
};

template <>
constexpr auto kFields<Dead> = std::array{
    FieldOf<&Dead::incarnation>::named("Incarnation"),
    FieldOf<&Dead::node>::named("Node"),
    FieldOf<&Dead::from>::named("From"),
};

template <>
constexpr auto kFields<Alive> = std::array{
    FieldOf<&Alive::incarnation>::named("Incarnation"),
    FieldOf<&Alive::node>::named("Node"),
    FieldOf<&Alive::ip>::named("Addr"),
    FieldOf<&Alive::port>::named("Port"),
    FieldOf<&Alive::meta>::named("Meta"),
    FieldOf<&Alive::versions>::named("Vsn"),
};

template <>
constexpr auto kFields<ErrorMessage> = std::array{FieldOf<&ErrorMessage::text>::named("Error")};

template <>
constexpr auto kFields<Compressed> = std::array{
    FieldOf<&Compressed::algorithm>::named("Algo"),
    FieldOf<&Compressed::bytes>::named("Buf"),
};

template <>
constexpr auto kFields<PushPullHeader> = std::array{
    FieldOf<&PushPullHeader::nodes>::named("Nodes"),
    FieldOf<&PushPullHeader::user_state_length>::named("UserStateLen"),
    FieldOf<&PushPullHeader::join>::named("Join"),
};

template <>
constexpr auto kFields<PushPullNode> = std::array{
    FieldOf<&PushPullNode::name>::named("Name"),
    FieldOf<&PushPullNode::ip>::named("Addr"),
    FieldOf<&PushPullNode::port>::named("Port"),
    FieldOf<&PushPullNode::meta>::named("Meta"),
    FieldOf<&PushPullNode::incarnation>::named("Incarnation"),
    FieldOf<&PushPullNode::state>::named("State"),
    FieldOf<&PushPullNode::versions>::named("Vsn"),
};

template <>
constexpr auto kFields<UserHeader> = std::array{FieldOf<&UserHeader::length>::named("UserMsgLen")};

template <class M>
constexpr auto kSortedFields = internal::sorted_by_key(kFields<M>);

}  // namespace

template <class M>
Decoded decode(std::string_view body, M& message) {
  message = M{};
  msgpack::Reader from(body);
  if (internal::read_struct(from, kFields<M>, message)) return {true, from.position(), 0};
  return {false, 0, from.needed()};
}

template <class M>
void encode_body(const M& message, std::string& out) {
  msgpack::Writer to(out);
  internal::write_struct(to, kSortedFields<M>, message);
}

#define GOAKT_MESSAGE(M)                                 \
  template Decoded decode<M>(std::string_view body, M&); \
  template void encode_body<M>(const M&, std::string& out);
GOAKT_MESSAGE(Ping)
GOAKT_MESSAGE(IndirectPing)
GOAKT_MESSAGE(Ack)
GOAKT_MESSAGE(Nack)
GOAKT_MESSAGE(Suspect)
GOAKT_MESSAGE(Dead)
GOAKT_MESSAGE(Alive)
GOAKT_MESSAGE(ErrorMessage)
GOAKT_MESSAGE(Compressed)
GOAKT_MESSAGE(PushPullHeader)
GOAKT_MESSAGE(PushPullNode)
GOAKT_MESSAGE(UserHeader)
#undef GOAKT_MESSAGE

std::string encode(const PushPull& state) {
  PushPullHeader header;
  header.join = state.join;
  header.nodes = static_cast<std::int64_t>(state.nodes.size());
  header.user_state_length = static_cast<std::int64_t>(state.user_state.size());
  auto out = encode(header);
  for (const auto& node : state.nodes) encode_body(node, out);
  return out.append(state.user_state);
}

std::string encode(const UserMessage& message) {
  return encode(UserHeader{static_cast<std::int64_t>(message.bytes.size())}).append(message.bytes);
}

}  // namespace goakt::gossip
