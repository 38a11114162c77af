#include "goakt/node/roll/new_fields.h"

#include <doctest/doctest.h>
#include <google/protobuf/type.pb.h>

#include <set>
#include <string>
#include <vector>

namespace node_new_fields_test {

using goakt::roll::NewFields;
using goakt::storage::StoredField;
using goakt::storage::TypeCatalog;
using Names = std::set<std::string>;

// The old version has google.protobuf.Type, which contains messages with enumerations.
struct Versions {
  Versions() { catalog.add(own); }

  NewFields added(const std::vector<std::string>& accepted = {}) const {
    return {goakt::roll::describe_types({}, catalog, own, accepted), catalog};
  }

  std::vector<const google::protobuf::Descriptor*> own{google::protobuf::Type::descriptor()};
  TypeCatalog catalog;
};

TEST_CASE_FIXTURE(Versions, "roll: it finds new fields and enumerators inside a stored value") {
  catalog.types["shop.Cart"];
  catalog.types["google.protobuf.Field"].push_back({90, "unit", "int32"});
  catalog.types["google.protobuf.Field.Kind"].push_back({91, "TYPE_MONEY", "enum value"});
  const NewFields news = added();
  CHECK((news.types() == Names{"shop.Cart"}));
  CHECK(news.changed_fields().empty());

  google::protobuf::Type value;
  const auto found = [&] {
    return news.fields_in({"google.protobuf.Type", value.SerializeAsString()});
  };
  google::protobuf::Field& field = *value.add_fields();
  field.set_kind(google::protobuf::Field::TYPE_BOOL);
  field.set_name("paid");
  CHECK(found().empty());
  field.GetReflection()->MutableUnknownFields(&field)->AddVarint(90, 1);
  CHECK((found() == Names{"google.protobuf.Field.unit"}));
  field.set_kind(static_cast<google::protobuf::Field::Kind>(91));
  CHECK((found() == news.fields()));
  CHECK(news.fields_in({"google.protobuf.Type", "\xff"}).empty());
}

TEST_CASE_FIXTURE(Versions, "roll: a wider field counts unless the old version accepts it") {
  for (StoredField& field : catalog.types["google.protobuf.Field"])
    if (field.name == "number") field.type = "int64";
  CHECK((added().changed_fields() == Names{"google.protobuf.Field.number"}));
  CHECK(added({"int32 google.protobuf.Field.number = 3"}).changed_fields().empty());
}

}  // namespace node_new_fields_test
