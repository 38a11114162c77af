#include "goakt/node/internal/process_file.h"

#include "goakt/base/formats/read_file.h"

#include <fcntl.h>
#include <fstream>
#include <sstream>
#include <string>
#include <sys/file.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

namespace goakt::node {

namespace {

std::string scope_of_lock(int descriptor) {
  std::string boot;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;

  struct stat file {};

  static_cast<void>(::fstat(descriptor, &file));
  return boot + ":" + std::to_string(file.st_dev) + ":" + std::to_string(file.st_ino);
}

}  // namespace

ProcessFile::ProcessFile(const std::filesystem::path& path, cluster::ProcessKey self) {
  std::error_code ignored;
  std::filesystem::create_directories(path.parent_path(), ignored);
  descriptor_ = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (descriptor_ < 0 || ::flock(descriptor_, LOCK_EX | LOCK_NB) != 0) return;
  const std::string scope = scope_of_lock(descriptor_);
  std::string former_scope;
  std::istringstream(read_text_file(path).value_or("")) >> predecessor_ >> former_scope;
  if (former_scope != scope) predecessor_ = 0;
  std::ofstream(path) << self << ' ' << scope << '\n';
}

ProcessFile::~ProcessFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

}  // namespace goakt::node
