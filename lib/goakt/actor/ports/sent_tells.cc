#include "goakt/actor/ports/sent_tells.h"

#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/belongings.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/base/address.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::internal {

namespace {

// As long as a move may wait for the backlog of a tree.
constexpr Duration kMovingReceiverLifetime = std::chrono::minutes(1);

}  // namespace

std::string SentTells::name_of_sender(const Envelope& message) const {
  if (!system_.ports.directory || origin_kind(message.origin) != OriginKind::actor) return {};
  const Pid sender = sender_of(message.origin);
  if (!sender || !sender.is_local() || sender.is_system()) return {};
  const std::string address = sender.path();
  return std::string(top_level_path(exact_name(address)));
}

SentTells::Sender& SentTells::entry_of(const std::string& sender) {
  if (senders_.size() >= prune_size_) {
    const TimePoint now = system_.clock.now();
    std::erase_if(senders_, [now](const auto& entry) {
      return entry.second.hold.expired() &&
             std::ranges::all_of(entry.second.moving_receivers,
                                 [now](const auto& receiver) { return receiver.second <= now; });
    });
    prune_size_ = std::max(kMinPruneSize, 2 * senders_.size());
  }
  return senders_[sender];
}

SentTells::Hold SentTells::hold(const Message& message) {
  return hold_name(name_of_sender(*message.get()));
}

SentTells::Hold SentTells::hold_address(std::string_view sender) {
  if (!sender.starts_with(system_.address_prefix())) return nullptr;
  return hold_name(std::string(top_level_path(exact_name(sender))));
}

SentTells::Hold SentTells::hold_name(const std::string& sender) {
  if (sender.empty()) return nullptr;
  const MutexLock lock(mutex_);
  Sender& entry = entry_of(sender);
  Hold held = entry.hold.lock();
  if (!held) {
    held = std::make_shared<char>();
    entry.hold = held;
  }
  return held;
}

bool SentTells::is_held(const std::string& sender) const {
  const MutexLock lock(mutex_);
  const auto found = senders_.find(sender);
  return found != senders_.end() && !found->second.hold.expired();
}

void SentTells::note_moving_receiver(const Envelope& message, const Pid& receiver) {
  const std::string sender = name_of_sender(message);
  if (sender.empty()) return;
  const std::string path(exact_name(receiver.path()));
  // A tree that has arrived waits for the messages among its own actors.
  if (top_level_path(path) == sender) return;
  const TimePoint now = system_.clock.now();
  const MutexLock lock(mutex_);
  auto& receivers = entry_of(sender).moving_receivers;
  const bool is_new = receivers.insert_or_assign(path, now + kMovingReceiverLifetime).second;
  // A sender that never moves must not collect all receivers that ever did.
  if (is_new && receivers.size() % kMinPruneSize == 0)
    std::erase_if(receivers, [now](const auto& entry) { return entry.second <= now; });
}

std::vector<std::string> SentTells::moving_receivers_of(const std::string& sender) const {
  std::vector<std::string> paths;
  const TimePoint now = system_.clock.now();
  const MutexLock lock(mutex_);
  if (const auto found = senders_.find(sender); found != senders_.end())
    for (const auto& [path, forgotten_at] : found->second.moving_receivers)
      if (forgotten_at > now) paths.push_back(path);
  return paths;
}

TellMark::TellMark(const Cell& top) : system_(top.system), sender_(tree_path_of(top)) {}

bool TellMark::is_reached() {
  const Moves& moves = moves_of(*system_);
  if (!have_arrived_) {
    const auto services = moves.services();
    if (!services) return true;
    if (moves.sent_tells.is_held(sender_)) return false;
    have_arrived_ = services->mark_tells(sender_);
  }
  if (!have_arrived_()) return false;
  // The acknowledgements may have shown that some of them still wait for their grains.
  if (!moves.sent_tells.is_held(sender_)) return true;
  have_arrived_ = nullptr;
  return false;
}

}  // namespace goakt::internal
