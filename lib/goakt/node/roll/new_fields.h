#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/durable/catalog/type_catalog.h"
#include "goakt/durable/storage/engine.h"

#include <set>
#include <string>
#include <vector>

// Tells what an old version of the application lacks of the types in a catalog. It needs no class
// of either version, so it works on any member. All functions are pure.
namespace goakt::roll {

// Describes the version that has the types of `known`. In `stored`, it finds the fields that this
// version has given up. `accepted` are its arguments of Plugin::accept_change.
GOAKT_INTERNAL_API records::OldStore describe_types(
    storage::TypeCatalog known, const storage::TypeCatalog& stored,
    const std::vector<const google::protobuf::Descriptor*>& own,
    const std::vector<std::string>& accepted);

// What a catalog has beyond that version. Plain value.
class GOAKT_INTERNAL_API NewFields {
 public:
  NewFields() = default;
  NewFields(const records::OldStore& old, storage::TypeCatalog catalog);

  // Full names, such as "shop.Cart".
  const std::set<std::string>& types() const { return types_; }

  // The new fields and enumerators of the other types, such as "shop.Add.coupon".
  const std::set<std::string>& fields() const { return fields_; }

  // The fields whose type has changed, so that the old version refuses to start.
  const std::set<std::string>& changed_fields() const { return changed_; }

  // Returns those of fields() that the value has, at any depth.
  std::set<std::string> fields_in(const storage::Value& value) const;

 private:
  void search(const std::string& type, const std::string& bytes, int depth,
              std::set<std::string>& found) const;
  // Returns null unless the old version has the type, and the catalog has that field of it.
  const storage::StoredField* note(const std::string& type, int number,
                                   std::set<std::string>& found) const;

  storage::TypeCatalog catalog_;
  std::set<std::string> types_;
  std::set<std::string> fields_;
  std::set<std::string> changed_;
};

}  // namespace goakt::roll
