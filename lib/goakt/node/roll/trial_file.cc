#include "goakt/node/roll/trial_file.h"

#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"

#include <filesystem>
#include <system_error>

namespace goakt::roll {

std::string TrialFile::read() const {
  const std::string content = goakt::read_file(path_).value_or("");
  return content.starts_with(heading_) ? content.substr(heading_.size()) : std::string();
}

Status TrialFile::write(std::string_view rejection) const {
  return replace_file(path_, heading_ + std::string(rejection));
}

void TrialFile::remove() const {
  std::error_code ignored;
  std::filesystem::remove(path_, ignored);
}

}  // namespace goakt::roll
