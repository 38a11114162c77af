#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::roll {

// A file in which a ReadinessGate tells the next process of its pod that a trial has begun, and why
// the version was rejected, if it was. It belongs on a volume that outlasts the container but not
// the pod, unlike data.dir.
class GOAKT_INTERNAL_API TrialFile {
 public:
  // `version` and `build` are those of the application, by which members order themselves.
  TrialFile(std::string path, const std::string& version, const std::string& build)
      : path_(std::move(path)), heading_(version + " " + build + "\n") {}

  // Returns the rejection, which is empty for a trial without one. Returns nothing unless a process
  // with the same version and build has written the file.
  std::optional<std::string> read() const;
  // Errors: those of replace_file().
  [[nodiscard]] Status write(std::string_view rejection) const;
  void remove() const;

 private:
  std::string path_;
  std::string heading_;
};

}  // namespace goakt::roll
