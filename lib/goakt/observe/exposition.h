#pragma once

#include "goakt/base/export.h"

#include <concepts>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::observe {

// Writes metrics in the Prometheus text format 0.0.4 or as OpenMetrics. Call family() first, then
// sample() for each of its samples. Escapes label values, but neither names nor help texts.
class GOAKT_API Exposition {
 public:
  enum class Type { counter, gauge, histogram };
  using Label = std::pair<std::string_view, std::string_view>;
  using Labels = std::initializer_list<Label>;

  explicit Exposition(bool open_metrics) : open_metrics_(open_metrics) {}

  // Starts a family of metrics.
  Exposition& family(std::string_view name, Type type, std::string_view help);
  // Adds a sample to the current family. `suffix` is appended to the name: "_bucket", "_sum" or
  // "_count" for histograms.
  Exposition& sample(std::span<const Label> labels, double value, std::string_view suffix = {});

  Exposition& sample(Labels labels, double value, std::string_view suffix = {}) {
    return sample(std::span(labels.begin(), labels.size()), value, suffix);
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
  const bool open_metrics_;
  std::string text_;
  std::string name_;
  Type type_ = Type::gauge;
};

}  // namespace goakt::observe
