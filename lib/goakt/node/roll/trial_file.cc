#include "goakt/node/roll/trial_file.h"

#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"

#include <filesystem>
#include <system_error>

namespace goakt::roll {

std::optional<std::string> TrialFile::read() const {
  const std::string content = goakt::read_file(path_).value_or("");
  if (!content.starts_with(heading_)) return std::nullopt;
  return content.substr(heading_.size());
}

Status TrialFile::write(std::string_view rejection) const {
  return replace_file(path_, heading_ + std::string(rejection));
}

void TrialFile::remove() const {
  std::error_code ignored;
  std::filesystem::remove(path_, ignored);
}

}  // namespace goakt::roll
