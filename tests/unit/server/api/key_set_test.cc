#include "goakt/server/common/jwt/key_set.h"

#include "tests/paths.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <fstream>
#include <set>
#include <string>

namespace key_set_test {

using namespace goakt;
using server::KeySet;

namespace {

bool verifies(const std::string& key_set, const std::string& text) {
  const auto keys = KeySet::parse(key_set, KeySet::Secrets::accepted, KeySet());
  REQUIRE(keys);
  const auto token = server::SignedToken::parse(text);
  return token && keys->verify(*token);
}

// Returns the number of vectors. Those in `deviations` must have the opposite of their result.
int run_wycheproof(const std::string& file, const std::set<std::uint64_t>& deviations) {
  std::ifstream in(goakt::testing::source_path("tests/golden/wycheproof/") + file);
  int vectors = 0;
  for (std::string group; std::getline(in, group);) {
    const Json parsed = Json::parse(group).value_or(Json());
    for (const Json& test : parsed.items("tests")) {
      const std::uint64_t id = test.count("tcId").value_or(0);
      const bool is_valid = (test.text("result") == "valid") != deviations.contains(id);
      CHECK_MESSAGE(verifies(group, test.text("jws")) == is_valid, id, " ", test.text("comment"));
      ++vectors;
    }
  }
  return vectors;
}

}  // namespace

TEST_CASE("signatures are judged as Wycheproof expects") {
  const std::set<std::uint64_t> deviations = {
      346, 350,  // refused: the key is for PS256, but the token has PS384
      347, 351,  // refused: the key is for "ES521", which does not exist
      367, 370,  // accepted: these are the same text as the valid vector 357
      372, 373,  // refused: "?" is not base64url, and the signature does not cover it
  };
  CHECK(run_wycheproof("json_web_signature.jsonl", deviations) == 209);
}

TEST_CASE("keys are judged as Wycheproof expects") {
  // Accepted: a file may have secrets beside public keys. The secrets of a URL are ignored.
  CHECK(run_wycheproof("json_web_key.jsonl", {1}) == 26);
}

TEST_CASE("the EdDSA example of RFC 8037 is verified, also if its key is listed twice") {
  const std::string key =
      R"({"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"})";
  const std::string token =
      "eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc.hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcv"
      "Mg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KA";
  const std::string keys = R"({"keys":[)" + key + "," + key + "]}";
  CHECK(verifies(keys, token + "g"));
  CHECK_FALSE(verifies(keys, token + "Q"));
  CHECK_FALSE(verifies(keys, token + "h"));  // the same bytes in another spelling
}

}  // namespace key_set_test
