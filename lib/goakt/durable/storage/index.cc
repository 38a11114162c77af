#include "goakt/durable/storage/index.h"

#include "goakt/base/random.h"

#include <algorithm>
#include <cstring>

namespace goakt::storage {

namespace {

// Computes a hash that resists deliberate collisions, by evaluating the words of the input as a
// polynomial at a secret random point. Two different inputs of `n` words collide with a probability
// of at most n / 2^61, even if an attacker chooses them.
class UniversalHash {
 public:
  void add(std::string_view text) {
    add_word(text.size());
    while (!text.empty()) {
      std::uint32_t word = 0;
      const std::size_t size = std::min(text.size(), sizeof word);
      std::memcpy(&word, text.data(), size);
      add_word(word);
      text.remove_prefix(size);
    }
  }

  std::uint64_t value() const { return value_; }

 private:
  static constexpr std::uint64_t kPrime = (std::uint64_t{1} << 61) - 1;

  static std::uint64_t secret_point() {
    static const std::uint64_t point = Rng::entropy() % kPrime;
    return point;
  }

  void add_word(std::uint64_t word) {
    const __uint128_t sum = __uint128_t{value_} * point_ + word;
    value_ = static_cast<std::uint64_t>((sum & kPrime) + (sum >> 61)) % kPrime;
  }

  const std::uint64_t point_ = secret_point();
  std::uint64_t value_ = 1;
};

bool stamp_has(std::string_view stamp, std::string_view field) {
  for (std::size_t begin = 0, end = 0; begin < stamp.size(); begin = end + 1) {
    end = std::min(stamp.find(' ', begin), stamp.size());
    if (stamp.substr(begin, end - begin) == field) return true;
  }
  return false;
}

}  // namespace

std::int64_t Indexed::digest() const {
  if (entries.empty()) return 0;
  UniversalHash hash;
  for (const IndexEntry& entry : entries) {
    hash.add(entry.field);
    hash.add(entry.value);
  }
  return static_cast<std::int64_t>(hash.value()) + 1;
}

std::string stamp_of(std::vector<std::string> fields) {
  std::ranges::sort(fields);
  std::string stamp;
  for (const std::string& field : fields) stamp.append(stamp.empty() ? "" : " ").append(field);
  return stamp;
}

std::string first_missing(std::string_view stamp, std::span<const std::string> fields) {
  for (const std::string& field : fields)
    if (!stamp_has(stamp, field)) return field;
  return {};
}

std::vector<std::string> IndexQuery::fields() const {
  std::vector<std::string> used;
  for (const IndexEntry& entry : equal) used.push_back(entry.field);
  if (!range.field.empty()) used.push_back(range.field);
  return used;
}

IndexPosition IndexQuery::lower_bound() const {
  const bool continues = output != Output::count && !after.id.empty();
  if (range.field.empty()) return {{}, std::max(kind + '/', continues ? after.id : std::string())};
  const IndexPosition first{range.from, {}};
  return continues && !range.is_descending ? std::max(first, after) : first;
}

IndexPosition IndexQuery::upper_bound() const {
  const bool continues = output != Output::count && !after.id.empty();
  if (range.field.empty()) return {{}, kind + '0'};  // the character that follows the slash
  const IndexPosition last{range.to, {}};
  return continues && range.is_descending ? std::min(last, after) : last;
}

bool StaleQuery::selects(std::string_view stamp) const {
  return is_exact ? stamp != stamp_of(fields) : !first_missing(stamp, fields).empty();
}

}  // namespace goakt::storage
