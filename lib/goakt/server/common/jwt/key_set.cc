#include "goakt/server/common/jwt/key_set.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/text.h"

#include <openssl/err.h>

#include <algorithm>
#include <cjose/cjose.h>
#include <map>
#include <optional>
#include <utility>

namespace goakt::server {

namespace {

struct JoseRelease {
  void operator()(cjose_jwk_t* key) const { cjose_jwk_release(key); }

  void operator()(cjose_jws_t* token) const { cjose_jws_release(token); }
};

template <class T>
using JosePtr = std::unique_ptr<T, JoseRelease>;

struct JwsAlgorithm {
  std::string_view name;
  std::string_view key_type;
  std::string_view curve;
  std::size_t signature_size;  // 0: that of the modulus
};

constexpr JwsAlgorithm kJwsAlgorithms[] = {
    {"RS256", "RSA", "", 0},      {"RS384", "RSA", "", 0},      {"RS512", "RSA", "", 0},
    {"PS256", "RSA", "", 0},      {"PS384", "RSA", "", 0},      {"PS512", "RSA", "", 0},
    {"ES256", "EC", "P-256", 64}, {"ES384", "EC", "P-384", 96}, {"ES512", "EC", "P-521", 132},
    {"HS256", "oct", "", 32},     {"HS384", "oct", "", 48},     {"HS512", "oct", "", 64},
};

constexpr std::size_t kMinModulusBytes = 2048 / 8;

// Returns the bytes of a member of a key, or none if it is invalid. Some issuers pad them.
std::string bytes_in_jwk(const Json& jwk, std::string_view member) {
  const std::string text = jwk.text(member);
  return base64url_decode(text.substr(0, text.find('='))).value_or("");
}

// By algorithm, the size of a signature.
using SignatureSizes = std::map<std::string_view, std::size_t>;

// Returns the algorithms for which the key is meant and long enough (RFC 7518, section 3).
SignatureSizes algorithms_of_jwk(const Json& jwk) {
  const std::string type = jwk.text("kty");
  const std::string modulus = bytes_in_jwk(jwk, "n");
  const std::size_t modulus_size =
      modulus.size() - std::min(modulus.find_first_not_of('\0'), modulus.size());
  SignatureSizes sizes;
  if (jwk.text("use", "sig") != "sig") return sizes;
  for (const JwsAlgorithm& one : kJwsAlgorithms) {
    if (one.key_type != type || jwk.text("alg", one.name) != one.name) continue;
    if (type == "RSA" && modulus_size >= kMinModulusBytes) sizes[one.name] = modulus_size;
    if ((type == "EC" && jwk.text("crv") == one.curve) ||
        (type == "oct" && bytes_in_jwk(jwk, "k").size() >= one.signature_size))
      sizes[one.name] = one.signature_size;
  }
  return sizes;
}

// Returns the members that a verification needs, so that the library parses no others. Returns
// nothing if one is missing or invalid.
std::optional<std::string> essentials_of_jwk(const Json& jwk, std::size_t signature_size) {
  const std::string type = jwk.text("kty");
  Json essentials;
  essentials.set("kty", type);
  const auto copy = [&](std::string_view member, std::size_t size = 0) {
    const std::string bytes = bytes_in_jwk(jwk, member);
    // Some issuers drop the leading zeros of a coordinate, which the library requires.
    const std::string zeros(size - std::min(size, bytes.size()), '\0');
    essentials.set(member, base64url_encode(zeros + bytes));
    return !bytes.empty();
  };
  if (type == "EC") essentials.set("crv", jwk.text("crv"));
  const std::size_t coordinate = signature_size / 2;
  const bool is_complete = type == "RSA"  ? copy("n") && copy("e")
                           : type == "EC" ? copy("x", coordinate) && copy("y", coordinate)
                                          : copy("k");
  return is_complete ? std::optional(essentials.dump()) : std::nullopt;
}

struct DecodedJws {
  Json header;
  std::string payload;
  std::string signature;
};

std::optional<DecodedJws> decode_jws(std::string_view token) {
  if (std::ranges::count(token, '.') != 2) return std::nullopt;
  const std::size_t first = token.find('.');
  const std::size_t last = token.rfind('.');
  const auto header_text = base64url_decode(token.substr(0, first));
  auto payload = base64url_decode(token.substr(first + 1, last - first - 1));
  auto signature = base64url_decode(token.substr(last + 1));
  if (!header_text || !payload || !signature) return std::nullopt;
  auto header = Json::parse(*header_text);
  if (!header || !header->is_object()) return std::nullopt;
  return DecodedJws{*std::move(header), *std::move(payload), *std::move(signature)};
}

bool is_signed_by(std::string_view token, const cjose_jwk_t& key) {
  const JosePtr<cjose_jws_t> imported(cjose_jws_import(token.data(), token.size(), nullptr));
  const bool is_valid = imported && cjose_jws_verify(imported.get(), &key, nullptr);
  // OpenSSL would attribute the errors to the next TLS connection that this thread serves.
  ERR_clear_error();
  return is_valid;
}

}  // namespace

struct KeySet::Key {
  std::string id;
  SignatureSizes algorithms;
  JosePtr<cjose_jwk_t> imported;
  RevocationToken revocation_token;
};

Result<KeySet> KeySet::parse(std::string_view json, Secrets secrets, const KeySet& previous) {
  // The parser's error is not passed on, because it may quote a secret.
  const auto document = Json::parse(json);
  if (!document) return fail(ErrorCode::invalid_argument, "the key set is not valid JSON");
  if (const Json* const keys = document->find("keys"); keys == nullptr || !keys->is_array())
    return fail(ErrorCode::invalid_argument, "the key set has no list \"keys\"");
  KeySet set;
  for (const Json& jwk : document->items("keys")) {
    if (jwk.text("kty") == "oct" && secrets == Secrets::ignored) continue;
    SignatureSizes algorithms = algorithms_of_jwk(jwk);
    if (algorithms.empty()) continue;
    const auto essentials = essentials_of_jwk(jwk, algorithms.begin()->second);
    if (!essentials) continue;
    JosePtr<cjose_jwk_t> imported(
        cjose_jwk_import(essentials->data(), essentials->size(), nullptr));
    ERR_clear_error();
    if (!imported) continue;
    set.keys_.push_back(std::make_shared<const Key>(
        Key{jwk.text("kid"), std::move(algorithms), std::move(imported),
            set.revocation_tokens_.issue(*essentials, previous.revocation_tokens_)}));
  }
  return set;
}

Status KeySet::check_has_keys() const {
  if (!keys_.empty()) return {};
  return fail(ErrorCode::invalid_argument,
              "the key set has no usable signing key: RSA with at least 2048 bits, EC, or in a "
              "file a secret of at least 32 bytes");
}

// A token is checked against one key at most, so that a forged one costs one verification.
const KeySet::Key* KeySet::find(std::string_view id, std::string_view algorithm) const {
  const Key* candidate = nullptr;
  std::size_t candidates = 0;
  for (const auto& key : keys_) {
    if (!key->algorithms.contains(algorithm)) continue;
    if (!id.empty() && key->id == id) return key.get();
    if (!id.empty() && !key->id.empty()) continue;
    candidate = key.get();
    ++candidates;
  }
  return candidates == 1 ? candidate : nullptr;
}

tl::expected<KeySet::Verified, KeySet::Refusal> KeySet::verify(std::string_view token) const {
  using Refused = tl::unexpected<Refusal>;
  auto decoded = decode_jws(token);
  if (!decoded) return Refused(Refusal{"the token is malformed"});
  const std::string algorithm = decoded->header.text("alg");
  if (std::ranges::count(kJwsAlgorithms, std::string_view(algorithm), &JwsAlgorithm::name) == 0)
    return Refused(Refusal{"the token is not signed with a supported algorithm"});
  if (decoded->header.find("crit") != nullptr)
    return Refused(Refusal{"the token requires an unsupported extension"});
  const Key* const key = find(decoded->header.text("kid"), algorithm);
  if (key == nullptr)
    return Refused(Refusal{"no key of the issuer has the token's kid and algorithm", true});
  // The library would read beyond a signature that is too short.
  if (decoded->signature.size() != key->algorithms.at(algorithm) ||
      !is_signed_by(token, *key->imported))
    return Refused(Refusal{"the signature of the token is invalid"});
  return Verified{std::move(decoded->payload), key->revocation_token};
}

}  // namespace goakt::server
