#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::metrics {
class Exposition;
}

// The metrics of an application, which Plugin::metrics adds to /metrics:
//
//   inline const goakt::metrics::Counter orders("shop_orders_total", "Orders placed.", "region");
//   orders.with("eu").add();
//
// Copies of a metric refer to the same values. All methods are thread-safe, and only with() takes a
// lock. The template argument is the number of labels that have no value yet.
namespace goakt::metrics {

// A metric has at most this many combinations of label values. Further ones are counted together,
// with kOverflow as the value of each label.
inline constexpr std::size_t kMaxSeries = 1'000;
// See kMaxSeries.
inline constexpr std::string_view kOverflow = "__overflow__";
// A longer value of a label is truncated.
inline constexpr std::size_t kMaxLabelBytes = 128;

// The base class of the Prometheus metrics Counter, Gauge and Histogram.
class GOAKT_API Metric {
 public:
  // Returns the name, as in /metrics.
  const std::string& name() const;
  // Error: invalid_argument if the name, a label or the bounds violate the rules of Prometheus.
  Status validate() const;
  // Appends all series. For the admin API.
  void write(Exposition& out) const;

 protected:
  // The TYPE line of the metric.
  enum class Type { counter, gauge, histogram };
  // Names or values of labels.
  using Texts = std::initializer_list<std::string_view>;

  // Creates a metric. One without labels has its only series at once.
  Metric(Type type, std::string name, std::string help, Texts labels,
         std::vector<double> bounds = {});
  // Refers to the series of `metric` that has these values of its labels.
  Metric(const Metric& metric, Texts values);

  // This and the next three methods require that all labels have values.
  void add(double amount) const noexcept;
  // Replaces the value.
  void set(double value) const noexcept;
  // Counts the value in its bucket, and adds it to the sum.
  void observe(double value) const noexcept;
  // Returns the value, or the sum of a histogram.
  double value() const noexcept;

 private:
  struct Family;
  struct Series;

  std::shared_ptr<Family> family_;
  Series* series_ = nullptr;  // owned by the family; null until the labels have values
};

// A Prometheus counter, which is a metric that only increases. Its name ends in _total.
template <std::size_t kLabels = 0>
class Counter : public Metric {
 public:
  // `help` is a sentence for operators.
  template <class... Labels>
  Counter(std::string name, std::string help, const Labels&... labels)
      : Metric(Type::counter, std::move(name), std::move(help), {labels...}) {
    static_assert(sizeof...(Labels) == kLabels,
                  "the template argument must equal the number of labels");
  }

  // Returns the counter for these values of the labels.
  template <class... Values>
  Counter<0> with(const Values&... values) const requires(sizeof...(Values) == kLabels) {
    return Counter<0>(*this, Texts{values...});
  }

  // Ignores an amount that is not positive.
  void add(double amount = 1) const noexcept requires(kLabels == 0) {
    if (amount > 0) Metric::add(amount);
  }

  // Returns the sum.
  double value() const noexcept requires(kLabels == 0) { return Metric::value(); }

 private:
  template <std::size_t>
  friend class Counter;

  Counter(const Metric& metric, Texts values) : Metric(metric, values) {}
};

// A Prometheus gauge, which is a metric that can rise and fall.
template <std::size_t kLabels = 0>
class Gauge : public Metric {
 public:
  // `help` is a sentence for operators.
  template <class... Labels>
  Gauge(std::string name, std::string help, const Labels&... labels)
      : Metric(Type::gauge, std::move(name), std::move(help), {labels...}) {
    static_assert(sizeof...(Labels) == kLabels,
                  "the template argument must equal the number of labels");
  }

  // Returns the gauge for these values of the labels.
  template <class... Values>
  Gauge<0> with(const Values&... values) const requires(sizeof...(Values) == kLabels) {
    return Gauge<0>(*this, Texts{values...});
  }

  // Replaces the value.
  void set(double value) const noexcept requires(kLabels == 0) { Metric::set(value); }

  // The amount may be negative.
  void add(double amount) const noexcept requires(kLabels == 0) { Metric::add(amount); }

  // Returns the current value.
  double value() const noexcept requires(kLabels == 0) { return Metric::value(); }

 private:
  template <std::size_t>
  friend class Gauge;

  Gauge(const Metric& metric, Texts values) : Metric(metric, values) {}
};

// A Prometheus histogram, which is a metric that counts observed values in buckets.
template <std::size_t kLabels = 0>
class Histogram : public Metric {
 public:
  // `bounds` are the upper ends of the buckets, in increasing order: at most 64.
  template <class... Labels>
  Histogram(std::string name, std::string help, std::vector<double> bounds, const Labels&... labels)
      : Metric(Type::histogram, std::move(name), std::move(help), {labels...}, std::move(bounds)) {
    static_assert(sizeof...(Labels) == kLabels,
                  "the template argument must equal the number of labels");
  }

  // Returns the histogram for these values of the labels.
  template <class... Values>
  Histogram<0> with(const Values&... values) const requires(sizeof...(Values) == kLabels) {
    return Histogram<0>(*this, Texts{values...});
  }

  // Ignores NaN.
  void observe(double value) const noexcept requires(kLabels == 0) { Metric::observe(value); }

 private:
  template <std::size_t>
  friend class Histogram;

  Histogram(const Metric& metric, Texts values) : Metric(metric, values) {}
};

// Deduces the number of labels.
template <class... Labels>
Counter(std::string, std::string, const Labels&...) -> Counter<sizeof...(Labels)>;
// Deduces the number of labels.
template <class... Labels>
Gauge(std::string, std::string, const Labels&...) -> Gauge<sizeof...(Labels)>;
// Deduces the number of labels.
template <class... Labels>
Histogram(std::string, std::string, std::vector<double>, const Labels&...)
    -> Histogram<sizeof...(Labels)>;

}  // namespace goakt::metrics
