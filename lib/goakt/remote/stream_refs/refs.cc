#include "goakt/remote/stream_refs/refs.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/base/limits.h"
#include "goakt/base/random.h"
#include "goakt/base/text.h"
#include "goakt/remote/client_remote_nodes.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/stream_refs/drain.h"
#include "goakt/remote/stream_refs/reader.h"
#include "goakt/remote/stream_refs/writer.h"
#include "goakt/remote/wire/stream_messages.h"
#include "goakt/stream/buffers.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/detail/sinks.h"
#include "goakt/stream/runtime/stream_actor.h"
#include "goakt/stream/sources.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

// Spawns the ends of streams, and connects them with the actors that use them.

namespace goakt::stream_refs {

namespace {

constexpr std::size_t kMaxEnds = 131'072;

// Spawns an end under a free name with that prefix. It waits for Start.
template <class End, class... Args>
Result<Pid> spawn_end(ActorSystem& system, std::string_view prefix, Args&&... args) {
  static const auto supervisor =
      std::make_shared<const Supervisor>(Supervisor().any_error(Directive::stop));
  if (at_limit(Limit::stream_ends, StreamEnd::count() >= kMaxEnds))
    return fail(ErrorCode::overloaded, "this node has too many streams between actors");
  std::string name;
  do {
    const auto id = static_cast<std::uint32_t>(Rng::local()());
    name = std::string(prefix) + hex_encode({reinterpret_cast<const char*>(&id), sizeof id});
  } while (LocalActors(system).find({}, name));
  SpawnOptions options{.supervisor = supervisor,
                       .reentrancy = Reentrancy{ReentrancyMode::allow_all},
                       .keep_on_restart = true,
                       .unique = true};
  return internal::spawn_local<End>(system, name, std::move(options), std::forward<Args>(args)...);
}

StreamRef reference_to(const Pid& endpoint, const MessageType* type) {
  const SystemOptions& node = RemoteAccess(*endpoint.system()).options();
  return {endpoint.name(), node.host, node.port, type != nullptr ? type->name : "any"};
}

// The consumer's side of a Reader. Destroying it cancels the writer. So does a drain of the
// consumer's stream, but the elements that have arrived still pass: the writer may rely on them.
struct Intake final : internal::Drainable {
  ~Intake() override { buffer.bell.close(); }

  void drain() override {
    buffer.batches.close();
    buffer.bell.close();
  }

  const Reader::Buffer buffer;
};

Result<Pid> start_reader(ActorSystem& system, const std::optional<StreamRef>& source,
                         const MessageType* type, const Intake& intake) {
  if (source) GOAKT_CHECK(internal::check_stream_ref(*source, internal::RefKind::source));
  const std::string_view prefix = source ? wire::kSourceSubscriber : wire::kSinkEndpoint;
  GOAKT_TRY(const Pid reader, spawn_end<Reader>(system, prefix, source, type, intake.buffer));
  GOAKT_CHECK(reader.tell(StreamEnd::Start()));
  return reader;
}

// With a source, it first subscribes. The Reader of a sink exists already.
Stream<Message> consume(std::shared_ptr<Intake> intake, std::optional<StreamRef> source,
                        const MessageType* type) {
  ReceiveContext& ctx = co_await current_context;
  if (source) GOAKT_CO_CHECK(start_reader(ctx.system(), source, type, *intake));
  Stream<Elements> batches = intake->buffer.batches.read();
  while (Elements* const batch = co_await batches.next(ctx)) {
    Ack ring;
    static_cast<void>(intake->buffer.bell.try_push(ring));
    for (Message& element : *batch) co_yield element;
  }
  co_return batches.status();
}

Result<Pid> spawn_source(ActorSystem& system, Stream<Message> source) {
  GOAKT_CHECK(internal::prepare_transfer(source));
  return spawn_end<Writer>(system, wire::kSourceEndpoint, std::move(source));
}

// A chunk has the size of a batch.
Stream<Elements> chunked(const ActorSystem& system, Stream<Message> source) {
  return internal::batched(
      std::move(source), Batch::kMaxBytes, Duration::zero(),
      [client = remote::ClientRemoteNodes::client_of(system)](const Message& element) {
        return weight_of(element, client ? &client->serializers() : nullptr);
      });
}

Stream<Message> unchunked(Stream<Elements> chunks) {
  ReceiveContext& ctx = co_await current_context;
  while (Elements* const chunk = co_await chunks.next(ctx))
    for (Message& element : *chunk) co_yield element;
  co_return chunks.status();
}

}  // namespace

void drain_endpoints(ActorSystem& system) {
  constexpr std::size_t kPage = 4'096;
  if (StreamEnd::count() == 0) return;
  std::uint64_t cursor = 0;
  do {
    const ActorSystem::Page page = system.scan_actors(cursor, kPage, true);
    for (const Pid& actor : page.actors)
      if ((actor.name().starts_with(wire::kSourceEndpoint) &&
           actor.kind() == internal::pretty_name<Writer>()) ||
          (actor.name().starts_with(wire::kSinkEndpoint) &&
           actor.kind() == internal::pretty_name<Reader>()))
        static_cast<void>(actor.tell(StreamEnd::Drain()));
    cursor = page.next;
  } while (cursor != 0);
}

}  // namespace goakt::stream_refs

