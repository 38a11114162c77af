#include "goakt/cluster/dmap/entry.h"

#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/internal/format.h"

namespace goakt::dmap {

namespace {

// Expiry, timestamp, last access and the size of the value, between the key and the value.
constexpr std::size_t kEntryNumbers = 8 + 8 + 8 + 4;

// The finalizer of SplitMix64.
std::uint64_t scramble(std::uint64_t bits) noexcept {
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

}  // namespace

std::optional<Entry> Entry::decode(std::string_view bytes) {
  const auto entry = decode_first(bytes);
  return entry && entry->size() == bytes.size() ? entry : std::nullopt;
}

std::optional<Entry> Entry::decode_first(std::string_view bytes) {
  if (bytes.empty()) return std::nullopt;
  const std::size_t key_size = static_cast<std::uint8_t>(bytes[0]);
  const std::size_t value_at = 1 + key_size + kEntryNumbers;
  if (bytes.size() < value_at) return std::nullopt;
  const char* const numbers = bytes.data() + 1 + key_size;
  const std::size_t value_size = load_big_endian<std::uint32_t>(numbers + 24);
  if (bytes.size() - value_at < value_size) return std::nullopt;
  return Entry{
      .key = bytes.substr(1, key_size),
      .expiry = static_cast<std::int64_t>(load_big_endian<std::uint64_t>(numbers)),
      .timestamp = static_cast<std::int64_t>(load_big_endian<std::uint64_t>(numbers + 8)),
      .last_access = static_cast<std::int64_t>(load_big_endian<std::uint64_t>(numbers + 16)),
      .value = bytes.substr(value_at, value_size)};
}

void Entry::append_to(std::string& out) const {
  const std::size_t begin = out.size();
  out.resize(begin + size());
  char* to = store_big_endian(out.data() + begin, static_cast<std::uint8_t>(key.size()));
  to = store_bytes(to, key.data(), key.size());
  for (const std::int64_t time : {expiry, timestamp, last_access}) to = store_big_endian(to, time);
  to = store_big_endian(to, static_cast<std::uint32_t>(value.size()));
  store_bytes(to, value.data(), value.size());
}

std::string Entry::encode() const {
  std::string out;
  append_to(out);
  return out;
}

std::uint64_t Entry::checksum() const noexcept {
  const std::uint64_t version = scramble(xxh64(key) + static_cast<std::uint64_t>(timestamp));
  return scramble(scramble(version + static_cast<std::uint64_t>(expiry)) + xxh3(value));
}

bool Entry::is_expired(WallTime now) const noexcept {
  return expiry != 0 &&
         std::chrono::floor<std::chrono::milliseconds>(now).time_since_epoch().count() >= expiry;
}

}  // namespace goakt::dmap
