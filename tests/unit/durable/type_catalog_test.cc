#include "goakt/durable/catalog/type_catalog.h"

#include <doctest/doctest.h>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <cstdio>
#include <initializer_list>
#include <string>

namespace type_catalog_test {

namespace pb = google::protobuf;
using goakt::storage::TypeCatalog;

pb::FileDescriptorProto compiled(const std::string& fields) {
  const std::string command = "echo 'syntax = \"proto3\"; message M { " + fields +
                              " }' | protoc -I/dev -o/dev/stdout stdin";
  std::FILE* const output = popen(command.c_str(), "r");
  REQUIRE(output != nullptr);
  pb::FileDescriptorSet files;
  CHECK(files.ParseFromFileDescriptor(fileno(output)));
  REQUIRE(pclose(output) == 0);
  return files.file(0);
}

// Deploys one definition of the message M after the other. Returns the breaking changes of all.
std::string changes_of(std::initializer_list<std::string> releases) {
  std::string stored, changes;
  for (const std::string& fields : releases) {
    pb::DescriptorPool pool;
    REQUIRE(pool.BuildFile(compiled(fields)) != nullptr);
    TypeCatalog catalog = *TypeCatalog::parse(stored);
    for (const auto& change : catalog.add({pool.FindMessageTypeByName("M")}))
      changes += change.declaration + " " + change.reason + ".";
    stored = catalog.json();
  }
  return changes;
}

TEST_CASE("the catalog admits compatible changes, and their rollback") {
  const std::string first = "int32 a = 1; M next = 9;";
  for (const char* second :
       {"int32 a = 1; string b = 2;", "int32 renamed = 1;", "", "optional int32 a = 1;",
        "reserved 1; string a = 2;", "oneof choice { int32 a = 1; bool b = 2; }"})
    CHECK_MESSAGE(changes_of({first, second, first, second}) == "", second);
  CHECK(changes_of({"repeated int32 a = 1;", "repeated int64 a = 1;"}) == "");
  CHECK(changes_of({"message A { bool x = 1; } A a = 1;", "message B { bool x = 1; } B a = 1;"}) ==
        "");
}

TEST_CASE("the catalog reports each change that misreads stored bytes once") {
  CHECK(changes_of({"int64 cents = 1;", "int64 cents = 2;", "int64 cents = 2;"}) ==
        "int64 M.cents = 2 is stored under the number 1.");
  CHECK(changes_of({"bool a = 1; bool b = 2;", "bool b = 1; bool a = 2;"}) ==
        "bool M.b = 1 is stored under the number 2.bool M.a = 2 is stored under the number 1.");
  CHECK(changes_of({"bool a = 1;", "", "", "bool b = 1;"}) ==
        "bool M.b = 1 reuses the number of a.");
  CHECK(changes_of({"int64 a = 1;", "int32 a = 1;"}) == "int32 M.a = 1 is stored as int64.");
  CHECK(changes_of({"repeated string a = 1;", "string a = 1;"}) ==
        "string M.a = 1 is stored as repeated string.");
  CHECK(changes_of({"bool a = 1; bool b = 2;", "oneof c { bool a = 1; bool b = 2; }"})
            .starts_with("bool M.a = 1 may be stored together with b"));
}

TEST_CASE("the catalog follows maps, enums and nested messages, also under a new name") {
  CHECK(changes_of({"map<string, int64> a = 1;", "map<string, double> a = 1;"}) ==
        "double M.AEntry.value = 2 is stored as int64.");
  CHECK(changes_of({"enum E { NEW = 0; PAID = 1; } E e = 1;",
                    "enum E { NEW = 0; HELD = 1; PAID = 2; } E e = 1;"}) ==
        "enum value M.E.PAID = 2 is stored under the number 1.");
  CHECK(changes_of({"message A { bool x = 1; } A a = 1;", "message B { bool x = 2; } B a = 1;"}) ==
        "bool M.B.x = 2 is stored under the number 1.");
}

TEST_CASE("a corrupt catalog is an error") {
  CHECK(!TypeCatalog::parse(R"({"types": 1})"));
}

}  // namespace type_catalog_test
