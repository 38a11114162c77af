#pragma once

#include "goakt/base/export.h"

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::metrics {

// The bucket counts of one Prometheus histogram, for one combination of label values. Not
// thread-safe.
struct Buckets {
  struct Bucket {
    Bucket(double upper_bound, std::uint64_t values = 0) : bound(upper_bound), at_most(values) {}

    double bound;
    std::uint64_t at_most;  // cumulative: the number of values that do not exceed the bound
  };

  // Returns empty buckets for the durations of requests, in seconds.
  static Buckets of_requests() { return {{0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10}}; }

  void add(double value) {
    for (Bucket& bucket : buckets)
      if (value <= bucket.bound) ++bucket.at_most;
    ++count;
    sum += value;
  }

  std::vector<Bucket> buckets = {};  // in ascending order, without the unbounded one
  std::uint64_t count = 0;
  double sum = 0;
};

// Writes metrics in the Prometheus text format 0.0.4 or as OpenMetrics. Call family() first, then
// sample() for each of its samples. Escapes label values, but neither names nor help texts.
class GOAKT_INTERNAL_API Exposition {
 public:
  enum class Type { counter, gauge, histogram };
  using Label = std::pair<std::string_view, std::string_view>;
  using Labels = std::initializer_list<Label>;

  // Writes only the families with these names, or all if there are none.
  explicit Exposition(bool open_metrics, std::vector<std::string> names = {})
      : open_metrics_(open_metrics), names_(std::move(names)) {}

  // Returns false if the family is left out, so that its values need not be collected.
  bool wants(std::string_view name) const;

  // Starts a family of metrics.
  Exposition& family(std::string_view name, Type type, std::string_view help);

  // Adds a sample to the current family.
  Exposition& sample(std::span<const Label> labels, double value) {
    write(labels, value, {});
    return *this;
  }

  // Adds the samples of one series to the current family, which is a histogram.
  Exposition& sample(std::span<const Label> labels, const Buckets& histogram);

  Exposition& sample(Labels labels, double value) {
    return sample(std::span(labels.begin(), labels.size()), value);
  }

  Exposition& sample(Labels labels, const Buckets& histogram) {
    return sample(std::span(labels.begin(), labels.size()), histogram);
  }

  Exposition& sample(double value) { return sample(Labels(), value); }

  // Add a family with a single sample.
  Exposition& gauge(std::string_view name, std::string_view help, double value) {
    return family(name, Type::gauge, help).sample(value);
  }

  Exposition& counter(std::string_view name, std::string_view help, double value) {
    return family(name, Type::counter, help).sample(value);
  }

  // Returns the complete document.
  std::string finish() &&;

 private:
  void write(std::span<const Label> labels, double value, std::string_view suffix);

  const bool open_metrics_;
  const std::vector<std::string> names_;
  std::string text_;
  std::string name_;  // of the current family; empty if that is left out
  Type type_ = Type::gauge;
};

}  // namespace goakt::metrics
