#pragma once

#include "goakt/durable/durable.h"
#include "goakt/testkit/testkit.h"
#include "queries.pb.h"

#include <doctest/doctest.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/wrappers.pb.h>

#include <string>
#include <string_view>

// A durable kind for the tests of queries.
namespace queried {

// Each message replaces the state. It has no indexes.
class Shelf : public goakt::Durable<Item> {
  goakt::Status put(const Item& item) {
    change() = item;
    if (item.text() == "refused") return goakt::fail("test.Refused", "not this one");
    return {};
  }

  goakt::Status remove(const google::protobuf::Empty&) {
    erase();
    return {};
  }

 public:
  static constexpr std::string_view kind = "Shelf";
  static constexpr auto handles = goakt::handlers(&Shelf::put, &Shelf::remove);

  goakt::Result<Item> upgrade(std::string_view type, std::string_view bytes) override {
    google::protobuf::StringValue old;
    if (type != old.GetTypeName() || !old.ParseFromString(std::string(bytes)))
      return goakt::fail("test.Unknown", "not a text");
    Item item;
    item.set_text(old.value());
    return item;
  }
};

struct IndexedShelf : Shelf {
  static constexpr auto indexes =
      goakt::indexes("number", "natural", "ratio", "real", "flag", "color", "text", "blob",
                     "made_at", "age", "rank", "tags", "main.sku", "parts.sku");
};

inline Item item_of(const std::string& text) {
  Item item;
  REQUIRE(google::protobuf::TextFormat::ParseFromString(text, &item));
  return item;
}

inline Item item_with_tags(int count) {
  Item item;
  for (int tag = 0; tag < count; ++tag) item.add_tags(tag);
  return item;
}

inline void put(goakt::TestKit& kit, std::string_view name, const Item& item) {
  kit.ask(goakt::GrainOf<Shelf>(name), item);
}

// Returns the names of all pages, separated by spaces.
inline std::string names_of(goakt::TestKit& kit, goakt::Query query) {
  std::string names;
  do {
    const goakt::Page<Item> page = kit.query<Shelf>(query);
    for (const auto& item : page.items) names += (names.empty() ? "" : " ") + item.name;
    query.after(page.next);
  } while (!query.clauses().after.empty());
  return names;
}

template <class T>
void check_fails(const goakt::Result<T>& result, goakt::ErrorCode code, std::string_view text) {
  REQUIRE(!result);
  INFO(result.error().message());
  CHECK(result.error().is(code));
  CHECK(result.error().message().find(text) != std::string::npos);
}

}  // namespace queried
