#include "goakt/server/daemon/data_directory.h"

#include "goakt/base/host_port.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"
#include "goakt/node/state_engine.h"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <optional>
#include <sys/file.h>
#include <unistd.h>

namespace goakt::daemon {

namespace {

Status check_writable(const std::string& path, const std::filesystem::path& writable,
                      const std::error_code& error) {
  if (!error && ::access(writable.c_str(), W_OK | X_OK) == 0) return {};
  const std::string why = error ? error.message() : std::strerror(errno);
  return fail(ErrorCode::internal, "data.dir: \"" + path + "\" cannot be written: " + why);
}

// Two standalone nodes on one state.db would both run its actors.
bool requires_data_directory(const config::Settings& settings, const Kinds& kinds) {
  return settings.get(config::kDataDir) != "auto" ||
         (config::is_alone_on_default_file(settings) && node::needs_state_engine(settings, kinds));
}

Result<DirectoryLock> lock_data_directory(const std::string& path) {
  GOAKT_CHECK(prepare_data_directory(path));
  DirectoryLock lock(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  // File systems without locks are accepted.
  if (!lock.try_lock() && errno == EWOULDBLOCK) {
    return unexpected(
        Error(ErrorCode::internal, "data.dir: \"" + path + "\" is in use by another node")
            .with_hint("each node needs a directory of its own"));
  }
  return lock;
}

// Returns the node's place in the shared directory. Without a fixed port, a later start could not
// be told from another node.
std::optional<std::filesystem::path> subdirectory_of_node(const config::Settings& settings) {
  const std::string& address = settings.get(config::kAdminListen);
  const auto parts = split_host_port(address);
  if (!config::shares_data_directory(settings) || !parts || parts->port == 0) return std::nullopt;
  return std::filesystem::path(config::data_directory(settings)) /
         (settings.get(config::kSystemName) + "@" + address);
}

// A node that cannot have the subdirectory runs without it, for example with a read-only home, or
// beside another one with the default address, which leaves it only an ephemeral port.
Result<DirectoryLock> move_to_subdirectory(const std::filesystem::path& own, CommandLine& line,
                                           config::Settings& settings, const Kinds& kinds,
                                           const Logger& log) {
  auto lock = lock_data_directory(own.string());
  // The previous process frees its port before its lock.
  if (!lock && !config::is_auto(settings, config::kAdminListen) &&
      prepare_data_directory(own.string()))
    return lock;
  if (!lock) {
    log.warn("this node will not keep its spawned actors; set data.dir",
             {{"reason", lock.error().message()}});
    return DirectoryLock();
  }
  // Migrates the replicated data that release 3.1 has saved in the shared directory.
  const std::string snapshot = config::replicated_data_file(settings);
  if (std::error_code ignored; !std::filesystem::exists(own / "state.db", ignored))
    std::filesystem::rename(own.parent_path() / snapshot, own / snapshot, ignored);
  // A preset lets a reload notice a new data.dir in a file, but would yield to an explicit "auto".
  auto& values = settings.is_default(config::kDataDir) ? line.presets : line.flags;
  values.emplace_back("data.dir", own.string());
  GOAKT_TRY(settings, config::Settings::load(sources_of(line, kinds)));
  return lock;
}

// It is no warning, because the package starts each future member as a standalone node.
void log_unused_database(const std::filesystem::path& directory, const config::Settings& settings,
                         const Kinds& kinds, const Logger& log) {
  const std::filesystem::path file = directory / "state.db";
  std::error_code ignored;
  if (!std::filesystem::exists(file, ignored)) return;
  const bool is_used = settings.get(config::kStateEngine) == "sqlite" &&
                       node::needs_state_engine(settings, kinds) &&
                       std::filesystem::equivalent(file, node::sqlite_path(settings), ignored);
  if (!is_used)
    log.info("this node does not use an existing database, nor the actors and grains in it",
             {{"file", file.string()}});
}

}  // namespace

Status prepare_data_directory(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  return check_writable(path, path, error);
}

DirectoryLock::~DirectoryLock() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

bool DirectoryLock::try_lock() const {
  return ::flock(descriptor_, LOCK_EX | LOCK_NB) == 0;
}

Result<DirectoryLock> make_data_directory(CommandLine& line, config::Settings& settings,
                                          const Kinds& kinds, const Logger& log) {
  const std::string path = config::data_directory(settings);
  const auto own = subdirectory_of_node(settings);
  const auto take = [&]() -> Result<DirectoryLock> {
    if (requires_data_directory(settings, kinds)) return lock_data_directory(path);
    if (!own || !config::is_alone_on_default_file(settings)) return DirectoryLock();
    return move_to_subdirectory(*own, line, settings, kinds, log);
  };
  auto lock = take();
  if (!lock) return lock;
  log_unused_database(path, settings, kinds, log);
  if (own) log_unused_database(*own, settings, kinds, log);
  return lock;
}

Status check_data_directory(const config::Settings& settings, const Kinds& kinds) {
  if (!requires_data_directory(settings, kinds)) return {};
  const std::string path = config::data_directory(settings);
  // Missing directories would be created in the nearest parent that exists.
  std::error_code error;
  std::filesystem::path existing = std::filesystem::absolute(path, error);
  while (!error && existing.has_relative_path() && !std::filesystem::exists(existing, error))
    existing = existing.parent_path();
  if (!error && !std::filesystem::is_directory(existing, error))
    error = std::make_error_code(std::errc::not_a_directory);
  return check_writable(path, existing, error);
}

}  // namespace goakt::daemon
