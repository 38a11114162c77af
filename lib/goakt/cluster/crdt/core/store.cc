#include "goakt/cluster/crdt/core/store.h"

#include "goakt/base/formats/utf8.h"
#include "goakt/base/limits.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <atomic>
#include <fmt/format.h>
#include <set>
#include <tuple>
#include <utility>

namespace goakt::crdt::core {

// What a store shares with its entries.
struct StoreState {
  StoreState(const Clock& clock, StoreOptions options)
      : clock(clock), options(std::move(options)) {}

  void add_changed(const std::string& id) {
    MutexLock lock(mutex);
    const bool is_first = changed.empty();
    changed.insert(id);
    lock.unlock();
    if (is_first && options.on_changed) options.on_changed();
  }

  const Clock& clock;
  const StoreOptions options;
  // The entries that are not empty.
  std::atomic<std::size_t> keys = 0;
  std::atomic<std::uint64_t> revision = 0;
  Mutex mutex;
  std::set<std::string> changed GOAKT_GUARDED_BY(mutex);
};

namespace {

Status check_value_size(std::string_view id, std::size_t bytes, std::size_t limit) {
  if (!at_limit(Limit::data_value_size, bytes > limit)) return {};
  return fail(ErrorCode::state_too_large,
              fmt::format("the replicated value \"{}\" needs {} bytes, but the limit is {}; remove "
                          "elements, or spread them over several keys",
                          id, bytes, limit));
}

}  // namespace

Status check_key(std::string_view id) {
  if (!id.empty() && id.size() <= kMaxKeyLength && is_valid_utf8(id)) return {};
  return fail(
      ErrorCode::invalid_argument,
      fmt::format("a key of replicated data must be 1 to {} bytes of UTF-8", kMaxKeyLength));
}

// Reports a change when it is destroyed. Declare it before the lock, so that no lock is held then.
struct Entry::Announcement {
  explicit Announcement(Entry& entry) : entry(entry) {}

  Announcement(const Announcement&) = delete;
  Announcement& operator=(const Announcement&) = delete;

  ~Announcement() {
    if (must_list) entry.store_->add_changed(entry.id_);
    for (const auto& watcher : watchers) (*watcher)();
  }

