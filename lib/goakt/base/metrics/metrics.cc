#include "goakt/base/metrics/metrics.h"

#include "goakt/base/limits.h"
#include "goakt/base/metrics/exposition.h"
#include "goakt/base/metrics/valid_text.h"
#include "goakt/base/mutex.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <cstdint>
#include <functional>
#include <map>
#include <set>

namespace goakt::metrics {

namespace {

constexpr std::size_t kMaxBounds = 64;

bool is_metric_word(std::string_view word) {
  return !word.empty() && !word.starts_with("__") && (word[0] < '0' || word[0] > '9') &&
         std::ranges::all_of(word, [](char c) { return is_letter_or_digit(c) || c == '_'; });
}

}  // namespace

struct Metric::Series {
  explicit Series(std::size_t buckets) : counts(buckets) {}

  std::atomic<double> value = 0;  // of a histogram: the sum
  std::vector<std::atomic<std::uint64_t>> counts;
};

struct Metric::Family {
  Series& series_of(std::vector<std::string> values) {
    MutexLock lock(mutex);
    if (at_limit(Limit::metric_series, series.size() >= kMaxSeries && !series.contains(values)))
      values.assign(labels.size(), std::string(kOverflow));
    return series.try_emplace(std::move(values), type == Type::histogram ? bounds.size() + 1 : 0)
        .first->second;
  }

  const Type type;
  const std::string name;
  const std::string help;
  const std::vector<std::string> labels;
  const std::vector<double> bounds;
  Mutex mutex = {};
  std::map<std::vector<std::string>, Series> series GOAKT_GUARDED_BY(mutex) = {};
};

Metric::Metric(Type type, std::string name, std::string help, Texts labels,
               std::vector<double> bounds)
    : family_(new Family{type, std::move(name), std::move(help),
                         std::vector<std::string>(labels.begin(), labels.end()),
                         std::move(bounds)}) {
  if (labels.size() == 0) series_ = &family_->series_of({});
}

Metric::Metric(const Metric& metric, Texts values) : Metric(metric) {
  if (series_ != nullptr) return;
  std::vector<std::string> valid;
  for (const std::string_view text : values) valid.push_back(valid_text(text, kMaxLabelBytes));
  series_ = &family_->series_of(std::move(valid));
}

const std::string& Metric::name() const {
  return family_->name;
}

Status Metric::validate() const {
  const Family& family = *family_;
  const auto invalid = [&](const std::string& why) {
    return fail(ErrorCode::invalid_argument, "the metric \"" + family.name + "\" " + why);
  };
  if (!is_metric_word(family.name)) return invalid("must have a name of letters, digits and '_'");
  if (family.name.starts_with("goakt_") || family.name.starts_with("process_"))
    return invalid("has a prefix that is reserved for the node");
  if (family.name.ends_with("_total") != (family.type == Type::counter))
    return invalid("must end in _total if, and only if, it is a counter");
  for (const char* suffix : {"_bucket", "_count", "_sum"})
    if (family.name.ends_with(suffix))
      return invalid("has a suffix that is reserved for the series of histograms");
  if (family.help.find_first_of("\\\n\"") != std::string::npos)
    return invalid("must have a help text without line ends, quotes and backslashes");
  std::set<std::string_view> seen = {"le"};
  for (const std::string& label : family.labels)
    if (!is_metric_word(label) || !seen.insert(label).second)
      return invalid("has the invalid or repeated label \"" + label + "\"");
  if (family.bounds.size() > kMaxBounds ||
      !std::ranges::all_of(family.bounds, [](double bound) { return std::isfinite(bound); }) ||
      std::ranges::adjacent_find(family.bounds, std::greater_equal()) != family.bounds.end())
    return invalid("must have at most 64 finite bounds in increasing order");
  return {};
}

void Metric::write(Exposition& out) const {
  Family& family = *family_;
  out.family(family.name,
             family.type == Type::counter ? Exposition::Type::counter
             : family.type == Type::gauge ? Exposition::Type::gauge
                                          : Exposition::Type::histogram,
             family.help);
  // Series are never removed, so actors need not wait until they have been written.
  std::vector<std::pair<const std::vector<std::string>*, const Series*>> all;
  {
    MutexLock lock(family.mutex);
    for (const auto& [values, series] : family.series) all.emplace_back(&values, &series);
  }
  for (const auto& [values, series] : all) {
    std::vector<Exposition::Label> labels;
    for (std::size_t i = 0; i < values->size(); ++i)
      labels.emplace_back(family.labels[i], (*values)[i]);
    if (family.type != Type::histogram) {
      out.sample(labels, series->value.load(std::memory_order_relaxed));
      continue;
    }
    Buckets histogram{.sum = series->value.load(std::memory_order_relaxed)};
    for (std::size_t i = 0; i < series->counts.size(); ++i) {
      histogram.count += series->counts[i].load(std::memory_order_relaxed);
      if (i < family.bounds.size())
        histogram.buckets.emplace_back(family.bounds[i], histogram.count);
    }
    out.sample(labels, histogram);
  }
}

void Metric::add(double amount) const noexcept {
  series_->value.fetch_add(amount, std::memory_order_relaxed);
}

void Metric::set(double value) const noexcept {
  series_->value.store(value, std::memory_order_relaxed);
}

void Metric::observe(double value) const noexcept {
  if (std::isnan(value)) return;
  const auto bucket = std::ranges::lower_bound(family_->bounds, value) - family_->bounds.begin();
  series_->counts[static_cast<std::size_t>(bucket)].fetch_add(1, std::memory_order_relaxed);
  add(value);
}

double Metric::value() const noexcept {
  return series_->value.load(std::memory_order_relaxed);
}

}  // namespace goakt::metrics
