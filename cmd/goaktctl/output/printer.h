#pragma once

#include "output/schema.h"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

class Jq;

enum class Format { table, wide, json, ndjson, yaml, name, jq };

// Reads the value of -o, such as "json" or "wide".
std::optional<Format> parse_format(std::string_view text);
// The supported formats, for error messages and completion: "table", "wide", ...
const std::vector<std::string>& format_words();

// All output passes through here. After a failure, nothing more is written, so that it has no gaps.
void write_stdout(std::string_view text);
// Returns the errno of the first write that has failed, or 0.
int flush_stdout();

// Writes results to stdout in the format that the user chose.
class Printer {
 public:
  struct Options {
    Format format = Format::table;
    std::string jq;  // the program of Format::jq
    bool headers = true;
    bool trunc = true;
    bool color = false;
    std::vector<std::string> columns;  // from --columns; if empty, those of the schema
    std::optional<std::size_t> width;  // of the terminal; nothing if stdout is not a terminal
    std::optional<Now> now;            // for ages; by default the time of printing
    // If it is set, it gets the results of document(), which are then not printed.
    std::function<void(const Json&)> sink;
  };

  // Returns null if the argument of the format is invalid.
  static std::unique_ptr<Printer> make(Options options, std::string& error);
  ~Printer();

  Format format() const { return options_.format; }

  const Options& options() const { return options_; }

  // Returns true for aligned columns.
  bool is_table() const {
    return options_.format == Format::table || options_.format == Format::wide;
  }

  // Returns true if the user chose no columns. Commands may then print a form that is easier to
  // read than a table.
  bool is_plain_table() const { return is_table() && options_.columns.empty(); }

  // Returns true if items are printed independently of each other, so that a list of any length
  // can be printed page by page.
  bool is_by_item() const {
    return options_.format == Format::ndjson || options_.format == Format::name;
  }

  // Prints a single object; as a table, a list with one row.
  void object(const Schema& schema, const Json& object);
  // `next` is the token of the next page; empty if there is none.
  void list(const Schema& schema, std::span<const Json> objects, std::string_view next = {});
  // Prints an object of a stream: on one line in JSON formats.
  void stream_object(const Schema& schema, const Json& object);
  // Prints a document that has no schema, in JSON unless a machine-readable format was chosen.
  void document(const Json& document);
  // The same on one line.
  void document_line(const Json& document);
  // Prints lines that a command has composed. Control characters are replaced.
  void raw(std::string_view text);
  // Prints data that programs need byte for byte. Control characters are replaced only on a
  // terminal.
  void verbatim(std::string_view data);
  // Returns the table that list() would print.
  std::string table(const Schema& schema, std::span<const Json> objects);

  // The fields that a table shows.
  std::vector<Field> fields(const Schema& schema, std::span<const Json> objects = {});

  struct UnknownColumn {
    std::string name, hint;
  };

  // Set once fields() has met a column that does not exist. From then on, nothing is printed and
  // flush() fails.
  const std::optional<UnknownColumn>& unknown_column() const { return unknown_column_; }

  // Returns false if the output could not be written, for example because its reader has closed it.
  // The command should then end. Session::finish_output() replaces its exit code.
  bool flush();

  // Records that the result lacks a node. The next document() lists it in the member "missing".
  void add_missing(const std::string& node, const std::string& problem) {
    missing_[node] = problem;
  }

  // Counts items of the result that the command prints by other means than list().
  void count_items(std::size_t count) { items_ = items_.value_or(0) + count; }

  // Returns true if nothing was printed, or only lists without items. For --require-match.
  bool is_empty() const { return !has_printed_ || items_ == 0U; }

  // The error of a jq program that failed on its input; empty if there was none.
  const std::string& error() const { return error_; }

 private:
  explicit Printer(Options options);

  void filter(const Json& document);
  void compact(const Json& document);

  Options options_;
  std::unique_ptr<Jq> jq_;
  std::string error_;
  std::optional<UnknownColumn> unknown_column_;
  std::map<std::string, std::string> missing_;  // the code of the problem, by node
  bool has_printed_ = false;
  std::optional<std::size_t> items_;  // nothing unless the result is a list
};

}  // namespace goaktctl
