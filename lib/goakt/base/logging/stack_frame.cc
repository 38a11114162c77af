#include "goakt/base/logging/stack_frame.h"

#include "goakt/base/lru_cache.h"
#include "goakt/base/mutex.h"

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cxxabi.h>
#include <dlfcn.h>
#include <elfutils/libdwfl.h>
#include <fmt/format.h>
#include <memory>
#include <optional>
#include <string_view>

namespace goakt {

namespace {

constexpr std::size_t kMaxCachedFrames = 4'096;
// The name of a template can have kilobytes, and would leave no room for the outer frames.
constexpr std::size_t kMaxFunctionName = 200;

std::string_view file_name_of(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

bool is_application_code(const void* address) {
  constexpr std::string_view kLibraries[] = {"libstdc++.", "libc++", "libc.", "libgoakt."};
  // The templates of the namespace std are compiled into the application.
  constexpr std::string_view kStandardNames[] = {"_ZSt", "_ZNSt", "_ZNKSt", "_ZNRSt", "_ZNKRSt"};
  const auto begins_with_any = [](std::string_view text, std::span<const std::string_view> all) {
    return std::ranges::any_of(all, [text](std::string_view one) { return text.starts_with(one); });
  };
  Dl_info info{};
  if (::dladdr(address, &info) == 0 || info.dli_fname == nullptr) return false;
  return !begins_with_any(file_name_of(info.dli_fname), kLibraries) &&
         (info.dli_sname == nullptr || !begins_with_any(info.dli_sname, kStandardNames));
}

// Looks up the function name and source line of a code address, using libdw to read the executable
// and the loaded shared libraries. Nothing is found for a file that was replaced after it was
// loaded, because Linux marks the file's mapping as deleted.
class LoadedFiles {
 public:
  LoadedFiles() {
    std::FILE* const maps = files_ ? std::fopen("/proc/self/maps", "re") : nullptr;
    if (maps == nullptr) return;
    ::dwfl_linux_proc_maps_report(files_.get(), maps);
    ::dwfl_report_end(files_.get(), nullptr, nullptr);
    std::fclose(maps);
  }

  // Returns the mangled name, or null.
  const char* function_at(Dwarf_Addr address) const {
    GElf_Off offset = 0;
    GElf_Sym symbol{};
    const char* const name = ::dwfl_module_addrinfo(file_at(address), address, &offset, &symbol,
                                                    nullptr, nullptr, nullptr);
    return offset < symbol.st_size ? name : nullptr;
  }

  // Returns " at cart.cc:17", or an empty text. dwfl_module_getsrc() would need the section
  // .debug_aranges, which clang does not write.
  std::string line_at(Dwarf_Addr address) const {
    Dwfl_Module* const file = file_at(address);
    Dwarf_Addr bias = 0;
    for (Dwarf_Die* unit = nullptr; (unit = ::dwfl_module_nextcu(file, unit, &bias)) != nullptr;) {
      if (::dwarf_haspc(unit, address - bias) != 1) continue;
      Dwarf_Line* const line = ::dwarf_getsrc_die(unit, address - bias);
      const char* const source = ::dwarf_linesrc(line, nullptr, nullptr);
      if (int number = 0; source != nullptr && ::dwarf_lineno(line, &number) == 0 && number > 0)
        return fmt::format(" at {}:{}", file_name_of(source), number);
    }
    return {};
  }

 private:
  // The functions of libdw accept the null that another has returned.
  Dwfl_Module* file_at(Dwarf_Addr address) const {
    return ::dwfl_addrmodule(files_.get(), address);
  }

  // The standard search for separate debug files may download them, and they are large.
  static int find_no_debug_file(Dwfl_Module*, void**, const char*, Dwarf_Addr, const char*,
                                const char*, GElf_Word, char**) {
    return -1;
  }

  const Dwfl_Callbacks callbacks_{::dwfl_linux_proc_find_elf, find_no_debug_file, nullptr, nullptr};
  const std::unique_ptr<Dwfl, void (*)(Dwfl*)> files_{::dwfl_begin(&callbacks_), ::dwfl_end};
};

std::string readable_name(const char* symbol) {
  const std::unique_ptr<char, void (*)(void*)> demangled(
      std::string_view(symbol).starts_with("_Z")
          ? abi::__cxa_demangle(symbol, nullptr, nullptr, nullptr)
          : nullptr,
      std::free);
  std::string name = demangled ? demangled.get() : symbol;
  if (name.size() > kMaxFunctionName) name.replace(kMaxFunctionName, name.npos, "...");
  return name;
}

std::string describe_frame(const void* frame, const LoadedFiles& files) {
  Dl_info info{};
  if (::dladdr(frame, &info) == 0 || info.dli_fname == nullptr) return fmt::format("{}", frame);
  const auto address = reinterpret_cast<std::uintptr_t>(frame);
  std::string text = fmt::format("{}+{:#x}", file_name_of(info.dli_fname),
                                 address - reinterpret_cast<std::uintptr_t>(info.dli_fbase));
  if (const char* const symbol = info.dli_sname ? info.dli_sname : files.function_at(address))
    text.append(" ").append(readable_name(symbol));
  return text.append(files.line_at(address));
}

struct FrameCache {
  // It also keeps one LoadedFiles from taking the mappings of another for loaded code.
  Mutex mutex;
  LruCache<std::string> texts GOAKT_GUARDED_BY(mutex);  // by address
};

}  // namespace

// Only the texts are kept. The tables are much larger, and are released before this returns.
std::vector<std::string> frame_texts(std::span<void* const> stack) {
  static auto* const cache = new FrameCache;  // Threads may use it while the process exits.
  MutexLock lock(cache->mutex);
  std::optional<LoadedFiles> files;
  std::vector<std::string> texts;
  for (const void* const frame : stack) {
    const std::string key = fmt::format("{}", frame);
    const std::string* text = cache->texts.find(key);
    if (text == nullptr) {
      if (!files) files.emplace();
      if (cache->texts.size() == kMaxCachedFrames) cache->texts.erase(cache->texts.oldest()->key);
      text = &cache->texts.insert(key, describe_frame(frame, *files));
    }
    texts.push_back(*text);
  }
  return texts;
}

std::string place_in(std::span<void* const> stack) {
  const auto place = std::ranges::find_if(stack, is_application_code);
  return place == stack.end() ? std::string() : frame_texts({&*place, std::size_t{1}}).front();
}

}  // namespace goakt
