#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

struct Column {
  std::string header;
  bool right = false;  // aligned to the right, for numbers
  int weight = 100;    // on a narrow terminal, columns with the lowest weight are dropped first
  bool state = false;  // words such as "running" and "failed", which may be colored
};

// Formats text as a table with aligned columns. To fit a given width, it first cuts text out of the
// middle of long cells, so that one long name does not hide the other columns. If the table is
// still too wide, it drops the least important columns (those with the lowest Column::weight). The
// first column, which holds the name of each object, is always kept.
class Table {
 public:
  explicit Table(std::vector<Column> columns) : columns_(std::move(columns)) {}

  // Adds a row with one cell per column. Control characters are replaced.
  void add(const std::vector<std::string>& cells);

  std::string render(std::optional<std::size_t> width, bool headers, bool color = false) const;

 private:
  static std::size_t total(const std::vector<std::size_t>& shown,
                           const std::vector<std::size_t>& widths);
  // Reduces the widest columns of text until the line fits, but none below two fifths of it.
  void shorten(const std::vector<std::size_t>& shown, std::vector<std::size_t>& widths,
               std::size_t width) const;
  // Returns the indexes of the columns that fit, and reduces their widths if necessary.
  std::vector<std::size_t> choose(std::vector<std::size_t>& widths,
                                  std::optional<std::size_t> width) const;

  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;
};

// The escape sequence that colors a state: green if it is good, yellow if it is transitional or
// paused, red if it is bad. Empty for other words.
std::string_view state_color(std::string_view word);

}  // namespace goaktctl
