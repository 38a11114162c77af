#include "goakt/durable/storage/postgres/internal/values.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/formats/big_endian.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <libpq-fe.h>
#include <limits>
#include <utility>

namespace goakt::storage::postgres {

namespace {

constexpr char kLowEscape = 1;
constexpr char kHighEscape = 127;
constexpr std::size_t kArrayHeaderSize = 20;
constexpr WallTime kPostgresEpoch = std::chrono::sys_days(std::chrono::year(2000) / 1 / 1);
// The labels of the type `message_kind`, by RowKind.
constexpr std::string_view kKindLabels[] = {"message", "expiry", "position", "activity",
                                            "reminder"};

Type array_of(Type element) {
  if (element == Type::inferred) return element;
  return element == Type::bytea    ? Type::bytea_array
         : element == Type::text   ? Type::text_array
         : element == Type::bigint ? Type::bigint_array
                                   : Type::uuid_array;
}

}  // namespace

Parameter boolean(bool value) {
  return {Type::boolean, std::string(1, static_cast<char>(value))};
}

Parameter bigint(std::int64_t value) {
  Parameter parameter{Type::bigint, {}};
  append_big_endian(parameter.bytes, value);
  return parameter;
}

Parameter timestamptz(WallTime time) {
  const auto since = std::chrono::floor<std::chrono::microseconds>(time - kPostgresEpoch);
  return {Type::timestamptz, bigint(since.count()).bytes};
}

Parameter message_kind(RowKind kind) {
  return {Type::inferred, std::string(kKindLabels[static_cast<std::size_t>(kind)])};
}

Parameter row_limit(std::size_t limit) {
  return bigint(static_cast<std::int64_t>(
      std::min<std::size_t>(limit, std::numeric_limits<std::int64_t>::max())));
}

Parameter bytea(std::string bytes) {
  return {Type::bytea, std::move(bytes)};
}

Parameter text(std::string_view value) {
  Parameter parameter{Type::text, {}};
  parameter.bytes.reserve(value.size());
  for (const char& c : value) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte > kLowEscape && byte < kHighEscape) {
      parameter.bytes += c;
    } else {
      parameter.bytes += byte <= kLowEscape ? kLowEscape : kHighEscape;
      parameter.bytes += hex_encode({&c, 1});
    }
  }
  return parameter;
}

Parameter uuid(Uuid value) {
  Parameter parameter{Type::uuid, {}};
  append_big_endian(parameter.bytes, value.high());
  append_big_endian(parameter.bytes, value.low());
  return parameter;
}

Parameter in_milliseconds(Duration duration) {
  return bigint(std::chrono::ceil<std::chrono::milliseconds>(duration).count());
}

Array::Array(Type element) : element_(element), bytes_(kArrayHeaderSize, '\0') {}

void Array::add_bytes(std::string_view bytes) {
  ++size_;
  append_big_endian(bytes_, static_cast<std::uint32_t>(bytes.size()));
  bytes_ += bytes;
}

void Array::add_null() {
  ++size_;
  append_big_endian(bytes_, std::int32_t{-1});
}

Parameter Array::finish() && {
  std::string header;
  // Dimensions, flags, the type of the elements, their number, and the index of the first.
  for (const std::uint32_t field : {1U, 0U, static_cast<unsigned>(element_), size_, 1U})
    append_big_endian(header, field);
  header.copy(bytes_.data(), kArrayHeaderSize);
  return {array_of(element_), std::move(bytes_)};
}

Record& Record::add_bytes(Type type, std::string_view bytes) {
  ++size_;
  append_big_endian(bytes_, static_cast<std::uint32_t>(type));
  append_big_endian(bytes_, static_cast<std::uint32_t>(bytes.size()));
  bytes_ += bytes;
  return *this;
}

Record& Record::add_null(Type type) {
  ++size_;
  append_big_endian(bytes_, static_cast<std::uint32_t>(type));
  append_big_endian(bytes_, std::int32_t{-1});
  return *this;
}

Parameter Record::finish() {
  std::string header;
  append_big_endian(header, size_);
  header.copy(bytes_.data(), header.size());
  return {Type::inferred, std::move(bytes_)};
}

void Table::Clear::operator()(pg_result* result) const {
  PQclear(result);
}

int Table::rows() const {
  return PQntuples(get());
}

int Table::columns() const {
  return PQnfields(get());
}

bool Table::is_null(int row, int column) const {
  return PQgetisnull(get(), row, column) != 0;
}

std::int64_t Table::number(int row, int column) const {
  return static_cast<std::int64_t>(read_big_endian(bytes(row, column)));
}

std::string_view Table::bytes(int row, int column) const {
  return {PQgetvalue(get(), row, column),
          static_cast<std::size_t>(PQgetlength(get(), row, column))};
}

std::string Table::text(int row, int column) const {
  const std::string_view stored = bytes(row, column);
  std::string value;
  for (std::size_t i = 0; i < stored.size(); ++i) {
    if (stored[i] == kLowEscape || stored[i] == kHighEscape) {
      value += hex_decode(stored.substr(i + 1, 2)).value_or("?");
      i += 2;
    } else {
      value += stored[i];
    }
  }
  return value;
}

Uuid Table::uuid(int row, int column) const {
  const std::string_view value = bytes(row, column);
  if (value.size() != 16) return {};
  return {read_big_endian(value.substr(0, 8)), read_big_endian(value.substr(8))};
}

WallTime Table::time(int row, int column) const {
  return time_after(kPostgresEpoch, std::chrono::microseconds(number(row, column)));
}

RowKind Table::kind(int row, int column) const {
  const auto* const label = std::ranges::find(kKindLabels, bytes(row, column));
  return label == std::end(kKindLabels) ? RowKind::message
                                        : static_cast<RowKind>(label - kKindLabels);
}

}  // namespace goakt::storage::postgres
