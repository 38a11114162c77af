#pragma once

#include "goakt/actor/actor.h"
#include "goakt/message/pool.h"

#include <concepts>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

namespace goakt {

// Creates an actor's object again when the actor restarts. Keeps copies of the arguments with which
// the actor was spawned.
class ActorFactory {
 public:
  ActorFactory() = default;
  ActorFactory(const ActorFactory&) = delete;
  ActorFactory& operator=(const ActorFactory&) = delete;

  // Constructs a new object from copies of the arguments. The constructor may throw.
  virtual std::unique_ptr<Actor> make() const = 0;
  // Destroys the factory, unless all actors of a class share it.
  virtual void release() const noexcept = 0;

 protected:
  ~ActorFactory() = default;
};

// The deleter of ActorFactoryPtr.
struct ReleaseFactory {
  // Calls ActorFactory::release.
  void operator()(const ActorFactory* factory) const noexcept { factory->release(); }
};

// Owns a factory, or refers to one that all actors of a class share.
using ActorFactoryPtr = std::unique_ptr<const ActorFactory, ReleaseFactory>;

namespace internal {

template <class A, class... Kept>
class FactoryOf final : public ActorFactory {
 public:
  template <class... Args>
  explicit FactoryOf(const Args&... args) : kept_(args...) {}

  static void* operator new(std::size_t size) { return pool::allocate_block(size); }

  static void operator delete(void* memory, std::size_t size) noexcept {
    pool::free_block(memory, size);
  }

  std::unique_ptr<Actor> make() const override {
    return std::apply([](const Kept&... kept) { return std::make_unique<A>(kept...); }, kept_);
  }

  void release() const noexcept override { delete this; }

 private:
  const std::tuple<Kept...> kept_;
};

// Without arguments, one object serves all actors of the class.
template <class A>
class FactoryOf<A> final : public ActorFactory {
 public:
  std::unique_ptr<Actor> make() const override { return std::make_unique<A>(); }

  void release() const noexcept override {}
};

// Views of texts and pointers to them may not outlive the spawn: keep the text instead.
template <class T>
using KeptArgument = std::conditional_t<std::same_as<T, std::string_view> ||
                                            std::same_as<T, const char*> || std::same_as<T, char*>,
                                        std::string, T>;

template <class A, class... Args>
concept CanMakeAgain = (std::is_constructible_v<KeptArgument<Args>, const Args&> && ...) &&
                       std::is_constructible_v<A, const KeptArgument<Args>&...>;

// Returns null if the arguments cannot be copied, or not be passed to the constructor again.
template <class A, class... Args>
ActorFactoryPtr make_factory(const Args&... args) {
  if constexpr (sizeof...(Args) == 0) {
    static const FactoryOf<A> shared;
    return ActorFactoryPtr(&shared);
  } else if constexpr (CanMakeAgain<A, std::decay_t<const Args&>...>) {
    return ActorFactoryPtr(new FactoryOf<A, KeptArgument<std::decay_t<const Args&>>...>(args...));
  } else {
    return nullptr;
  }
}

}  // namespace internal

}  // namespace goakt
