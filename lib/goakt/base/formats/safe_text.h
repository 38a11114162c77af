#pragma once

#include "goakt/base/export.h"

#include <string>
#include <string_view>

// Makes foreign text safe to show. The writers of terminals, logs and stored failures call these
// functions, so that a message is safe wherever it was composed.
namespace goakt {

// Returns true for a character in UTF-8 that terminals obey, or at which readers split lines: the
// controls of ASCII and Latin-1, the separators of lines and paragraphs, and the overrides of the
// direction of text.
bool is_control_character(std::string_view character);

// Replaces invalid UTF-8 and control characters, except those in `kept`, by "?".
GOAKT_INTERNAL_API std::string printable(std::string_view text, std::string_view kept = {});

inline constexpr std::string_view kMasked = "<masked>";

// Returns true if a header, a JSON member or a field of a form may hold a credential.
GOAKT_INTERNAL_API bool is_credential_name(std::string_view name);

// Returns the first part of a text that has the form of a credential, or an empty view: the user
// and password of a URL, the value in "password=..." or "?key=...", a token of `goaktd token new`,
// a JSON Web Token, or a private key in PEM. Takes linear time.
GOAKT_INTERNAL_API std::string_view find_credential(std::string_view text);

// Replaces all such parts by kMasked. This protects a secret that is in the wrong place. Never put
// a value that is known to be secret into a message.
GOAKT_INTERNAL_API std::string mask_credentials(std::string_view text);

}  // namespace goakt
