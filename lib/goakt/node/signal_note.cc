#include "goakt/node/signal_note.h"

#include "goakt/actor/inspection/running_actor.h"
#include "goakt/base/formats/read_file.h"

#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <fcntl.h>
#include <sstream>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

namespace goakt::node {

namespace {

// The file has this many texts, each of which ends with a zero byte.
constexpr std::size_t kSignalNoteFields = 10;

}  // namespace

SignalNote::SignalNote(const std::string& path, const NodeProcess& process)
    : birthdate_(process.birthdate) {
  if (path.size() < path_.size()) path.copy(path_.data(), path.size());
  process.node.copy(node_.data(), node_.size() - 1);
}

void SignalNote::write(const RunningActor& actor, std::string_view signal) noexcept {
  char birthdate[24] = {};
  char now[24] = {};
  std::to_chars(birthdate, birthdate + sizeof birthdate - 1, birthdate_);
  std::to_chars(now, now + sizeof now - 1,
                WallTime(std::chrono::system_clock::now()).time_since_epoch().count());
  const std::string_view fields[kSignalNoteFields] = {
      node_.data(), birthdate,         now,        signal,
      actor.name,   actor.parent,      actor.root, actor.root_parent,
      actor.kind,   actor.message_type};
  char zero = 0;
  iovec parts[2 * kSignalNoteFields];
  for (std::size_t i = 0; i < kSignalNoteFields; ++i) {
    parts[2 * i] = {const_cast<char*>(fields[i].data()), fields[i].size()};
    parts[2 * i + 1] = {&zero, 1};
  }
  // A node that has stored nothing so far may have no directory yet.
  for (char& letter : path_) {
    if (letter != '/') continue;
    letter = 0;
    ::mkdir(path_.data(), 0777);
    letter = '/';
  }
  const int file =
      ::open(path_.data(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (file < 0) return;
  // Only the process dies, so the kernel's cache suffices. Nothing can be done about a failure.
  [[maybe_unused]] const ssize_t written = ::writev(file, parts, int{2 * kSignalNoteFields});
  ::close(file);
}

std::optional<CrashNote> SignalNote::read(const std::string& path) {
  std::istringstream content(read_file(path).value_or(""));
  std::array<std::string, kSignalNoteFields> fields;
  for (std::string& field : fields) std::getline(content, field, '\0');
  if (!content.good()) return std::nullopt;
  const auto& [address, birthdate, moment, cause, name, parent, root, root_parent, kind, type] =
      fields;
  const RunningActor actor{name, parent, root, root_parent, kind, type};
  const auto number = [](const std::string& text) -> std::int64_t {
    return std::strtoll(text.c_str(), nullptr, 10);
  };
  return CrashNote{.process = {address, number(birthdate)},
                   .sequence = kSequence,
                   .time = WallTime(Duration(number(moment))),
                   .blame = blame_for(actor, cause),
                   .has_ended = true};
}

}  // namespace goakt::node
