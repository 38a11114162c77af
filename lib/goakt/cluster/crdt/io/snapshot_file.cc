#include "goakt/cluster/crdt/io/snapshot_file.h"

#include "goakt/base/async/executor.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"
#include "goakt/cluster/crdt/core/snapshot.h"
#include "goakt/cluster/crdt/replica.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <utility>

namespace goakt::crdt {

namespace {

// For how long a damaged file is a finding.
constexpr std::chrono::minutes kDamageReported{15};

Status snapshot_error(const std::string& path, const std::string& what) {
  return unexpected(Error(ErrorCode::permission_denied, "the snapshot " + path + " " + what)
                        .with_hint("check the permissions of data.dir, or remove the file"));
}

}  // namespace

Status SnapshotFile::restore(ActorSystem& system, const std::string& path) {
  internal::Replica& replica = internal::Replica::of(system);
  std::error_code error;
  // A node that cannot look into the directory cannot overwrite the file either, and save() says
  // so.
  if (!std::filesystem::exists(path, error)) return {};
  const auto bytes = read_file(path, SIZE_MAX, "it");
  if (!bytes) return snapshot_error(path, "cannot be opened: " + bytes.error().message());
  const Status restored = core::restore_snapshot(replica.store, *bytes);
  if (restored) return {};
  const std::string aside = path + ".damaged";
  std::filesystem::rename(path, aside, error);
  if (error) return snapshot_error(path, "is damaged and cannot be renamed: " + error.message());
  replica.report("the snapshot " + aside + " was set aside: " + restored.error().message(),
                 kDamageReported);
  return {};
}

SnapshotFile::SnapshotFile(ActorSystem& system, std::string path, Duration interval)
    : replica_(internal::Replica::of(system)), path_(std::move(path)), interval_(interval) {
  post_repeatedly(thread_.executor(), interval_, [this] { save(); });
}

SnapshotFile::~SnapshotFile() {
  thread_.stop();
  save();
}

void SnapshotFile::save() {
  // Most applications have no replicated data, and need no writable directory for it.
  if (std::ranges::all_of(replica_.store.entries(), [](const auto& entry) {
        const core::Content content = entry->read();
        return content.empty() && !content.lifetime.deleted_at;
      }))
    return;
  if (const Status saved = replace_data_file(path_, core::encode_snapshot(replica_.store)); !saved)
    replica_.report("the snapshot is not saved: " + saved.error().message(), 2 * interval_);
}

}  // namespace goakt::crdt
