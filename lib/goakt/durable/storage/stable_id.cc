#include "goakt/durable/storage/stable_id.h"

#include "goakt/base/assert.h"
#include "goakt/base/text.h"

#include <openssl/evp.h>

#include <array>

namespace goakt::storage {

std::string stable_id(std::string_view identity) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  const int has_digest =
      EVP_Digest(identity.data(), identity.size(), digest.data(), nullptr, EVP_sha256(), nullptr);
  GOAKT_ASSERT(has_digest == 1);
  return hex_encode(std::string(digest.begin(), digest.begin() + 16));
}

// The tag distinguishes events that got the same number after a restore.
std::string event_id(const EventRow& row) {
  return stable_id(row.id + "\nevent\n" + std::to_string(row.number) + "\n" +
                   std::to_string(row.tag));
}

}  // namespace goakt::storage
