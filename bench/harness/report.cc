#include "bench/harness/report.h"

#include "bench/harness/machine.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

namespace goakt::bench {

namespace {

using Row = std::vector<std::string>;

// Columns as wide as their widest cell, the first two left-aligned. Counts code points, so that
// dashes and signs beyond ASCII do not shift a column.
class Table {
 public:
  void add(Row row) { rows_.push_back(std::move(row)); }

  void print() const {
    std::vector<std::size_t> widths;
    for (const Row& row : rows_) {
      widths.resize(std::max(widths.size(), row.size()));
      for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], width(row[i]));
    }
    for (const Row& row : rows_) {
      std::string line;
      for (std::size_t i = 0; i < row.size(); ++i) {
        const std::string fill(widths[i] - width(row[i]), ' ');
        line += i < 2 ? row[i] + fill : fill + row[i];
        if (i + 1 < row.size()) line += "  ";
      }
      line.erase(line.find_last_not_of(' ') + 1);
      std::printf("%s\n", line.c_str());
    }
    std::printf("\n");
  }

 private:
  static std::size_t width(const std::string& text) {
    return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
      return (static_cast<unsigned char>(c) & 0xC0) != 0x80;
    }));
  }

  std::vector<Row> rows_;
};

std::string range(const Summary& summary) {
  return short_number(summary.median) + " (" + short_number(summary.min) + "\u2013" +
         short_number(summary.max) + ")";
}

std::string times(std::optional<double> ratio) {
  return ratio ? short_number(*ratio) + " \u00d7" : "-";
}

void print_machine() {
  std::printf("%u x %s, %s, revision %s\n\n", cpu_count(), cpu_model().c_str(), compiler().c_str(),
              git_revision().c_str());
}

void print_anchors(const Results& results) {
  Table table;
  table.add({"anchor", "unit", "median (min\u2013max)"});
  for (const Series& series : results.all())
    if (series.program == kAnchors) table.add({series.name, series.unit, range(series.summary())});
  table.print();
}

void print_figures(const Results& results) {
  const auto peers = results.peers();
  Table table;
  Row head{"figure", "unit", std::string(kOurs)};
  for (const std::string& peer : peers) {
    head.push_back(peer);
    head.push_back("ours : " + peer);
  }
  head.emplace_back("reps");
  table.add(head);
  for (const Series& series : results.all()) {
    if (series.program != kOurs) continue;
    const Summary ours = series.summary();
    Row row{series.name, series.unit, range(ours)};
    for (const std::string& peer : peers) {
      const Series* here = results.find(peer, series.name);
      row.push_back(here != nullptr ? range(here->summary()) : "-");
      row.push_back(times(results.ratio_to(peer, series.name)));
    }
    row.push_back(std::to_string(series.values.size()) + (ours.is_noisy() ? " noisy" : ""));
    table.add(row);
  }
  table.print();
}

}  // namespace

std::string short_number(double value) {
  const char* suffix = "";
  if (std::fabs(value) >= 1e9) {
    value /= 1e9;
    suffix = " G";
  } else if (std::fabs(value) >= 1e6) {
    value /= 1e6;
    suffix = " M";
  } else if (std::fabs(value) >= 1e4) {
    value /= 1e3;
    suffix = " k";
  }
  const double size = std::fabs(value);
  const int digits = size >= 100 ? 0 : size >= 10 ? 1 : 2;
  char text[32];
  std::snprintf(text, sizeof text, "%.*f%s", digits, value, suffix);
  return text;
}

void print_tables(const Results& results) {
  print_machine();
  print_anchors(results);
  print_figures(results);
}

}  // namespace goakt::bench
