#include "goakt/durable/storage/stable_id.h"

#include "goakt/base/assert.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/random.h"
#include "goakt/base/text.h"
#include "goakt/durable/storage/message_body.h"

#include <openssl/evp.h>

#include <array>
#include <cstdint>
#include <cstring>

namespace goakt::storage {

namespace {

// Only the nonces of one receiver must differ.
constexpr std::size_t kNonceSize = 12;

std::string identity_digest(std::string_view identity, std::size_t size) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  // With EVP_sha256(), each call would search the providers for the algorithm, under a lock.
  static const EVP_MD* const kSha256 = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  const int has_digest =
      EVP_Digest(identity.data(), identity.size(), digest.data(), nullptr, kSha256, nullptr);
  GOAKT_ASSERT(has_digest == 1);
  return std::string(digest.data(), digest.data() + size);
}

}  // namespace

std::string stable_id(std::string_view identity) {
  return hex_encode(identity_digest(identity, 16));
}

// The tag distinguishes events that got the same number after a restore.
std::string event_id(const EventRow& row) {
  return stable_id(row.id + "\nevent\n" + std::to_string(row.number) + "\n" +
                   std::to_string(row.tag));
}

std::string message_id(std::string_view receiver, const DueMessage& message) {
  const std::string grain = GrainId(receiver).text();
  // The schedule has the time for which this run was planned.
  if (const auto body = decode_message_body(message.body); body && !body->nonce.empty())
    return stable_id(grain + "\nnonce\n" + body->nonce + message.schedule);
  // Release 2.0 has stored the message, and may have delivered it with this id.
  return stable_id(grain + "\nmessage\n" + std::to_string(message.number) + "\n" + message.body);
}

// Some services accept only version 4 as an idempotency key.
std::string activity_id(std::string_view nonce) {
  const std::string digits = stable_id(nonce);
  return digits.substr(0, 8) + "-" + digits.substr(8, 4) + "-4" + digits.substr(13, 3) + "-8" +
         digits.substr(17, 3) + "-" + digits.substr(20);
}

std::string random_nonce() {
  const std::array<std::uint64_t, 2> bits{Rng::local()(), Rng::local()()};
  std::string nonce(kNonceSize, '\0');
  std::memcpy(nonce.data(), bits.data(), kNonceSize);
  return nonce;
}

std::string derived_nonce(std::string_view cause, std::string_view name, const Value& content) {
  std::string identity(cause);
  identity.append("\n").append(name).append("\n").append(content.type).append("\n");
  return identity_digest(identity.append(content.bytes), kNonceSize);
}

}  // namespace goakt::storage
