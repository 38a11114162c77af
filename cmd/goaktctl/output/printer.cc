#include "output/printer.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/text.h"
#include "output/jq.h"
#include "output/table.h"
#include "output/text.h"
#include "output/yaml.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <unistd.h>

namespace goaktctl {

namespace {

// The stream remembers that a write has failed, but not why.
int stdout_error = 0;

// A grain has the same name whether the object is its activation, its actor or its stored state.
std::optional<goakt::GrainId> grain_named(const Schema& schema, const Json& object) {
  if (schema.noun == "state" || object.text("kind") == "Grain")
    return goakt::GrainId(object.text("id"));
  if (schema.noun != "actor") return std::nullopt;
  const auto grain = goakt::GrainId::from_text(object.text(schema.key));
  return grain ? grain : goakt::GrainId::from_path(id_of(schema, object));
}

std::string name_line(const Schema& schema, const Json& object) {
  if (const auto grain = grain_named(schema, object))
    return goakt::name_word("grain", grain->to_string()) + "\n";
  // Without its datacenter, the name could be that of another actor in this one.
  const std::string datacenter = schema.noun == "actor" ? object.text("datacenter") : "";
  return goakt::name_word(schema.noun,
                          id_of(schema, object) + (datacenter.empty() ? "" : "@" + datacenter)) +
         "\n";
}

bool is_right_aligned(FieldType type) {
  return type == FieldType::number || type == FieldType::seconds || type == FieldType::percent;
}

}  // namespace

const std::vector<std::string>& format_words() {
  static const std::vector<std::string> words = {"table", "wide", "json", "ndjson", "yaml", "name"};
  return words;
}

std::optional<Format> parse_format(std::string_view text) {
  constexpr Format kFormats[] = {Format::table,  Format::wide, Format::json,
                                 Format::ndjson, Format::yaml, Format::name};
  for (std::size_t i = 0; i < format_words().size(); ++i)
    if (text == format_words()[i]) return kFormats[i];
  return std::nullopt;
}

Printer::Printer(Options options) : options_(std::move(options)) {}

Printer::~Printer() = default;

std::unique_ptr<Printer> Printer::make(Options options, std::string& error) {
  std::unique_ptr<Printer> printer(new Printer(std::move(options)));
  Options& o = printer->options_;
  if (o.format == Format::jq) {
    printer->jq_ = Jq::compile(o.jq, error);
    if (!printer->jq_) return nullptr;
  }
  return printer;
}

std::vector<Field> Printer::fields(const Schema& schema, std::span<const Json> objects) {
  const auto appears = [&](const Field& field) {
    return field.appears_when_set && std::ranges::any_of(objects, [&](const Json& one) {
             return one.find(field.path) != nullptr;
           });
  };
  std::vector<Field> fields;
  if (options_.columns.empty()) {
    for (const Field& field : schema.fields)
      if (!field.only_wide || options_.format == Format::wide || appears(field))
        fields.push_back(field);
  } else {
    for (const std::string& name : options_.columns) {
      if (auto field = find_column(schema, name, objects))
        fields.push_back(*std::move(field));
      else if (!unknown_column_)
        unknown_column_ = UnknownColumn{name, field_names(schema).suggest(goakt::lower_case(name))};
    }
  }
  return fields;
}

std::string Printer::table(const Schema& schema, std::span<const Json> objects) {
  const std::vector<Field> shown = fields(schema, objects);
  if (unknown_column_) return "";
  std::vector<Column> columns;
  for (const Field& field : shown)
    columns.push_back(
        {field.header, is_right_aligned(field.type), field.weight, field.type == FieldType::state});
  Table table(std::move(columns));
  const Now now = options_.now.value_or(std::chrono::system_clock::now());
  for (const Json& object : objects) {
    std::vector<std::string> cells;
    for (const Field& field : shown) {
      cells.push_back(cell_of(field, object, now));
      // A number is one word, for sort and awk.
      if (field.type == FieldType::number) std::erase(cells.back(), ' ');
    }
    table.add(cells);
  }
  const bool fits = options_.trunc && options_.format != Format::wide;
  return table.render(fits ? options_.width : std::nullopt, options_.headers, options_.color);
}

void Printer::object(const Schema& schema, const Json& object) {
  if (is_table())
    raw(table(schema, std::span(&object, 1)));
  else if (options_.format == Format::json || options_.format == Format::yaml ||
           options_.format == Format::jq)
    document(object);
  else
    stream_object(schema, object);
}

void Printer::list(const Schema& schema, std::span<const Json> objects, std::string_view next) {
  count_items(objects.size());
  if (is_table()) {
    raw(table(schema, objects));
  } else if (is_by_item()) {
    for (const Json& object : objects) stream_object(schema, object);
  } else {
    Json whole = {{"items", std::vector<Json>(objects.begin(), objects.end())}};
    if (!next.empty()) whole["next"] = next;
    document(whole);
  }
}

void Printer::stream_object(const Schema& schema, const Json& object) {
  if (options_.format == Format::name)
    raw(name_line(schema, object));
  else
    document_line(object);
}

void Printer::document(const Json& document) {
  if (!missing_.empty() && document.is_object()) {
    Json nodes = Json::array();
    for (const auto& [node, problem] : std::exchange(missing_, {}))
      nodes.push_back(Json{{"node", node}, {"problem", problem}});
    return this->document(Json(document).set("missing", std::move(nodes)));
  }
  if (options_.sink) return options_.sink(document);
  switch (options_.format) {
    case Format::json:
      raw(document.dump(2) + "\n");
      return;
    case Format::yaml:
      raw(to_yaml(document));
      return;
    case Format::jq:
      filter(document);
      return;
    default:
      compact(document);
  }
}

void Printer::document_line(const Json& document) {
  if (options_.format == Format::jq)
    filter(document);
  else if (options_.format == Format::yaml)
    raw("---\n" + to_yaml(document));
  else
    compact(document);
}

void Printer::compact(const Json& document) {
  raw(document.dump() + "\n");
}

void Printer::filter(const Json& document) {
  jq_->run(
      document.dump(),
      [this](std::string_view result) {
        verbatim(result);
        raw("\n");
      },
      error_);
}

void Printer::raw(std::string_view text) {
  if (unknown_column_) return;
  if (!text.empty()) has_printed_ = true;
  write_stdout(options_.color ? printable_with_colors(text) : printable(text, "\n\t"));
}

void Printer::verbatim(std::string_view data) {
  if (unknown_column_) return;
  static const bool is_shown = ::isatty(STDOUT_FILENO) == 1;
  if (is_shown) return raw(printable(data, "\n\t"));
  if (!data.empty()) has_printed_ = true;
  write_stdout(data);
}

bool Printer::flush() {
  return flush_stdout() == 0 && !unknown_column_;
}

void write_stdout(std::string_view text) {
  if (stdout_error != 0 || text.empty()) return;
  std::fwrite(text.data(), 1, text.size(), stdout);
  if (std::ferror(stdout) != 0) stdout_error = errno;
}

int flush_stdout() {
  if (stdout_error == 0 && std::fflush(stdout) != 0) stdout_error = errno;
  return stdout_error;
}

}  // namespace goaktctl
