#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/uuid.h"
#include "goakt/durable/storage/engine.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct pg_result;

// Parameters and results in PostgreSQL's binary format.
//
// Ids, names and errors may be any bytes, but a `text` must be valid in the database's encoding and
// has no NUL. So the bytes 0 and 1 are stored as byte 1, and those from 127 on as byte 127, each
// followed by its value in hexadecimal. This keeps the order and the prefixes of ids.
namespace goakt::storage::postgres {

// The object ids of the built-in types.
enum class Type : unsigned {
  inferred = 0,  // from the statement: a composite type of the store, or an array of one
  boolean = 16,
  bytea = 17,
  bigint = 20,
  text = 25,
  timestamptz = 1184,
  uuid = 2950,
  bytea_array = 1001,
  text_array = 1009,
  bigint_array = 1016,
  uuid_array = 2951,
};

struct Parameter {
  Type type;
  std::string bytes;
};

Parameter boolean(bool value);
Parameter bigint(std::int64_t value);
Parameter row_limit(std::size_t limit);
Parameter bytea(std::string bytes);
Parameter text(std::string_view value);
Parameter uuid(Uuid value);
Parameter timestamptz(WallTime time);
// For a field of a Record.
Parameter message_kind(RowKind kind);
// Rounds up.
Parameter in_milliseconds(Duration duration);

// Builds a one-dimensional PostgreSQL array for use as a statement parameter. All elements must
// have the type that was passed to the constructor.
class Array {
 public:
  explicit Array(Type element);

  void add(const Parameter& element) { add_bytes(element.bytes); }

  bool empty() const { return size_ == 0; }

  void add_bytes(std::string_view bytes);
  void add_null();
  Parameter finish() &&;

 private:
  const Type element_;
  std::uint32_t size_ = 0;
  std::string bytes_;
};

// Builds a value of a PostgreSQL composite type for use as a statement parameter. The fields must
// be added in the order in which the type declares them.
class Record {
 public:
  Record& add(const Parameter& field) { return add_bytes(field.type, field.bytes); }

  Record& add_bytes(Type type, std::string_view bytes);
  Record& add_null(Type type);
  // Must be the last call.
  Parameter finish();

 private:
  std::uint32_t size_ = 0;
  std::string bytes_ = std::string(sizeof(size_), '\0');
};

// The rows that a statement has returned. NULL reads as 0 or as empty.
class Table {
 public:
  explicit Table(pg_result* result) : result_(result) {}

  const pg_result* get() const { return result_.get(); }

  int rows() const;
  int columns() const;
  bool is_null(int row, int column) const;
  // Of an int, a bigint or a bool.
  std::int64_t number(int row, int column) const;
  std::string_view bytes(int row, int column) const;
  std::string text(int row, int column) const;
  Uuid uuid(int row, int column) const;
  WallTime time(int row, int column) const;
  RowKind kind(int row, int column) const;

 private:
  struct Clear {
    void operator()(pg_result* result) const;
  };

  std::unique_ptr<pg_result, Clear> result_;
};

}  // namespace goakt::storage::postgres
