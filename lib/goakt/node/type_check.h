#pragma once

#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/durable/catalog/type_catalog.h"
#include "goakt/node/app_interface.h"
#include "goakt/plugin/kinds.h"

#include <atomic>
#include <string>
#include <utility>
#include <vector>

namespace goakt::node {

// Returns the types that the application may write into the database.
std::vector<const google::protobuf::Descriptor*> storable_descriptors(const Kinds& kinds);

// Checks that the application's message types are compatible with the data in the database
// (docs/develop/durable-state.md#changing-a-schema). A node must not use a database whose states it
// would misread, or whose pending messages it has no handler for. Thread-safe; its functions block.
class TypeCheck {
 public:
  // `kinds` must outlive it. `version` is that of the application, and may be empty.
  TypeCheck(const Kinds& kinds, std::string version)
      : kinds_(kinds), version_(std::move(version)), interface_(interface_of(kinds)) {}

  // Changes nothing. Errors: state_unreadable, which lists the breaking changes that the
  // application has not declared; those of a Connection.
  Status check(storage::Connection& database) const;
  // For storage::Options::admit: checks until there is a verdict, and adds the types of the
  // application to the store's catalog before any of them is stored. Error: state_unavailable.
  Status admit(storage::Connection& database);
  // For a node that may only read: learns the generation that admit() would store.
  void read_generation(storage::Connection& database);

  // Returns AppBuild::generation, or 0 until the database has been read. It does not block.
  int generation() const { return generation_; }

 private:
  Status store_catalog(storage::Connection& database);
  Result<storage::TypeCatalog> updated(storage::TypeCatalog catalog,
                                       storage::Connection& database) const;

  const Kinds& kinds_;
  const std::string version_;
  const AppInterface interface_;
  std::atomic<int> generation_{0};
  std::atomic<bool> is_admitted_{false};
  Guarded<std::string> refusal_{""};
};

}  // namespace goakt::node
