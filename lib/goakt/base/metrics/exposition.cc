#include "goakt/base/metrics/exposition.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>

namespace goakt::metrics {

namespace {

void append_value(std::string& out, double value) {
  if (std::isnan(value)) {
    out += "NaN";
  } else if (std::isinf(value)) {
    out += value > 0 ? "+Inf" : "-Inf";
  } else {
    char text[32];
    const auto end = std::to_chars(text, text + sizeof text, value).ptr;
    out.append(text, end);
  }
}

void append_escaped(std::string& out, std::string_view value) {
  for (const char c : value) {
    if (c == '\n') {
      out += "\\n";
      continue;
    }
    if (c == '\\' || c == '"') out += '\\';
    out += c;
  }
}

}  // namespace

bool Exposition::wants(std::string_view name) const {
  return names_.empty() || std::find(names_.begin(), names_.end(), name) != names_.end();
}

Exposition& Exposition::family(std::string_view name, Type type, std::string_view help) {
  constexpr std::string_view kTypes[] = {"counter", "gauge", "histogram"};
  name_ = wants(name) ? name : std::string_view();
  if (name_.empty()) return *this;
  type_ = type;
  // In OpenMetrics, the samples of a counter end in _total, but the name of its family does not.
  std::string_view head = name;
  if (open_metrics_ && type == Type::counter && head.ends_with("_total")) head.remove_suffix(6);
  text_.append("# HELP ").append(head).append(" ").append(help).append("\n");
  text_.append("# TYPE ").append(head).append(" ");
  text_.append(kTypes[static_cast<int>(type)]).append("\n");
  return *this;
}

Exposition& Exposition::sample(std::span<const Label> labels, const Buckets& histogram) {
  std::vector<Label> with_bound(labels.begin(), labels.end());
  std::string_view& le = with_bound.emplace_back("le", "").second;
  for (const Buckets::Bucket& bucket : histogram.buckets) {
    // This format keeps round numbers such as 100000 and 0.0001 as people write them in queries.
    char text[32];
    le = {text,
          std::to_chars(text, std::end(text), bucket.bound, std::chars_format::general, 15).ptr};
    write(with_bound, static_cast<double>(bucket.at_most), "_bucket");
  }
  le = "+Inf";
  write(with_bound, static_cast<double>(histogram.count), "_bucket");
  write(labels, histogram.sum, "_sum");
  write(labels, static_cast<double>(histogram.count), "_count");
  return *this;
}

void Exposition::write(std::span<const Label> labels, double value, std::string_view suffix) {
  if (name_.empty()) return;
  text_.append(name_).append(suffix);
  if (labels.size() != 0) {
    char separator = '{';
    for (const auto& [label, text] : labels) {
      text_ += separator;
      separator = ',';
      text_.append(label).append("=\"");
      append_escaped(text_, text);
      text_ += '"';
    }
    text_ += '}';
  }
  text_ += ' ';
  append_value(text_, value);
  text_ += '\n';
}

std::string Exposition::finish() && {
  if (open_metrics_) text_ += "# EOF\n";
  return std::move(text_);
}

}  // namespace goakt::metrics
