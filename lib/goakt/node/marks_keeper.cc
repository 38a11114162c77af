#include "goakt/node/marks_keeper.h"

#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"
#include "goakt/durable/storage/marks/marks_json.h"
#include "goakt/durable/storage/marks/place.h"
#include "goakt/durable/storage/storage_client.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <system_error>
#include <utility>

namespace goakt::node {

namespace {

using storage::Fitness;

constexpr Duration kMarksWriteInterval = std::chrono::seconds(1);
// Each change wakes the thread.
constexpr Duration kMarksIdlePause = std::chrono::hours(24);

// The programs of a user can share data.dir, and each may have a store of its own.
std::string file_of_marks(const std::string& directory, Uuid store) {
  return directory + "/marks-" + store.to_string() + ".json";
}

struct MarksFile {
  storage::Marks marks;
  std::uint64_t directory = 0;  // see identity_of_file()
};

void json_fields(json_struct::Is<MarksFile> auto& file, auto field) {
  storage::json_fields(file.marks, field);
  field("directory", file.directory);
}

storage::KeptMarks read_marks(const std::string& directory, const Logger& log, Uuid store) {
  const std::string path = file_of_marks(directory, store);
  const auto file = json_struct::parse<MarksFile>(read_text_file(path).value_or(""),
                                                  json_struct::MissingKeys::are_errors);
  if (!file) {
    if (std::error_code ignored; std::filesystem::exists(path, ignored))
      log.warn("the marks in data.dir cannot be read, so this node starts like a new machine",
               {{"file", path}});
    return {};
  }
  return {file->marks, file->directory != storage::identity_of_file(directory)};
}

}  // namespace

std::unique_ptr<storage::KnownCommits> recall_marks(const config::Settings& settings,
                                                    const Logger& log) {
  return std::make_unique<storage::KnownCommits>(
      std::bind_front(&read_marks, config::data_directory(settings), log));
}

MarksKeeper::MarksKeeper(const config::Settings& settings, Dependencies deps)
    : deps_(std::move(deps)),
      known_(*deps_.client.known_commits()),
      directory_(config::data_directory(settings)),
      accepts_loss_(settings.get(config::kStateAcceptLoss)) {
  known_.watch([this] { thread_.wake(); });
  thread_.repeat([this] { return step(); });
}

MarksKeeper::~MarksKeeper() {
  thread_.stop();
  known_.watch(nullptr);
  write();
}

Duration MarksKeeper::step() {
  const storage::Assessment found = known_.status();
  report(found);
  const bool may_accept = accepts_loss_ && found.fitness == Fitness::behind;
  // The server that has the commits may only be restarting.
  if (may_accept && SystemClock::instance().now() - reported_at_ >= deps_.client.options().timeout)
    accept_loss(found);
  if (write() || may_accept) return kMarksWriteInterval;
  known_.watch([this] { thread_.wake(); });
  const bool is_current = known_.marks() == written_ && known_.fitness() == found.fitness;
  return is_current ? kMarksIdlePause : Duration::zero();
}

bool MarksKeeper::write() {
  const storage::Marks marks = known_.marks();
  if (marks == written_) return false;
  // The content has the identity of the directory, so replace_data_file() would create it too late.
  std::error_code ignored;
  std::filesystem::create_directories(directory_, ignored);
  const MarksFile file{marks, storage::identity_of_file(directory_)};
  const Status done =
      replace_file(file_of_marks(directory_, known_.store()), json_struct::write(file).dump());
  if (done)
    written_ = marks;
  else if (deps_.write_error.get().empty())
    deps_.log.log(LogLevel::warn, "the node cannot keep its marks; repair data.dir", done.error());
  deps_.write_error.set(done ? std::string() : done.error().message());
  return true;
}

void MarksKeeper::report(const storage::Assessment& found) {
  if (found.fitness == reported_.fitness && found.server == reported_.server) return;
  const bool had_problem = !reported_.problem().empty();
  reported_ = found;
  reported_at_ = SystemClock::instance().now();
  if (found.fitness == Fitness::behind)
    deps_.log.error("this node refuses its database", {{"reason", found.problem_and_remedy()}});
  else if (found.fitness == Fitness::copy)
    deps_.log.warn("this node uses a copy", {{"reason", found.problem_and_remedy()}});
  else if (had_problem)
    deps_.log.info("this node accepts its database", {{"database", found.place}});
}

void MarksKeeper::accept_loss(const storage::Assessment& found) {
  if (!deps_.may_accept()) return;
  storage::Acceptance acceptance = known_.acceptance();
  if (acceptance.server != found.server) return;
  // A former primary lacks an unknown number of commits.
  acceptance.unacknowledged = std::max<std::int64_t>(found.missing, 1);
  if (deps_.client.connect({})->begin_generation(acceptance))
    deps_.log.error("data loss: the node continues, because state.accept-loss is set",
                    {{"reason", found.problem()}});
}

}  // namespace goakt::node
