#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

// The part of an engine's contract that concerns indexes. Applications use goakt::Query instead.
//
// A field is the name of an index. It stands for the whole definition, so an index whose values are
// encoded in another way needs another field. The database does not interpret values, and compares
// them bytewise.
//
// The row of an actor has a stamp: the fields for which its entries are current. Each save of a
// state replaces both, so a version of the application that lacks an index marks the rows that it
// writes. A row is stale for a field that its stamp lacks, and a query is answered only if no row
// of the kind is stale for a field that it uses.
namespace goakt::storage {

// Callers keep to these limits, with which every key fits into a B-tree of PostgreSQL.
inline constexpr std::size_t kMaxIndexValueSize = 512;  // in bytes
inline constexpr std::size_t kMaxStampSize = 1024;      // in bytes

// One entry of an index through which queries find durable grains. It consists of the name of an
// indexed field and the value that this field has in a grain's state. A repeated protobuf field has
// several entries, and an absent field has none.
struct IndexEntry {
  std::string field;  // printable ASCII without spaces
  std::string value;  // any bytes; may be empty

  friend auto operator<=>(const IndexEntry&, const IndexEntry&) = default;
};

// All index entries for the state of one durable grain. There are none if the grain's class
// declares no indexes, or if the state has been erased.
struct Indexed {
  std::string stamp = {};                // see stamp_of()
  std::vector<IndexEntry> entries = {};  // distinct and ascending

  // Of the entries, in bytes.
  std::size_t size() const {
    std::size_t bytes = 0;
    for (const IndexEntry& entry : entries) bytes += entry.field.size() + entry.value.size();
    return bytes;
  }

  // Returns a hash of the entries, or 0 if there are none. A database keeps it in the actor's row,
  // so that a save that changes no entry does not even read them. Each process has its own secret
  // key, so nobody can choose values that collide.
  std::int64_t digest() const;
};

// Returns the fields in ascending order, separated by spaces.
GOAKT_INTERNAL_API std::string stamp_of(std::vector<std::string> fields);

// Returns the first of the fields that the stamp lacks, or an empty string.
GOAKT_INTERNAL_API std::string first_missing(std::string_view stamp,
                                             std::span<const std::string> fields);

// A query with a range and an equality first walks through this many entries of the range, and then
// through four times as many in each round. Before a round, it looks for an equality that has
// fewer.
inline constexpr std::int64_t kFirstQuerySteps = 1'024;

// A position in the sort order of an index query, which sorts by an indexed value and then by grain
// id.
struct IndexPosition {
  std::string value = {};  // of IndexRange::field; empty without one
  std::string id = {};     // of an actor

  friend auto operator<=>(const IndexPosition&, const IndexPosition&) = default;
};

// The range condition of an index query. It selects the grains in which the indexed field has a
// value with `from` <= value < `to`, and orders them by that value and then by id. To make `to`
// inclusive, append '\0' to it.
struct IndexRange {
  std::string field = {};  // empty: no range, and the order is that of ascending ids
  std::string from = {};   // the default is below all values
  std::string to = std::string(kMaxIndexValueSize + 1, '\xff');  // and this one is above them
  bool is_descending = false;                                    // in values and in ids
  // An actor can have several values. It is returned once, at the first of those in the range.
  bool is_repeated = false;
};

// A query that finds durable grains of one kind by the indexed fields of their stored states. It
// reads one consistent snapshot of the database, which includes all earlier commits.
struct GOAKT_INTERNAL_API IndexQuery {
  // What a query returns.
  enum class Output : std::uint8_t {
    ids,     // a page
    states,  // a page, which ends after the row with which the states reach kMaxFetchedBytes
    count,   // the number of all that match, whatever `after` and `limit` are
  };

  std::string kind;                    // as the ids have it before their slash
  std::vector<IndexEntry> equal = {};  // an actor must have all of these
  IndexRange range = {};               // and a value in this, if it has a field
  IndexPosition after = {};            // of the last row of the previous page; no id: the first
  std::size_t limit = 100;             // of rows; at least 1
  Output output = Output::ids;         // what it returns
  // How long the database works on it. Afterwards, the error is request_timeout.
  Duration timeout = std::chrono::seconds(2);

  // Returns the fields that it uses.
  GOAKT_INTERNAL_API std::vector<std::string> fields() const;
  // The rows that it returns are between these two positions, and at neither of them.
  GOAKT_INTERNAL_API IndexPosition lower_bound() const;
  IndexPosition upper_bound() const;  // see lower_bound()
};

// One durable grain that a query by indexed fields (IndexQuery) has found, with its state if that
// was requested.
struct IndexRow {
  IndexPosition position;    // its id, and the value by which it is ordered
  std::int64_t version = 0;  // This and the following are set only for Output::states.
  std::string type = {};     // see Value
  std::string state = {};    // see Value::bytes
};

// One page of the durable grains that a query by indexed fields (IndexQuery) has found.
struct IndexPage {
  // A field for which a row is stale. If there is one, the other members mean nothing.
  std::string incomplete_field = {};
  std::vector<IndexRow> rows = {};  // in the order of the query
  bool has_more = false;            // rows follow the last one; never set without a row
  std::int64_t count = 0;           // for Output::count
};

// A query for the grains of one kind whose index entries are outdated ("stale") for any of
// `fields`. Entries are stale, for example, if the state was saved before the application declared
// that index.
//
// The rows are returned in the order of their ids. A result is cut short once the total size of its
// states reaches kMaxFetchedBytes, so only an empty result proves that there are no more rows.
struct StaleQuery {
  std::string kind;                 // see IndexQuery::kind
  std::vector<std::string> fields;  // usually all that the kind has
  std::string after = {};           // an id
  std::size_t limit = 100;          // of rows
  bool is_exact = false;            // also selects the rows whose stamps have further fields

  // Returns true if it selects the rows with that stamp.
  GOAKT_INTERNAL_API bool selects(std::string_view stamp) const;
};

// The stored state of a durable grain whose index entries are outdated and must be rewritten. A
// StaleQuery returns such rows.
struct StaleRow {
  std::string id;            // KIND/NAME
  std::int64_t created = 0;  // see Loaded::created
  std::int64_t version = 0;  // of the last save with a state
  std::string type = {};     // see Value
  std::string state = {};    // see Value::bytes
};

// A request to replace the outdated index entries of one durable grain. It has no effect if the
// grain has saved a new state since the entries were computed.
struct Reindex {
  std::string id;            // of the row
  std::int64_t created = 0;  // of the row
  std::int64_t version = 0;  // see StaleRow::version
  Indexed indexed = {};      // of its state
};

}  // namespace goakt::storage
