#pragma once

#include "services.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace trip {

// The saga. It reserves its orders one after the other. If one fails, it cancels them backwards,
// beginning with the failed one, which may have taken effect although no response has arrived.
class Trip final : public goakt::Durable<Booking> {
  goakt::Result<Booking> book(const Book& m, goakt::ReceiveContext& ctx) {
    if (m.price() < 0 || m.ByteSizeLong() > 1024)
      return goakt::fail("trip.Invalid", "the price is negative, or the booking exceeds 1 KiB");
    const Booking wanted = plan(ctx.grain().name(), m);
    if (state().status() != NEW) {
      if (has_terms_of(wanted)) return state();  // a retry
      return goakt::fail("trip.Exists", "another trip has that name");
    }
    change() = wanted;
    start<Reserve>(this, "step", order());
    return state();
  }

  void reserved(const Confirmation& m) {
    change().mutable_orders(state().step())->set_code(m.code());
    if (state().step() + 1 == state().orders_size()) return end(BOOKED);
    change().set_step(state().step() + 1);
    start<Reserve>(this, "step", order());
  }

  // The service has carried out the step, and only its response could not be read.
  void accepted(const goakt::ActivityAccepted&) {
    if (state().status() == CANCELLING) return cancelled(Cancellation());
    reserved(Confirmation());
  }

  void failed(const goakt::ActivityFailed& m) {
    change().set_reason(order().step() + ": " + m.error());
    if (state().status() == CANCELLING) return change().set_status(STUCK);
    change().set_status(CANCELLING);
    start<Cancel>(this, "step", order());
  }

  void cancelled(const Cancellation&) {
    if (state().step() == 0) return end(CANCELLED);
    change().set_step(state().step() - 1);
    start<Cancel>(this, "step", order());
  }

  void end(Status status) {
    change().set_status(status);
    Ended event;
    event.set_status(status);
    event.set_price(state().price());
    record(event);
  }

  Booking get(const GetBooking&) const { return state(); }

  const Order& order() const { return state().orders(state().step()); }

  static Booking plan(const std::string& name, const Book& m);
  bool has_terms_of(const Booking& other) const;

 public:
  static constexpr std::string_view kind = "trip";
  static constexpr auto handles = goakt::handlers(&Trip::book, &Trip::reserved, &Trip::accepted,
                                                  &Trip::failed, &Trip::cancelled, &Trip::get);
  // Only services may call, because Book names the customer and the price.
  static constexpr auto exposes = goakt::messages<Book, GetBooking>();
  static constexpr auto indexes = goakt::indexes("status", "customer", "departure");
};

inline Booking Trip::plan(const std::string& name, const Book& m) {
  Booking booking;
  booking.set_status(BOOKING);
  booking.set_customer(m.customer());
  if (m.has_departure()) *booking.mutable_departure() = m.departure();
  booking.set_price(m.price());
  for (const auto& [step, item] :
       {std::pair{"flight", m.flight()}, {"hotel", m.hotel()}, {"payment", m.card()}}) {
    Order& order = *booking.add_orders();
    order.set_trip(name);
    order.set_step(step);
    order.set_item(item);
  }
  return booking;
}

inline bool Trip::has_terms_of(const Booking& other) const {
  return state().customer() == other.customer() && state().price() == other.price() &&
         state().departure().seconds() == other.departure().seconds() &&
         std::equal(state().orders().begin(), state().orders().end(), other.orders().begin(),
                    other.orders().end(),
                    [](const Order& a, const Order& b) { return a.item() == b.item(); });
}

}  // namespace trip
