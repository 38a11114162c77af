#include "goakt/node/internal/process_file.h"

#include <fcntl.h>
#include <fstream>
#include <sys/file.h>
#include <system_error>
#include <unistd.h>

namespace goakt::node {

ProcessFile::ProcessFile(const std::filesystem::path& path, cluster::ProcessKey self) {
  std::error_code ignored;
  std::filesystem::create_directories(path.parent_path(), ignored);
  descriptor_ = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (descriptor_ < 0 || ::flock(descriptor_, LOCK_EX | LOCK_NB) != 0) return;
  std::ifstream(path) >> predecessor_;
  std::ofstream(path) << self << '\n';
}

ProcessFile::~ProcessFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

}  // namespace goakt::node
