#include "goakt/cluster/stored/row_writer.h"

#include "goakt/base/backoff.h"
#include "goakt/base/random.h"
#include "goakt/remote/wire/stored_tree.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

namespace goakt::cluster {

namespace {

// Changes for which nobody waits are gathered for so long.
constexpr Duration kRowGatherTime = std::chrono::milliseconds(50);
constexpr Backoff kRowRetries{std::chrono::milliseconds(100), std::chrono::seconds(2)};
// No further row is added to a batch of this size.
constexpr std::size_t kRowBatchBytes = std::size_t{4} << 20;
constexpr std::uint64_t kAllChanges = std::numeric_limits<std::uint64_t>::max();

std::string encode_children(const std::map<std::string, Descendant>& children) {
  if (children.empty()) return {};
  SavedTree tree;
  for (const auto& entry : children) tree.descendants.push_back(entry.second);
  return wire::encode_tree(tree);
}

}  // namespace

RowWriter::RowWriter(coro::Strand& strand, StoredTable& table, std::string owner, Names names,
                     Logger log)
    : strand_(strand),
      table_(table),
      owner_(std::move(owner)),
      names_(std::move(names)),
      log_(std::move(log)) {}

// -- Changes

void RowWriter::add(const std::string& name, Tree tree, std::int64_t token, bool may_have_row) {
  Entry& entry = entries_[name];
  if (tree.hold.use_count() != 0) urgent_.set();
  entry.tree = std::move(tree);
  entry.tree->number = ++last_change_;
  if (token != 0) entry.token = token;
  entry.may_have_row = entry.may_have_row || may_have_row;
  touch(name);
}

RowWriter::Tree* RowWriter::find(const std::string& name) {
  const auto found = entries_.find(name);
  return found != entries_.end() && found->second.tree ? &*found->second.tree : nullptr;
}

void RowWriter::touch(const std::string& name) {
  Entry& entry = entries_.at(name);
  entry.change = ++last_change_;
  enqueue(name, entry);
}

void RowWriter::enqueue(const std::string& name, Entry& entry) {
  if (!std::exchange(entry.is_queued, true)) queue_.push_back(name);
  if (!std::exchange(is_running_, true)) strand_.start(run());
}

void RowWriter::remove(const std::string& name) {
  entries_[name].may_have_row = true;
  end(name);
}

void RowWriter::end(const std::string& name) {
  entries_.at(name).tree.reset();
  touch(name);
}

void RowWriter::let_go(const std::string& name) {
  const auto found = entries_.find(name);
  if (found == entries_.end() || !found->second.tree) return;
  finish(found->second, kAllChanges,
         fail(ErrorCode::relocation_in_progress, "the actor has left its node"));
  entries_.erase(found);
}

void RowWriter::commit(const std::string& name, Callback<void> done) {
  const auto found = entries_.find(name);
  if (found == entries_.end()) return strand_.reply<void>(std::move(done), Status());
  // It is written again, because an earlier write may have raised no mark.
  touch(name);
  found->second.waiters.push_back({last_change_, std::move(done)});
  ++waiters_;
  urgent_.set();
}

coro::Task<Status> RowWriter::flush() {
  if (!is_running_) co_return Status();
  auto flushed = flushes_.add();
  urgent_.set();
  co_return co_await flushed;
}

std::vector<Pid> RowWriter::actors() const {
  std::vector<Pid> running;
  for (const auto& entry : entries_)
    if (entry.second.tree) running.push_back(entry.second.tree->actor);
  return running;
}

// -- Writing

coro::Task<> RowWriter::run() {
  // The thread of a spawn that has started this coroutine must not do its work.
  co_await strand_.yield();
  unsigned failures = 0;
  while (!queue_.empty()) {
    if (waiters_ == 0 && flushes_.empty() && queue_.size() < StoredTable::kMaxRows) {
      co_await urgent_.wait_for(kRowGatherTime);
      co_await strand_.yield();
    }
    const Status written = co_await write_batch();
    if (written) {
      failures = 0;
      continue;
    }
    if (failures++ == 0 && !written.error().is(ErrorCode::relocation_in_progress))
      log_.warn("changes of stored actors wait for the database",
                {{"actors", queue_.size()}, {"error", written.error().message()}});
    flushes_.finish(strand_, written);
    co_await urgent_.wait_for(kRowRetries.after(failures));
  }
  is_running_ = false;
  flushes_.finish(strand_, Status());
}

coro::Task<std::optional<storage::StoredWrite>> RowWriter::prepare(std::string name) {
  if (const Entry& ended = entries_.at(name); !ended.tree && ended.is_contested) {
    const std::uint64_t change = ended.change;
    auto question = names_.is_abandoned(name);
    const Result<bool> is_abandoned = co_await question;
    const auto found = entries_.find(name);
    if (!is_abandoned || found == entries_.end() || found->second.change != change)
      co_return std::nullopt;
    found->second.may_have_row = *is_abandoned;
  }
  if (const Entry& blind = entries_.at(name);
      blind.tree && blind.tree->is_unread && blind.is_contested) {
    auto reading = names_.catch_up(name);
    const Status read = co_await reading;
    if (!read || find(name) == nullptr) co_return std::nullopt;
  }
  Entry& entry = entries_.at(name);
  if (!entry.tree && !entry.may_have_row) {
    finish(entry, kAllChanges, Status());
    entries_.erase(name);
    co_return std::nullopt;
  }
  storage::StoredWrite write{name, entry.token};
  if (!entry.tree) co_return std::move(write);
  write.record = entry.tree->record.empty() ? names_.held_record(name) : entry.tree->record;
  if (write.record.empty()) co_return std::nullopt;
  write.token = static_cast<std::int64_t>(Rng::local()() | 1U);
  write.children = encode_children(entry.tree->children);
  write.state = entry.tree->state;
  entry.may_have_row = true;
  co_return std::move(write);
}

coro::Task<Status> RowWriter::write_batch() {
  storage::StoredBatch batch{owner_};
  std::map<std::string, Sent> sent;
  std::vector<std::string> deferred;
  std::size_t bytes = 0;
  for (std::size_t left = std::min(queue_.size(), StoredTable::kMaxRows);
       left != 0 && bytes < kRowBatchBytes; --left) {
    const std::string name = std::move(queue_.front());
    queue_.pop_front();
    const auto queued = entries_.find(name);
    if (queued == entries_.end() || !std::exchange(queued->second.is_queued, false)) continue;
    std::optional<storage::StoredWrite> write;
    if (!sent.contains(name)) write = co_await prepare(name);
    if (!write) {
      deferred.push_back(name);
      continue;
    }
    const Entry& entry = entries_.at(name);
    batch.is_acknowledged = batch.is_acknowledged || !entry.waiters.empty();
    bytes += write->record.size() + write->children.size();
    if (write->state) bytes += write->state->size();
    sent.emplace(name, Sent{name, entry.change, write->token});
    batch.writes.push_back(*std::move(write));
  }
  std::ranges::sort(batch.writes, {}, &storage::StoredWrite::name);
  std::erase_if(deferred, [this](const std::string& name) { return !contains(name); });
  for (const std::string& name : deferred) enqueue(name, entries_.at(name));
  if (sent.empty() && deferred.empty()) co_return Status();
  if (sent.empty())
    co_return fail(ErrorCode::relocation_in_progress, "this node does not hold the name now");

  auto writing = table_.write(std::move(batch));
  auto tokens = co_await writing;
  if (tokens) {
    auto token = tokens->begin();
    for (const auto& one : sent) on_written(one.second, *token++);
    co_return Status();
  }
  Status failed = unexpected(std::move(tokens).error());
  for (const auto& one : sent)
    if (contains(one.first)) enqueue(one.first, entries_.at(one.first));
  for (auto name = queue_.begin(); waiters_ != 0 && name != queue_.end(); ++name)
    if (contains(*name)) finish(entries_.at(*name), kAllChanges, failed);
  co_return std::move(failed);
}

void RowWriter::on_written(const Sent& sent, std::int64_t token) {
  const auto found = entries_.find(sent.name);
  if (found == entries_.end()) return;
  Entry& entry = found->second;
  entry.token = token;
  entry.is_contested = token != sent.token;
  if (entry.is_contested) {
    urgent_.set();
    return enqueue(sent.name, entry);
  }
  finish(entry, sent.change, Status());
  if (entry.tree) entry.tree->is_unread = false;
  if (entry.change != sent.change) return;
  if (!entry.tree) {
    entries_.erase(found);
    return;
  }
  entry.tree->state.reset();
  entry.tree->hold.reset();
}

void RowWriter::finish(Entry& entry, std::uint64_t change, const Status& result) {
  waiters_ -= std::erase_if(entry.waiters, [&](const Waiter& waiter) {
    if (waiter.change > change) return false;
    strand_.reply<void>(waiter.done,
                        result ? Status() : Status(unexpected(result.error().clone())));
    return true;
  });
}

}  // namespace goakt::cluster
