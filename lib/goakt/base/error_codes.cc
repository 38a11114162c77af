#include "goakt/base/error_codes.h"

namespace goakt {

namespace {

struct ErrorRow {
  std::string_view name;
  std::string_view text;
};

constexpr ErrorRow kErrors[] = {
#define GOAKT_X(name, text, problem) {#name, text},
    GOAKT_ERROR_CODES(GOAKT_X)
#undef GOAKT_X
};

const ErrorRow& row(ErrorCode code) noexcept {
  return kErrors[static_cast<std::size_t>(code)];
}

}  // namespace

std::string_view error_text(ErrorCode code) noexcept {
  return row(code).text;
}

std::string_view error_name(ErrorCode code) noexcept {
  return row(code).name;
}

}  // namespace goakt
