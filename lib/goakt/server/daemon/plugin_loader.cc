#include "goakt/server/daemon/plugin_loader.h"

#include "goakt/base/errors.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <dlfcn.h>
#include <fcntl.h>
#include <filesystem>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace goakt::daemon {

namespace {

tl::unexpected<Error> refuse(const std::string& path, const std::string& why,
                             const std::string& hint) {
  return unexpected(
      Error(ErrorCode::invalid_argument, "plugin " + path + ": " + why).with_hint(hint));
}

// Maps a file into memory for reading. If that fails, content() is empty and the constructor leaves
// the reason in errno.
class MappedFile {
 public:
  explicit MappedFile(const std::string& path) {
    const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);

    struct stat info {};

    if (file >= 0 && ::fstat(file, &info) == 0 && S_ISREG(info.st_mode) && info.st_size > 0) {
      size_ = static_cast<std::size_t>(info.st_size);
      void* const at = ::mmap(nullptr, size_, PROT_READ, MAP_PRIVATE, file, 0);
      if (at != MAP_FAILED) data_ = static_cast<const char*>(at);
    } else if (file >= 0) {
      errno = S_ISDIR(info.st_mode) ? EISDIR : ENOEXEC;
    }
    if (file >= 0) ::close(file);
  }

  ~MappedFile() {
    if (data_ != nullptr) ::munmap(const_cast<char*>(data_), size_);
  }

  MappedFile(const MappedFile&) = delete;
  MappedFile& operator=(const MappedFile&) = delete;

  std::string_view content() const {
    return data_ == nullptr ? std::string_view() : std::string_view(data_, size_);
  }

 private:
  const char* data_ = nullptr;
  std::size_t size_ = 0;
};

std::string_view text_of(const char (&field)[PluginInfo::kText]) {
  return {field, ::strnlen(field, sizeof field)};
}

// Loads the plugin in a forked process, which it may abort. Returns the error message, or nothing
// if it can be loaded.
std::optional<std::string> test_load(const std::string& path) {
  int channel[2];
  if (::pipe2(channel, O_CLOEXEC) != 0)
    return std::string("cannot create a pipe: ") + std::strerror(errno);
  const pid_t child = ::fork();
  if (child < 0) return std::string("cannot fork: ") + std::strerror(errno);
  if (child == 0) {
    ::dup2(channel[1], STDERR_FILENO);
    std::signal(SIGABRT, SIG_DFL);
    if (::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL) != nullptr) ::_exit(0);
    const char* const why = ::dlerror();
    [[maybe_unused]] const auto written = ::write(STDERR_FILENO, why, std::strlen(why));
    ::_exit(1);
  }
  ::close(channel[1]);
  std::string output;
  std::array<char, 4096> buffer{};
  for (ssize_t got; (got = ::read(channel[0], buffer.data(), buffer.size())) != 0;) {
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) break;
    if (output.size() < 64 * 1024) output.append(buffer.data(), static_cast<std::size_t>(got));
  }
  ::close(channel[0]);
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return std::nullopt;
  output = output.substr(0, output.find('\n'));
  if (WIFSIGNALED(status))
    output.append(" (signal ").append(std::to_string(WTERMSIG(status)) + ")");
  return output;
}

std::string hint_for(const std::string& error) {
  const auto has = [&error](std::string_view part) {
    return error.find(part) != std::string::npos;
  };
  // Clang leaves the runtime of a sanitizer to the program.
  if (has("undefined symbol: __ubsan_"))
    return "link it with -shared-libsan, or rebuild it without -fsanitize=undefined";
  if (has("undefined symbol"))
    return "link it with the library that defines the symbol, and compile both with the same "
           "options";
  // Messages of libprotobuf about a file or a type that is registered twice.
  if (has("GeneratedDatabase") || has("already exists in database") || has("descriptor"))
    return "goaktd or another plugin has already loaded protobuf files of the same name: rename "
           "the file and its package, or load only one of the plugins";
  if (has("cannot open shared object")) return "install the libraries that the plugin requires";
  return "its static initializers, or those of its libraries, must not fail";
}

tl::unexpected<Error> incompatible(
    const std::string& why, const std::string& hint = "rebuild it against the installed library") {
  return unexpected(Error(ErrorCode::invalid_argument, why).with_hint(hint));
}

std::string name_of(PluginInfo::StandardLibrary library) {
  using enum PluginInfo::StandardLibrary;
  switch (library) {
    case libstdcxx:
      return "libstdc++ in its default mode";
    case debug_mode:
      return "the debug mode of libstdc++ (-D_GLIBCXX_DEBUG)";
    case old_string_abi:
      return "the old string ABI of libstdc++ (-D_GLIBCXX_USE_CXX11_ABI=0)";
    case libcxx:
      return "libc++ (-stdlib=libc++)";
  }
  return "an unknown standard library";
}

