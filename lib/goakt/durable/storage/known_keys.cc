#include "goakt/durable/storage/known_keys.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/hash.h"
#include "goakt/base/random.h"

#include <algorithm>
#include <string>
#include <utility>

namespace goakt::storage {

namespace {

constexpr std::size_t kMaxFilterLayers = 8;
constexpr std::size_t kFilterGrowth = 4;
constexpr std::size_t kKeysPerWord = 2;
constexpr int kBitsPerKey = 7;

// What a key sets in a layer. All its bits are in one word, so a layer costs one access to memory.
struct KeyBits {
  explicit KeyBits(std::string_view key) {
    Rng spread(stable_hash(key));
    place = spread();
    for (int i = 0; i < kBitsPerKey; ++i) mask |= std::uint64_t{1} << (spread() % 64);
  }

  std::uint64_t place;
  std::uint64_t mask = 0;
};

}  // namespace

void KeyFilter::add(std::string_view key) {
  if (empty()) layers_.emplace_back(kFilterGrowth);
  if (const std::size_t words = layers_.back().size();
      keys_in_last_ == kKeysPerWord * words && layers_.size() < kMaxFilterLayers) {
    layers_.emplace_back(kFilterGrowth * words);
    keys_in_last_ = 0;
  }
  const KeyBits bits(key);
  layers_.back()[bits.place % layers_.back().size()] |= bits.mask;
  ++keys_in_last_;
}

bool KeyFilter::may_contain(std::string_view key) const {
  return !empty() && std::ranges::any_of(layers_, [bits = KeyBits(key)](const auto& layer) {
    return (layer[bits.place % layer.size()] & bits.mask) == bits.mask;
  });
}

std::size_t KeyFilter::memory() const {
  std::size_t words = 0;
  for (const auto& layer : layers_) words += layer.size();
  return words * sizeof(std::uint64_t);
}

KnownKeys::KnownKeys(const Loaded& row, Duration retention, TimePoint now)
    : retention_(retention),
      end_of_current_(time_after(now, retention)),
      is_incomplete_(row.has_more_keys) {
  if (is_incomplete_) return;
  for (const std::string& key : row.keys) previous_.add(key);
}

void KnownKeys::add(std::string_view key, TimePoint now) {
  expire(now);
  current_.add(key);
}

bool KnownKeys::may_contain(std::string_view key) const {
  return is_incomplete_ || current_.may_contain(key) || previous_.may_contain(key);
}

void KnownKeys::expire(TimePoint now) {
  if (now < end_of_current_) return;
  previous_ = std::exchange(current_, KeyFilter());
  if (now >= time_after(end_of_current_, retention_)) previous_ = KeyFilter();
  is_incomplete_ = false;
  end_of_current_ = time_after(now, retention_);
}

}  // namespace goakt::storage