namespace goakt::internal {

using namespace stream_refs;

Result<StreamRef> offer_stream(ActorSystem& system, Stream<Message> source,
                               const MessageType* type) {
  GOAKT_TRY(const Pid writer, spawn_source(system, std::move(source)));
  StreamRef ref = reference_to(writer, type);
  GOAKT_CHECK(writer.tell(StreamEnd::Start()));
  return ref;
}

void reply_with_stream(ReceiveContext& ctx, Stream<Message> source, const MessageType* type) {
  if (!ctx.is_ask()) return;
  auto writer = spawn_source(ctx.system(), std::move(source));
  if (!writer) return ctx.reject(std::move(writer).error());
  // Like the reply, this waits for the commit of a durable actor. It also passes the trace on.
  ctx.tell(*writer, StreamEnd::Start());
  ctx.response(reference_to(*writer, type));
}

Stream<Message> read_stream(StreamRef source, const MessageType* type) {
  return consume(std::make_shared<Intake>(), std::move(source), type);
}

void discard_stream(ActorSystem& system, const StreamRef& source) {
  static_cast<void>(start_reader(system, source, nullptr, Intake()));
}

Result<std::pair<StreamRef, Stream<Message>>> accept_stream(ActorSystem& system,
                                                            const MessageType* type) {
  const auto intake = std::make_shared<Intake>();
  GOAKT_TRY(const Pid reader, start_reader(system, std::nullopt, type, *intake));
  return std::pair(reference_to(reader, type), consume(intake, std::nullopt, type));
}

// The source runs in the caller, so it need not own its data.
Task<Status> write_stream(ReceiveContext& ctx, Stream<Message> source, StreamRef sink) {
  GOAKT_CO_CHECK(check_stream_ref(sink, RefKind::sink));
  const Channel<Elements> link(1);
  const Channel<Ack> ended(1);
  GOAKT_CO_TRY(const Pid writer, spawn_end<Writer>(ctx.system(), wire::kSinkSubscriber,
                                                   unchunked(link.read()), sink, ended));
  ctx.tell(writer, StreamEnd::Start());
  Stream<Elements> chunks = chunked(ctx.system(), std::move(source));
  Stream<Status> feeding = stream::start(ctx, chunks.into(ctx, link));
  Stream<Ack> outcome = ended.read();
  co_await outcome.next(ctx);
  if (feeding.poll(ctx)) co_await feeding.next(ctx);  // Rethrows an exception of the source.
  co_return outcome.status();
}

}  // namespace goakt::internal
