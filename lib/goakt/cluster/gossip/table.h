#pragma once

#include "goakt/base/export.h"
#include "goakt/base/random.h"
#include "goakt/cluster/gossip/member.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace goakt::gossip {

// All known members, including the local one, in the order in which they are probed. Dead members
// stay in the table for some time, so that outdated messages about them are recognised.
class GOAKT_INTERNAL_API MemberTable {
 public:
  std::size_t size() const noexcept { return order_.size(); }

  // Number of entries in the name index. It always equals size(); the simulation checks this.
  std::size_t indexed() const noexcept { return by_name_.size(); }

  // Counts the changes of states and incarnations, and the removals. Whoever changes a member calls
  // note_change().
  std::uint64_t revision() const noexcept { return revision_; }

  void note_change() noexcept { ++revision_; }

  Member& at(std::size_t index) { return *order_[index]; }

  const Member& at(std::size_t index) const { return *order_[index]; }

  Member* find(std::string_view name);
  const Member* find(std::string_view name) const;

  // Inserts at a random position, so that new members are not all probed last.
  Member& insert(Member member, Rng& random);

  // Removes the members that satisfy `gone`, then shuffles the others.
  template <class Gone>
  void reap_and_shuffle(Gone gone, Rng& random) {
    std::erase_if(order_, [&](const auto& member) {
      if (!gone(*member)) return false;
      forget(*member);
      note_change();
      return true;
    });
    shuffle(order_, random);
  }

  // Returns up to `count` different random members that satisfy `qualifies`. Like memberlist, it
  // gives up after a number of draws, so it may return fewer than exist.
  template <class Qualifies>
  std::vector<Member*> choose(std::size_t count, Rng& random, Qualifies qualifies) {
    std::vector<Member*> chosen;
    const auto n = order_.size();
    const auto consider = [&](Member* member) {
      if (qualifies(*member) && std::find(chosen.begin(), chosen.end(), member) == chosen.end())
        chosen.push_back(member);
    };
    if (n < 3 * count) {
      std::vector<Member*> all;
      for (const auto& member : order_) all.push_back(member.get());
      shuffle(all, random);
      for (std::size_t i = 0; i < n && chosen.size() < count; ++i) consider(all[i]);
    } else {
      for (std::size_t i = 0; i < 3 * n && chosen.size() < count; ++i)
        consider(order_[random.below(n)].get());
    }
    return chosen;
  }

  auto begin() const { return order_.begin(); }

  auto end() const { return order_.end(); }

 private:
  void forget(const Member& member);

  // std::shuffle is implementation-defined, but a seed must give the same run on all platforms.
  template <class T>
  static void shuffle(std::vector<T>& items, Rng& random) {
    for (std::size_t i = items.size(); i > 1; --i) std::swap(items[i - 1], items[random.below(i)]);
  }

  std::vector<std::unique_ptr<Member>> order_;
  // The keys point to the names in the members.
  std::unordered_map<std::string_view, Member*> by_name_;
  std::uint64_t revision_ = 0;
};

}  // namespace goakt::gossip
