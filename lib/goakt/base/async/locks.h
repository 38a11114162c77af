#pragma once

#include "goakt/base/async/scope.h"

#include <coroutine>
#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

namespace goakt::coro {

// A table of reader-writer locks for coroutines, in which each lock is identified by a number.
// Coroutines get a lock in the order in which they have asked for it.
class Locks {
 public:
  enum class Mode : std::uint8_t { shared, exclusive };

  // A scope guard that holds one of the locks in a Locks table, and releases it when it is
  // destroyed.
  class [[nodiscard]] Guard {
   public:
    Guard(Locks& locks, std::uint64_t number) : locks_(&locks), number_(number) {}

    Guard(Guard&& other) noexcept
        : locks_(std::exchange(other.locks_, nullptr)), number_(other.number_) {}

    Guard& operator=(Guard&&) = delete;

    ~Guard() {
      if (locks_ != nullptr) locks_->release(number_);
    }

   private:
    Locks* locks_;
    std::uint64_t number_;
  };

  explicit Locks(Scope& scope) : scope_(scope) {}

  bool is_free(std::uint64_t number) const { return locks_.find(number) == locks_.end(); }

  // co_await acquire(...) returns the Guard.
  auto acquire(std::uint64_t number, Mode mode) {
    struct Acquire {
      Locks& locks;
      std::uint64_t number;
      Mode mode;

      bool await_ready() const { return locks.try_acquire(number, mode); }

      void await_suspend(std::coroutine_handle<> waiting) {
        locks.locks_[number].waiting.push_back({waiting, mode});
      }

      Guard await_resume() { return Guard(locks, number); }
    };

    return Acquire{*this, number, mode};
  }

 private:
  struct Waiting {
    std::coroutine_handle<> coroutine;
    Mode mode;
  };

  struct Lock {
    std::size_t holders = 0;
    Mode mode = Mode::shared;
    std::vector<Waiting> waiting;
  };

  bool try_acquire(std::uint64_t number, Mode mode) {
    Lock& lock = locks_[number];
    if (!lock.waiting.empty() || !admits(lock, mode)) return false;
    hold(lock, mode);
    return true;
  }

  static bool admits(const Lock& lock, Mode mode) {
    return lock.holders == 0 || (lock.mode == Mode::shared && mode == Mode::shared);
  }

  static void hold(Lock& lock, Mode mode) {
    lock.mode = mode;
    ++lock.holders;
  }

  void release(std::uint64_t number) {
    const auto at = locks_.find(number);
    Lock& lock = at->second;
    --lock.holders;
    std::size_t admitted = 0;
    while (admitted < lock.waiting.size() && admits(lock, lock.waiting[admitted].mode)) {
      hold(lock, lock.waiting[admitted].mode);
      scope_.wake(lock.waiting[admitted++].coroutine);
    }
    lock.waiting.erase(lock.waiting.begin(),
                       lock.waiting.begin() + static_cast<std::ptrdiff_t>(admitted));
    if (lock.holders == 0) locks_.erase(at);
  }

  Scope& scope_;
  // Only those that are held.
  std::unordered_map<std::uint64_t, Lock> locks_;
};

}  // namespace goakt::coro
