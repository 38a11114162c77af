#include "commands/secrets.h"

#include "goakt/base/formats/safe_text.h"
#include "goakt/base/formats/secret_names.h"
#include "goakt/base/text.h"

#include <string>

namespace goaktctl {

bool is_secret_key(std::string_view key) {
  const std::string plain = goakt::plain_spelling(key);
  for (const std::string_view word : goakt::kSecretWords)
    if (plain.find(word) != std::string::npos) return true;
  // "tls.key" is secret; "key" itself is the name of a setting in a list.
  const std::string lower = goakt::lower_case(key);
  return lower.ends_with(".key") || lower.ends_with("-key") ||
         lower.find("private") != std::string::npos;
}

void mask_secrets(Json& document) {
  if (document.is_string()) document = goakt::mask_credentials(document.text());
  for (Json& item : document.items()) mask_secrets(item);
  const bool is_secret_row = is_secret_key(document.text("key"));
  for (auto& [key, value] : document.members()) {
    const bool is_secret =
        is_secret_key(key) || (is_secret_row && (key == "value" || key == "default"));
    if (is_secret && !value.text().empty())
      value = std::string(goakt::kMasked);
    else
      mask_secrets(value);
  }
}

}  // namespace goaktctl
