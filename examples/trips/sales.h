#pragma once

#include "trips.pb.h"

#include <goakt/goakt.h>

#include <string_view>

namespace trip {

// A projection, which counts each event of all trips exactly once.
class Sales final : public goakt::Projection<Totals> {
  void ended(const goakt::Recorded<Ended>& event) {
    if (event->status() == CANCELLED) return change().set_cancelled(state().cancelled() + 1);
    change().set_booked(state().booked() + 1);
    change().set_revenue(state().revenue() + event->price());
  }

  Totals get(const GetTotals&) const { return state(); }

 public:
  static constexpr std::string_view kind = "sales";
  static constexpr auto handles = goakt::handlers(&Sales::ended, &Sales::get);
  static constexpr auto exposes = goakt::messages<GetTotals>();
};

}  // namespace trip
