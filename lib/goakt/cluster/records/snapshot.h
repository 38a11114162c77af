#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/records/kind.h"
#include "goakt/cluster/records/row.h"
#include "goakt/cluster/records/shared_map.h"

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::records {

// All records of a cluster at one moment. Plain value, which is cheap to copy.
class GOAKT_INTERNAL_API Snapshot {
 public:
  template <class Value>
  std::optional<Record<Value>> get(const Kind<Value>& kind, std::string_view key) const {
    return decode(kind, find(kind.name, key));
  }

  // The result is ordered by key.
  template <class Value>
  std::vector<Record<Value>> list(const Kind<Value>& kind) const {
    std::vector<Record<Value>> found;
    for (const auto& [key, row] : rows_of(kind.name))
      if (auto record = decode(kind, &row)) found.push_back(*std::move(record));
    return found;
  }

  // Returns the keys of one kind that were written or removed since `before`, at the cost of those.
  std::vector<std::string> changed_keys(std::string_view kind, const Snapshot& before) const;

  // -- Without types. These rows include recent removals.

  // Returns null if there is none.
  const Row* find(std::string_view kind, std::string_view key) const;
  const SharedMap<Row>& rows_of(std::string_view kind) const;

  const std::map<std::string, SharedMap<Row>, std::less<>>& kinds() const { return kinds_; }

  void set(Row row);
  void erase(const std::string& kind, const std::string& key);

 private:
  template <class Value>
  static std::optional<Record<Value>> decode(const Kind<Value>& kind, const Row* row) {
    if (row == nullptr || !row->value) return std::nullopt;
    std::optional<Value> value = kind.decode(*row->value);
    if (!value) return std::nullopt;
    Record<Value> record{row->key, *std::move(value), row->revision(), {}};
    for (const std::string& bytes : row->rivals) {
      std::optional<Value> rival = kind.decode(bytes);
      if (rival && kind.merge != nullptr)
        record.value = kind.merge(record.value, *rival);
      else if (rival)
        record.rivals.push_back(*std::move(rival));
    }
    return record;
  }

  std::map<std::string, SharedMap<Row>, std::less<>> kinds_;
};

// A change of any number of records, which takes effect whole or not at all, and only if all that
// it has read or written is still as it was. Reads include its own writes. Plain value.
class GOAKT_INTERNAL_API Transaction {
 public:
  explicit Transaction(const Snapshot& base) : base_(base), changed_(base) {}

  template <class Value>
  std::optional<Record<Value>> get(const Kind<Value>& kind, const std::string& key) {
    read_keys_.emplace(kind.name, key);
    return changed_.get(kind, key);
  }

  // Any change of the kind, also a new record, makes the transaction outdated.
  template <class Value>
  std::vector<Record<Value>> list(const Kind<Value>& kind) {
    listed_kinds_.emplace(kind.name);
    return changed_.list(kind);
  }

  template <class Value>
  void put(const Kind<Value>& kind, const std::string& key, const Value& value) {
    write(kind.name, key, kind.encode(value), kind.in_outage);
  }

  // Returns false if there is no such record.
  template <class Value>
  bool remove(const Kind<Value>& kind, const std::string& key) {
    return write(kind.name, key, std::nullopt, kind.in_outage);
  }

  // What is read here does not count as read by the transaction.
  const Snapshot& base() const { return base_; }

  // -- Without types.

  // No value means a removal. Returns false if that changes nothing.
  bool write(std::string_view kind, const std::string& key, std::optional<std::string> value,
             InOutage in_outage);
  // The rows have no writers yet.
  std::vector<Row> writes() const;
  bool is_outdated_by(const Snapshot& current) const;

 private:
  Snapshot base_;
  Snapshot changed_;
  // Pairs of kind and key. What is written counts as read.
  std::set<std::pair<std::string, std::string>> read_keys_;
  std::set<std::string> listed_kinds_;
};

}  // namespace goakt::records
