#pragma once

#include "bank.pb.h"

#include <goakt/goakt.h>

#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace bank {

// Throws an exception for every Crash message. Its supervisor restarts it. The plugin registers it
// with the option to keep its object at a restart, so the count survives.
class Crasher final : public goakt::Actor {
  void crash(const Crash& m) {
    ++crashes_;
    throw std::runtime_error(m.reason().empty() ? "crash requested" : m.reason());
  }

  Crashes survived(const GetCrashes&) const {
    return goakt::make<Crashes>([&](Crashes& c) { c.set_survived(crashes_); });
  }

  int crashes_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Crasher::crash, &Crasher::survived);

  // With a snapshot, the count also survives a drain of its node.
  std::optional<std::string> save_snapshot() const override {
    return survived({}).SerializeAsString();
  }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    Crashes saved;
    if (!saved.ParseFromString(std::string(snapshot)))
      return goakt::fail("bank.BadSnapshot", "the snapshot is not a count of crashes");
    crashes_ = saved.survived();
    return {};
  }
};

}  // namespace bank