// The runtime of a sanitizer ends the process if it is loaded after the start.
Status check_sanitizer(PluginInfo::Sanitizer sanitizer) {
  if (sanitizer == PluginInfo::Sanitizer::none) return {};
  const bool is_address = sanitizer == PluginInfo::Sanitizer::address;
  if (::dlsym(RTLD_DEFAULT, is_address ? "__asan_init" : "__tsan_init") != nullptr) return {};
  if (is_address)
    return incompatible("it was built with -fsanitize=address, and this process lacks that runtime",
                        "start the node with LD_PRELOAD=$(g++ -print-file-name=libasan.so)");
  return incompatible("it was built with -fsanitize=thread, and this process lacks that runtime",
                      "build goaktd with the preset tsan, and the plugin against that build");
}

}  // namespace

std::optional<PluginInfo> find_plugin_info(std::string_view file_content) {
  std::string marker(internal::kReversedMarker);
  std::reverse(marker.begin(), marker.end());
  for (auto at = file_content.find(marker); at != std::string_view::npos;
       at = file_content.find(marker, at + 1)) {
    if (file_content.size() - at < sizeof(PluginInfo)) break;
    PluginInfo info;
    std::memcpy(&info, file_content.data() + at, sizeof info);
    // The marker of a PluginInfo is followed by zeros. Elsewhere it is part of some other text.
    const bool is_terminated = std::all_of(info.marker + marker.size(), std::end(info.marker),
                                           [](char c) { return c == '\0'; });
    if (is_terminated && !text_of(info.build_id).empty()) return info;
  }
  return std::nullopt;
}

Status check_compatible(const PluginInfo& info) {
  if (info.api != PluginInfo::kApi) {
    return incompatible("it uses version " + std::to_string(info.api) +
                        " of the plugin interface, this node version " +
                        std::to_string(PluginInfo::kApi));
  }
  if (text_of(info.build_id) != library_build_id()) {
    return incompatible("it was built against build " + std::string(text_of(info.build_id)) +
                        " of the library, this node runs build " + std::string(library_build_id()));
  }
  // 3021012 is 3.21.12. Patch releases, the last three digits, are compatible.
  if (info.protobuf != 0 && info.protobuf / 1000 != library_protobuf_version() / 1000) {
    return incompatible("it was built with protobuf " + std::to_string(info.protobuf) +
                        ", this node with " + std::to_string(library_protobuf_version()));
  }
  if (info.standard_library != internal::kStandardLibrary) {
    return incompatible(
        "it was built with " + name_of(info.standard_library) + ", this node with " +
            name_of(internal::kStandardLibrary),
        "rebuild it without that option, which changes the layout of standard types");
  }
  return check_sanitizer(info.sanitizer);
}

std::string plugin_path(const std::string& name, const std::string& folder) {
  if (name.find('/') != std::string::npos) return name;
  std::error_code error;
  if (std::filesystem::exists(name, error) && name.ends_with(".so"))
    return "./" + name;  // Without a slash, dlopen() would search the system's directories.
  return folder + "/" + name + (name.ends_with(".so") ? "" : ".so");
}

Status register_plugin(Kinds& kinds, const std::string& name,
                       const std::function<void(Plugin&)>& body) {
  Plugin plugin(kinds, name);
  const auto run = [&]() -> Status {
    body(plugin);
    if (!plugin.status()) return unexpected(plugin.status().error().clone());
    return {};
  };
  return guarded(run, [](const Thrown& thrown) {
    return Error(ErrorCode::invalid_argument,
                 "its registration threw an exception: " + thrown.what);
  });
}

Status load_plugin(const std::string& path, Kinds& kinds) {
  std::string name;
  {
    const MappedFile file(path);
    if (file.content().empty()) {
      return refuse(path, std::string("cannot read it: ") + std::strerror(errno),
                    "give a path, or a name in plugins.dir");
    }
    const auto info = find_plugin_info(file.content());
    if (!info)
      return refuse(path, "it is not a plugin", "add GOAKT_PLUGIN(...) to one of its sources");
    if (const Status fits = check_compatible(*info); !fits)
      return refuse(path, fits.error().message(), std::string(fits.error().hint()));
    name = text_of(info->name);
  }
  if (const auto error = test_load(path))
    return refuse(path, "cannot be loaded: " + *error, hint_for(*error));
  void* const handle = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);  // Never closed.
  if (handle == nullptr) return refuse(path, ::dlerror(), "");
  using Register = void (*)(Plugin*);
  const auto body = reinterpret_cast<Register>(::dlsym(handle, "goakt_plugin_v1"));
  if (body == nullptr)
    return refuse(path, "it does not export goakt_plugin_v1", "use GOAKT_PLUGIN");
  const Status registered = register_plugin(kinds, name, [body](Plugin& plugin) { body(&plugin); });
  if (!registered) return refuse(path, registered.error().message(), "");
  return {};
}

}  // namespace goakt::daemon
