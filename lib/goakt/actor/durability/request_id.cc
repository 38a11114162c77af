#include "goakt/actor/durability/durability.h"
#include "goakt/actor/receive_context.h"
#include "goakt/base/assert.h"
#include "goakt/base/uuid.h"

#include <openssl/evp.h>

#include <array>
#include <string>
#include <string_view>

namespace goakt {

namespace {

// Callers choose their keys, and must not be able to find two with the same id.
std::string request_digest(const std::string& identity) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  const int has_digest =
      EVP_Digest(identity.data(), identity.size(), digest.data(), nullptr, EVP_sha256(), nullptr);
  GOAKT_ASSERT(has_digest == 1);
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (std::size_t i = 0; i < 16; ++i)
    (text += kDigits[digest[i] / 16U]) += kDigits[digest[i] % 16U];
  return text;
}

}  // namespace

std::string ReceiveContext::request_id() const {
  const internal::Cell& cell = *internal::PidAccess::cell(self_);
  const std::string receiver =
      cell.has(internal::kGrain) ? grain().text() : std::string(cell.name());
  const internal::Durability* const durability = internal::durability_of(cell);
  // After a restore from a backup, a number may belong to another message.
  if (const state::DueMessage* const due = durability ? durability->due_message() : nullptr)
    return request_digest(receiver + "\nmessage\n" + std::to_string(due->number) + "\n" +
                          due->body);
  if (const MessageContext* const sent = envelope_ ? context() : nullptr;
      sent != nullptr && !sent->idempotency_key.empty())
    return request_digest(receiver + "\nkey\n" + sent->idempotency_key + "\n" +
                          std::string(sent->caller ? sent->caller.id() : ""));
  return request_digest(Uuid::random().to_string());
}

}  // namespace goakt