  Entry& entry;
  bool must_list = false;
  std::vector<std::shared_ptr<const Watcher>> watchers;
};

Entry::Entry(std::string id, std::shared_ptr<StoreState> store)
    : id_(std::move(id)), store_(std::move(store)) {}

Content Entry::read() {
  MutexLock lock(mutex_);
  return content();
}

Content Entry::read_to_publish() {
  MutexLock lock(mutex_);
  if (std::exchange(is_unpublished_, false)) content_.revision = ++store_->revision;
  return content();
}

Status Entry::update(Type type, const std::function<void(Value&, Writer&)>& change) {
  const StoreOptions& options = store_->options;
  Announcement announcement(*this);
  MutexLock lock(mutex_);
  if (is_deleted())
    return fail(ErrorCode::data_deleted,
                fmt::format("the replicated key \"{}\" was deleted, and cannot be used again until "
                            "its tombstone has expired",
                            id_));
  Writer writer{.id = options.writer,
                .now = store_->clock.wall(),
                .has_changed = !content_.value,
                .room = options.max_value_size};
  GOAKT_CHECK(prepare(type));
  Value& value = *content_.value;
  // Keeping the old state makes the update copy it, so only oversized values pay for an undo.
  std::optional<Value> before;
  if (value.bytes() > options.max_value_size) before = value;
  try {
    change(value, writer);
  } catch (...) {
    if (writer.has_changed) changed(Origin::local, announcement);
    throw;
  }
  if (before && value.bytes() > before->bytes()) {
    const Value refused = std::exchange(value, *before);
    return check_value_size(id_, refused.bytes(), options.max_value_size);
  }
  if (writer.has_changed) changed(Origin::local, announcement);
  if (writer.refused != 0)
    return check_value_size(id_, options.max_value_size - writer.room + writer.refused,
                            options.max_value_size);
  return check_value_size(id_, before ? 0 : value.bytes(), options.max_merged_size());
}

Result<bool> Entry::merge(const Value& value, bool is_go_delta, const Lifetime& lifetime) {
  Announcement announcement(*this);
  MutexLock lock(mutex_);
  const bool has_dropped =
      lifetime.deleted_at && drop_obsolete_value(*lifetime.deleted_at, announcement);
  Lifetime& known = content_.lifetime;
  const bool is_obsolete =
      lifetime.created_at && known.deleted_at && *lifetime.created_at <= *known.deleted_at;
  if (is_deleted() || is_obsolete) return has_dropped;
  const bool is_new = !content_.value;
  GOAKT_CHECK(prepare(value.type()));
  if (lifetime.created_at && (is_new || *lifetime.created_at < *known.created_at))
    known.created_at = lifetime.created_at;
  Value& own = *content_.value;
  const std::size_t limit = std::max(store_->options.max_merged_size(), own.bytes());
  std::optional<Value> before;
  if (own.bytes() + value.bytes() > limit) before = own;
  const bool has_changed = is_go_delta ? own.merge_delta(value) : own.merge(value);
  if (before && own.bytes() > limit)
    GOAKT_CHECK(check_value_size(id_, std::exchange(own, *before).bytes(), limit));
  if (!has_changed && !is_new) return false;
  changed(Origin::remote, announcement);
  return true;
}

Status Entry::erase() {
  GOAKT_CHECK(apply_tombstone({.deleted_at = store_->clock.wall()}, Origin::local));
  return {};
}

Result<bool> Entry::apply_tombstone(const Tombstone& tombstone) {
  // Copies of a tombstone expire at slightly different times. If a node accepted one to the very
  // end, it could return to a node on which the key is already in use again.
  const Duration ttl = store_->options.tombstone_ttl;
  if (tombstone.age >= ttl - ttl / 100) return apply_deletion(tombstone.deleted_at);
  return apply_tombstone(tombstone, Origin::remote);
}

bool Entry::apply_deletion(WallTime deleted_at) {
  Announcement announcement(*this);
  MutexLock lock(mutex_);
  return drop_obsolete_value(deleted_at, announcement);
}

void Entry::forget_deletion(WallTime deleted_at) {
  MutexLock lock(mutex_);
  if (content_.lifetime.deleted_at == deleted_at) content_.lifetime.deleted_at.reset();
}

Result<bool> Entry::apply_tombstone(const Tombstone& tombstone, Origin origin) {
  Announcement announcement(*this);
  MutexLock lock(mutex_);
  const TimePoint deleted = store_->clock.now() - tombstone.age;
  if (is_deleted()) {
    // Another deletion extends the life of the tombstone. A copy of the same one must not.
    WallTime& known = content_.tombstone->deleted_at;
    if (origin == Origin::remote && tombstone.deleted_at != known) {
      known = std::max(known, tombstone.deleted_at);
      deleted_ = std::max(deleted_, deleted);
      remember_deletion(known);
    }
    return false;
  }
  if (!content_.value) GOAKT_CHECK(occupy());
  content_.tombstone = tombstone;
  WallTime& deleted_at = content_.tombstone->deleted_at;
  if (origin == Origin::local)
    deleted_at = std::max(deleted_at, content_.lifetime.created_at.value_or(deleted_at));
  remember_deletion(deleted_at);
  deleted_ = deleted;
  changed(origin, announcement);
  if (content_.value)
    content_.tombstone->type = content_.value->type();
  else
    announcement.watchers.clear();
  drop_value();
  return true;
}

void Entry::remember_deletion(WallTime deleted_at) {
  // A later time must remain for the next value.
  deleted_at = std::min(deleted_at, WallTime::max() - Duration(1));
  std::optional<WallTime>& known = content_.lifetime.deleted_at;
  if (!known || *known < deleted_at) known = deleted_at;
}

bool Entry::drop_obsolete_value(WallTime deleted_at, Announcement& announcement) {
  remember_deletion(deleted_at);
  if (!content_.value || *content_.lifetime.created_at > *content_.lifetime.deleted_at)
    return false;
  drop_value();
  --store_->keys;
  changed(Origin::remote, announcement);
  return true;
}

void Entry::drop_value() {
  content_.value.reset();
  content_.lifetime.created_at.reset();
}

void Entry::watch(std::weak_ptr<const Watcher> watcher) {
  MutexLock lock(mutex_);
  if (watchers_.size() == watchers_.capacity())
    std::erase_if(watchers_, [](const auto& known) { return known.expired(); });
  watchers_.push_back(std::move(watcher));
}

Content Entry::content() {
  if (is_deleted()) content_.tombstone->age = store_->clock.now() - deleted_;
  return content_;
}

// Also removes an expired tombstone.
bool Entry::is_deleted() {
  if (!content_.tombstone) return false;
  if (store_->clock.now() - deleted_ < store_->options.tombstone_ttl) return true;
  content_.tombstone.reset();
  --store_->keys;
  return false;
}

// Makes sure that there is a value of that type.
Status Entry::prepare(Type type) {
  if (!content_.value) {
    GOAKT_CHECK(occupy());
    content_.value.emplace(type);
    Lifetime& lifetime = content_.lifetime;
    const WallTime now = store_->clock.wall();
    lifetime.created_at =
        lifetime.deleted_at ? std::max(now, *lifetime.deleted_at + Duration(1)) : now;
  }
  if (content_.value->type() == type) return {};
  return fail(ErrorCode::invalid_argument,
              fmt::format("the replicated key \"{}\" has the type {}, not {}", id_,
                          to_string(content_.value->type()), to_string(type)));
}

Status Entry::occupy() {
  GOAKT_CHECK(check_key(id_));
  const std::size_t limit = store_->options.max_keys;
  if (!at_limit(Limit::data_keys, store_->keys++ >= limit)) return {};
  --store_->keys;
  return fail(ErrorCode::overloaded,
              fmt::format("no room for the replicated key \"{}\": the limit is {} keys, including "
                          "deleted ones; keep related values in one map",
                          id_, limit));
}

void Entry::changed(Origin origin, Announcement& announcement) {
  if (origin == Origin::local)
    announcement.must_list = !std::exchange(is_unpublished_, true);
  else
    content_.revision = ++store_->revision;
  std::erase_if(watchers_, [&](const auto& known) {
    auto watcher = known.lock();
    if (!watcher) return true;
    announcement.watchers.push_back(std::move(watcher));
    return false;
  });
}

Store::Store(const Clock& clock, StoreOptions options)
    : state_(std::make_shared<StoreState>(clock, std::move(options))) {}

const Clock& Store::clock() const {
  return state_->clock;
}

const StoreOptions& Store::options() const {
  return state_->options;
}

std::uint64_t Store::revision() const {
  return state_->revision;
}

Status Store::check_size(std::string_view id, std::size_t bytes) const {
  return check_value_size(id, bytes, options().max_merged_size());
}

std::shared_ptr<Entry> Store::open(std::string_view id) {
  MutexLock lock(mutex_);
  if (const auto found = entries_.find(id); found != entries_.end()) return found->second;
  prune();
  return entries_[std::string(id)] = std::make_shared<Entry>(std::string(id), state_);
}

std::vector<std::shared_ptr<Entry>> Store::entries() {
  MutexLock lock(mutex_);
  prune();
  std::vector<std::shared_ptr<Entry>> all;
  all.reserve(entries_.size());
  for (const auto& [id, entry] : entries_) all.push_back(entry);
  return all;
}

std::set<std::string> Store::take_changed() {
  MutexLock lock(state_->mutex);
  return std::exchange(state_->changed, {});
}

// Forgets the empty entries that nobody holds, and the oldest deletions beyond the limit. All nodes
// choose the same ones.
void Store::prune() {
  const TimePoint now = clock().now();
  if (now < next_pruning_) return;
  next_pruning_ = now + std::chrono::seconds(1);
  std::vector<std::tuple<WallTime, std::string_view, Entry*>> deletions;
  std::erase_if(entries_, [&](const auto& known) {
    // Without another holder, the content cannot change after it was read.
    const bool is_held = known.second.use_count() != 1;
    const Content content = known.second->read();
    if (!content.lifetime.deleted_at) return !is_held && content.empty();
    deletions.emplace_back(*content.lifetime.deleted_at, known.first, known.second.get());
    return false;
  });
  if (!at_limit(Limit::data_deletions, deletions.size() > options().max_deletions)) return;
  const auto kept = deletions.end() - static_cast<std::ptrdiff_t>(options().max_deletions);
  std::nth_element(deletions.begin(), kept, deletions.end());
  deletions.erase(kept, deletions.end());
  for (const auto& [deleted_at, id, entry] : deletions) entry->forget_deletion(deleted_at);
}

}  // namespace goakt::crdt::core
