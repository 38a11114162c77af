#include "goakt/node/kinds.h"

#include "goakt/actor/make_dependency.h"
#include "goakt/base/text.h"
#include "goakt/base/type_names.h"

namespace goakt {

namespace {

bool is_kind_name(std::string_view name) {
  if (name.empty() || name.size() > 255) return false;
  for (const char c : name) {
    if (!is_letter_or_digit(c) && c != '.' && c != '-' && c != '_') return false;
  }
  return true;
}

}  // namespace

// The keys of both maps are normalized names, so that names are compared without regard to case and
// surrounding white space, as in GoAkt.

Status Kinds::add(Kind kind) {
  if (!is_kind_name(kind.name)) {
    return fail(ErrorCode::invalid_argument,
                "\"" + kind.name +
                    "\" is not a valid name of a kind: use letters, digits, '.', '-' and '_'");
  }
  std::string key = names::normalize_type(kind.name);
  std::string from = kind.from;
  const auto [it, added] = by_name_.emplace(std::move(key), std::move(kind));
  if (added) return {};
  return fail(ErrorCode::invalid_argument, "the kind " + it->second.name + " of " + from +
                                               " is registered already, by " + it->second.from);
}

Status Kinds::add_dependency(DependencyType type) {
  std::string key = names::normalize_type(type.name);
  std::string from = type.from;
  const auto [it, added] = dependencies_.emplace(std::move(key), std::move(type));
  if (added) return {};
  return fail(ErrorCode::invalid_argument, "the dependency " + it->second.name + " of " + from +
                                               " is registered already, by " + it->second.from);
}

std::vector<const DependencyType*> Kinds::dependencies() const {
  std::vector<const DependencyType*> types;
  for (const auto& [key, type] : dependencies_) types.push_back(&type);
  return types;
}

Result<std::shared_ptr<Dependency>> Kinds::make_dependency(std::string_view type,
                                                           std::string_view bytes) const {
  const auto it = dependencies_.find(names::normalize_type(type));
  if (it == dependencies_.end()) return fail(ErrorCode::dependency_type_not_registered);
  return goakt::make_dependency(it->second.make, bytes);
}

const Kind* Kinds::find(std::string_view name) const {
  const auto it = by_name_.find(names::normalize_type(name));
  return it == by_name_.end() ? nullptr : &it->second;
}

std::vector<const Kind*> Kinds::all() const {
  std::vector<const Kind*> kinds;
  for (const auto& [key, kind] : by_name_) kinds.push_back(&kind);
  return kinds;
}

std::vector<std::string> Kinds::names() const {
  std::vector<std::string> names;
  for (const auto& [key, kind] : by_name_) names.push_back(kind.name);
  return names;
}

Status Kinds::add_discovery_provider(const std::string& name, discovery::Factory factory) {
  if (adapters_.discovery_providers.emplace(name, std::move(factory)).second) return {};
  return fail(ErrorCode::invalid_argument,
              "the discovery provider " + name + " is registered already");
}

}  // namespace goakt
