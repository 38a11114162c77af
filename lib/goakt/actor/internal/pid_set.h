#pragma once

#include "goakt/actor/pid.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

namespace goakt::internal {

// A set of actors that keeps the order of insertion. A small set is searched linearly. A larger one
// has a hash index, so that every operation takes constant time on average.
class PidSet {
 public:
  bool empty() const { return size_ == 0; }

  std::size_t size() const { return size_; }

  bool contains(const Pid& pid) const {
    return index_ ? index_->contains(pid)
                  : std::find(places_.begin(), places_.end(), pid) != places_.end();
  }

  // Returns false if the set contained the actor.
  bool insert(const Pid& pid) {
    if (contains(pid)) return false;
    if (index_) index_->emplace(pid, places_.size());
    places_.push_back(pid);
    ++size_;
    if (!index_ && size_ > kSearched) rebuild();
    return true;
  }

  // Returns false if the set did not contain the actor.
  bool erase(const Pid& pid) {
    if (!index_) {
      if (std::erase(places_, pid) == 0) return false;
      --size_;
      return true;
    }
    const auto it = index_->find(pid);
    if (it == index_->end()) return false;
    places_[it->second] = Pid();
    index_->erase(it);
    if (--size_ < places_.size() / 2) rebuild();
    return true;
  }

  std::vector<Pid> list() const {
    std::vector<Pid> all = places_;
    if (all.size() != size_) std::erase(all, Pid());
    return all;
  }

  // Empties the set and returns what it contained.
  std::vector<Pid> take() {
    std::erase(places_, Pid());
    index_.reset();
    size_ = 0;
    return std::exchange(places_, {});
  }

 private:
  static constexpr std::size_t kSearched = 16;

  void rebuild() {
    std::erase(places_, Pid());
    index_.reset();
    if (size_ <= kSearched) return;
    index_ = std::make_unique<std::unordered_map<Pid, std::size_t>>();
    for (std::size_t i = 0; i < places_.size(); ++i) index_->emplace(places_[i], i);
  }

  std::vector<Pid> places_;  // with an index: empty handles where actors were erased
  std::unique_ptr<std::unordered_map<Pid, std::size_t>> index_;
  std::size_t size_ = 0;
};

}  // namespace goakt::internal
