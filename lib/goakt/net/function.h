#pragma once

#include <concepts>
#include <cstddef>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>

namespace goakt::net {

template <class Signature>
class Function;

// The requirement on callables that a Function of type Self can hold.
template <class Callable, class Self, class Return, class... Arguments>
concept TargetOf = !std::same_as<std::remove_cvref_t<Callable>, Self> &&
                   std::is_invocable_r_v<Return, std::decay_t<Callable>&, Arguments...>;

// A move-only std::function, like std::move_only_function of C++23, so its callable may own a
// connection or a promise. Calling an empty Function is undefined, and a Function is empty after it
// has been moved from.
//
// A callable of up to kInlineSize bytes is stored inside the Function, without an allocation.
// Moving the Function then moves the callable, so do not move a Function while it is running.
template <class Return, class... Arguments>
class Function<Return(Arguments...)> {
 public:
  static constexpr std::size_t kInlineSize = 56;

  // Not defaulted, so that an empty function does not clear its storage.
  Function() noexcept {}  // NOLINT(modernize-use-equals-default)

  template <TargetOf<Function, Return, Arguments...> Callable>
  Function(Callable&& callable) {  // NOLINT(google-explicit-constructor): lambdas are passed
    using Target = std::decay_t<Callable>;
    if constexpr (sizeof(Target) <= kInlineSize && alignof(Target) <= alignof(void*) &&
                  std::is_nothrow_move_constructible_v<Target>)
      emplace<Target>(std::forward<Callable>(callable));
    else
      emplace<Allocated<Target>>(
          Allocated<Target>{std::make_unique<Target>(std::forward<Callable>(callable))});
  }

  Function(Function&& other) noexcept { take(other); }

  Function& operator=(Function&& other) noexcept {
    // The former callable is destroyed last, because it may own `other` or this object.
    const Function former(std::move(*this));
    take(other);
    return *this;
  }

  ~Function() {
    if (operations_ != nullptr) std::exchange(operations_, nullptr)->relocate(storage_, nullptr);
  }

  explicit operator bool() const noexcept { return operations_ != nullptr; }

  Return operator()(Arguments... arguments) {
    return operations_->call(storage_, std::forward<Arguments>(arguments)...);
  }

 private:
  struct Operations {
    Return (*call)(void* target, Arguments&&... arguments);
    // Moves the target to `to` unless that is null, and destroys it.
    void (*relocate)(void* target, void* to) noexcept;
  };

  // A wrapper that keeps a callable on the heap. Function uses it for callables that cannot be
  // stored inline.
  template <class Target>
  struct Allocated {
    Return operator()(Arguments&&... arguments) {
      return (*target)(std::forward<Arguments>(arguments)...);
    }

    std::unique_ptr<Target> target;
  };

  template <class Target>
  static Return call(void* target, Arguments&&... arguments) {
    return (*std::launder(static_cast<Target*>(target)))(std::forward<Arguments>(arguments)...);
  }

  template <class Target>
  static void relocate(void* target, void* to) noexcept {
    Target& from = *std::launder(static_cast<Target*>(target));
    if (to != nullptr) ::new (to) Target(std::move(from));
    from.~Target();
  }

  template <class Target, class From>
  void emplace(From&& from) {
    static constexpr Operations kOperations{&call<Target>, &relocate<Target>};
    ::new (static_cast<void*>(storage_)) Target(std::forward<From>(from));
    operations_ = &kOperations;
  }

  void take(Function& other) noexcept {
    operations_ = std::exchange(other.operations_, nullptr);
    if (operations_ != nullptr) operations_->relocate(other.storage_, storage_);
  }

  const Operations* operations_ = nullptr;
  alignas(void*) std::byte storage_[kInlineSize];
};

}  // namespace goakt::net
