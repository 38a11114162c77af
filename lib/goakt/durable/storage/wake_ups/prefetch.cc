#include "goakt/durable/storage/wake_ups/prefetch.h"

#include "goakt/base/assert.h"
#include "goakt/base/formats/msgpack.h"

#include <array>
#include <cstdint>
#include <utility>

namespace goakt::storage {

std::map<std::string_view, std::size_t> receivers_of_prefetches(
    std::span<const Save* const> saves) {
  constexpr std::size_t kMaxReceivers = kMaxResponseBytes / LoneMessage::kMaxSize;
  const std::size_t several = saves.size();
  std::map<std::string_view, std::size_t> senders;
  for (std::size_t i = 0; i < saves.size(); ++i) {
    for (const Effect& effect : saves[i]->effects) {
      if (effect.op != Effect::Op::send || effect.number == 0 ||
          effect.body.size() > LoneMessage::kMaxSize || senders.size() == kMaxReceivers)
        continue;
      if (const auto [entry, is_first] = senders.try_emplace(effect.key, i); !is_first)
        entry->second = several;
    }
  }
  std::erase_if(senders, [several](const auto& entry) { return entry.second == several; });
  return senders;
}

std::optional<LoneMessage> lone_message_in(std::vector<DueMessage> fetched) {
  if (fetched.size() != 1) return {};
  DueMessage& due = fetched.back();
  if (!due.key.is_sent() && due.key.kind != RowKind::reminder) return {};
  if (due.attempts > 0 || due.body.size() > LoneMessage::kMaxSize) return {};
  return LoneMessage{due.number, std::move(due.body), std::move(due.key), std::move(due.schedule)};
}

std::string encode(const Prefetch& prefetch) {
  GOAKT_ASSERT(prefetch.message.key.is_sent());
  std::string bytes;
  msgpack::Writer writer(bytes);
  writer.number(prefetch.token.high());
  writer.number(prefetch.token.low());
  writer.number(static_cast<std::uint64_t>(prefetch.message.number));
  writer.raw(prefetch.message.body);
  return bytes;
}

std::optional<Prefetch> decode_prefetch(std::string_view bytes) {
  msgpack::Reader reader(bytes);
  std::array<std::uint64_t, 3> numbers{};
  for (std::uint64_t& number : numbers) {
    const auto token = reader.next();
    if (!token || token->type != msgpack::Type::positive) return {};
    number = token->number;
  }
  const auto [high, low, number] = numbers;
  const auto body = reader.next();
  if (!body || body->type != msgpack::Type::bytes || number == 0 || number > INT64_MAX) return {};
  return Prefetch{
      {}, Uuid(high, low), {static_cast<std::int64_t>(number), std::string(body->bytes)}};
}

}  // namespace goakt::storage
