#include "replica.h"

#include <goakt/data.h>

#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <sstream>
#include <string>
#include <vector>

namespace replica {

namespace crdt = goakt::crdt;
using goakt::Status;
using Text = google::protobuf::StringValue;
using Words = std::vector<std::string>;
using Scores = crdt::Map<std::string, crdt::Counter>;

Text text_of(const std::string& value) {
  return goakt::make<Text>([&](Text& made) { made.set_value(value); });
}

Text outcome_of(const Status& status) {
  if (status) return text_of("ok");
  return text_of(std::string(goakt::error_name(status.error().code())) + ": " +
                 status.error().message());
}

Text sorted(Words words) {
  std::ranges::sort(words);
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + word;
  return text_of(line);
}

// Makes that many updates, so that each is published or coalesced.
template <class Counter, class Step>
Status repeat(const crdt::Replicated<Counter>& counter, long count, Step step) {
  for (long i = 0; i < count; ++i) GOAKT_CHECK(counter.update(step));
  return {};
}

// Executes "COMMAND KEY [ARGUMENT]" like the Go peer (goakt-peer/replica.go). The key up to its
// first dash selects the type.
class Replica final : public goakt::Actor {
  goakt::Task<Text> order(const Text& message, goakt::ReceiveContext& ctx) {
    std::string command, argument;
    long seconds = 0;
    std::istringstream(message.value()) >> command >> key_ >> argument >> seconds;
    system_ = &ctx.system();
    const std::string type = key_.substr(0, key_.find('-'));
    if (command == "get") co_return sorted(read(type));
    if (command == "write") co_return outcome_of(write(type, argument));
    if (command == "remove") co_return outcome_of(remove(type, argument));
    // These two do not depend on the type.
    const auto any = open<crdt::Flag>();
    if (command == "erase") co_return outcome_of(any.erase());
    const auto level = argument == "all" ? crdt::Level::all : crdt::Level::majority;
    const Status synced = co_await any.sync(ctx, level, std::chrono::seconds(seconds));
    co_return outcome_of(synced);
  }

  template <class T>
  crdt::Replicated<T> open() const {
    return crdt::Replicated<T>(*system_, key_);
  }

  Words read(const std::string& type) const {
    if (type == "grow") return {std::to_string(open<crdt::GrowOnlyCounter>().get().value())};
    if (type == "counter") return {std::to_string(open<crdt::Counter>().get().value())};
    if (type == "flag") return {open<crdt::Flag>().get().value() ? "true" : "false"};
    if (type == "register") return {open<crdt::Register<std::string>>().get().value().value_or("")};
    if (type == "note")
      return {open<crdt::Register<Text>>().get().value().value_or(Text()).value()};
    if (type == "multi") return open<crdt::MultiRegister<std::string>>().get().values();
    if (type == "set") return open<crdt::Set<std::string>>().get().elements();
    Words words;
    if (type == "numbers") {
      for (const std::int64_t number : open<crdt::Set<std::int64_t>>().get().elements())
        words.push_back(std::to_string(number));
      return words;
    }
    const Scores scores = open<Scores>().get();
    for (const std::string& name : scores.keys())
      words.push_back(name + "=" +
                      std::to_string(scores.get(name).value_or(crdt::Counter()).value()));
    return words;
  }

  Status write(const std::string& type, const std::string& word) const {
    const long number = std::atol(word.c_str());
    const auto increment = [](auto& counter) { counter.increment(); };
    const auto set = [&](auto& one) { one.set(word); };
    if (type == "grow") return repeat(open<crdt::GrowOnlyCounter>(), number, increment);
    if (type == "counter" && number >= 0) return repeat(open<crdt::Counter>(), number, increment);
    if (type == "counter")
      return repeat(open<crdt::Counter>(), -number, [](auto& counter) { counter.decrement(); });
    if (type == "flag") return open<crdt::Flag>().update([](auto& flag) { flag.enable(); });
    if (type == "register") return open<crdt::Register<std::string>>().update(set);
    if (type == "multi") return open<crdt::MultiRegister<std::string>>().update(set);
    if (type == "note")
      return open<crdt::Register<Text>>().update([&](auto& note) { note.set(text_of(word)); });
    if (type == "set")
      return open<crdt::Set<std::string>>().update([&](auto& words) { words.add(word); });
    if (type == "numbers")
      return open<crdt::Set<std::int64_t>>().update([&](auto& numbers) { numbers.add(number); });
    return open<Scores>().update([&](Scores& scores) { scores.update(word, increment); });
  }

  Status remove(const std::string& type, const std::string& word) const {
    const auto without = [&](auto& collection) { collection.remove(word); };
    return type == "set" ? open<crdt::Set<std::string>>().update(without)
                         : open<Scores>().update(without);
  }

  goakt::ActorSystem* system_ = nullptr;
  std::string key_;

 public:
  static constexpr auto handles = goakt::handlers(&Replica::order);
};

}  // namespace replica

void add_replica(goakt::Plugin& plugin) {
  plugin.actor<replica::Replica>("interop.replica");
}
