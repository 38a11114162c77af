#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <string>
#include <string_view>
#include <utility>

namespace goakt::roll {

// A file in which a ReadinessGate leaves a rejection for the next process of its pod. It belongs on
// a volume that outlasts the container but not the pod, unlike data.dir.
class GOAKT_INTERNAL_API TrialFile {
 public:
  // `version` is that of the application.
  TrialFile(std::string path, const std::string& version)
      : path_(std::move(path)), heading_(version + "\n") {}

  // Returns an empty text unless a process with the same version has left a rejection.
  std::string read() const;
  // Errors: those of replace_file().
  [[nodiscard]] Status write(std::string_view rejection) const;
  void remove() const;

 private:
  std::string path_;
  std::string heading_;
};

}  // namespace goakt::roll
