#pragma once

#include "bank.pb.h"

#include <goakt/goakt.h>

#include <stdexcept>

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
};

}  // namespace bank
