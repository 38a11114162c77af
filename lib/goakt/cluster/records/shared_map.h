#pragma once

#include "goakt/base/assert.h"
#include "goakt/base/hash.h"

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace goakt {

// An ordered map by text whose copies share what they have in common. A copy takes constant time, a
// change takes logarithmic time, and two copies are compared at the cost of their differences. So a
// writer can publish a large map after each change, and readers keep theirs without a lock.
//
// It is a treap whose nodes never change. Plain value.
template <class Value>
class SharedMap {
  struct Node;
  using Tree = std::shared_ptr<const Node>;

 public:
  using value_type = std::pair<const std::string, Value>;
  using mapped_type = Value;

  // Any change of the map invalidates it.
  class const_iterator {  // NOLINT(readability-identifier-naming): the name is that of std::map
   public:
    using iterator_category = std::forward_iterator_tag;
    using value_type = SharedMap::value_type;
    using difference_type = std::ptrdiff_t;
    using pointer = const value_type*;
    using reference = const value_type&;

    const_iterator() = default;

    reference operator*() const { return *node_->entry; }

    pointer operator->() const { return node_->entry.get(); }

    const_iterator& operator++() {
      node_ = first_from(root_, node_->entry->first, /*is_inclusive=*/false);
      return *this;
    }

    const_iterator operator++(int) { return std::exchange(*this, std::next(*this)); }

    bool operator==(const const_iterator& other) const { return node_ == other.node_; }

   private:
    friend class SharedMap;

    const_iterator(const Node* root, const Node* node) : root_(root), node_(node) {}

    const Node* root_ = nullptr;
    const Node* node_ = nullptr;
  };

  SharedMap() = default;

  SharedMap(std::initializer_list<value_type> entries) {
    for (const auto& [key, value] : entries) (*this)[key] = value;
  }

  bool empty() const { return root_ == nullptr; }

  std::size_t size() const { return root_ ? root_->size : 0; }

  const_iterator begin() const { return lower_bound({}); }

  const_iterator end() const { return {}; }

  const_iterator lower_bound(std::string_view key) const {
    return const_iterator(root_.get(), first_from(root_.get(), key, /*is_inclusive=*/true));
  }

  const_iterator find(std::string_view key) const {
    const const_iterator found = lower_bound(key);
    return found != end() && found->first == key ? found : end();
  }

  bool contains(std::string_view key) const { return find(key) != end(); }

  const Value& at(std::string_view key) const {
    const const_iterator found = find(key);
    GOAKT_ASSERT(found != end());
    return found->second;
  }

  // Gives this map an entry of its own, which counts as a change. Do not write to the result after
  // the map has been copied.
  Value& operator[](const std::string& key) {
    const const_iterator found = find(key);
    const auto entry = std::make_shared<value_type>(key, found != end() ? found->second : Value());
    const Pieces pieces = split(root_, key);
    root_ =
        join(join(pieces.less, make(entry, priority_of(key), nullptr, nullptr)), pieces.greater);
    return entry->second;
  }

  std::size_t erase(std::string_view key) {
    const Pieces pieces = split(root_, key);
    if (!pieces.equal) return 0;
    root_ = join(pieces.less, pieces.greater);
    return 1;
  }

  void clear() { root_ = nullptr; }

  // Calls visit(key, former value, present value) for each entry that was written or erased in one
  // of the two maps since they were copies of each other, in the order of the keys. A value that
  // is missing is null.
  template <class Visit>
  void for_each_change(const SharedMap& before, const Visit& visit) const {
    compare(before.root_, root_, visit);
  }

  bool operator==(const SharedMap& other) const {
    bool is_equal = true;
    for_each_change(other, [&](const std::string&, const Value* left, const Value* right) {
      is_equal = is_equal && left != nullptr && right != nullptr && *left == *right;
    });
    return is_equal;
  }

 private:
  using Entry = std::shared_ptr<const value_type>;

  struct Node {
    Entry entry;
    std::uint64_t priority;
    std::size_t size;
    Tree less;
    Tree greater;
  };

  struct Pieces {
    Tree less = {};
    Entry equal = {};
    Tree greater = {};
  };

  // It depends only on the key, so maps with the same keys have the same shape. The multiplication
  // spreads keys that differ only in their last letter.
  static std::uint64_t priority_of(std::string_view key) {
    const std::uint64_t hash = stable_hash(key);
    return (hash ^ (hash >> 32)) * 0x9e3779b97f4a7c15;
  }

  static Tree make(Entry entry, std::uint64_t priority, Tree less, Tree greater) {
    const std::size_t size = 1 + (less ? less->size : 0) + (greater ? greater->size : 0);
    return std::make_shared<const Node>(
        Node{std::move(entry), priority, size, std::move(less), std::move(greater)});
  }

  static Tree with_children(const Tree& node, Tree less, Tree greater) {
    if (less == node->less && greater == node->greater) return node;
    return make(node->entry, node->priority, std::move(less), std::move(greater));
  }

  static const Node* first_from(const Node* node, std::string_view key, bool is_inclusive) {
    const Node* found = nullptr;
    while (node != nullptr) {
      const int order = node->entry->first.compare(key);
      if (order == 0 && is_inclusive) return node;
      if (order > 0) found = node;
      node = order > 0 ? node->less.get() : node->greater.get();
    }
    return found;
  }

  static Pieces split(const Tree& node, std::string_view key) {
    if (!node) return {};
    const int order = node->entry->first.compare(key);
    if (order == 0) return {node->less, node->entry, node->greater};
    Pieces pieces = split(order > 0 ? node->less : node->greater, key);
    if (order > 0)
      pieces.greater = with_children(node, std::move(pieces.greater), node->greater);
    else
      pieces.less = with_children(node, node->less, std::move(pieces.less));
    return pieces;
  }

  static Tree join(const Tree& less, const Tree& greater) {
    if (!less || !greater) return less ? less : greater;
    if (less->priority >= greater->priority)
      return with_children(less, less->less, join(less->greater, greater));
    return with_children(greater, join(less, greater->less), greater->greater);
  }

  template <class Visit>
  static void compare(const Tree& before, const Tree& after, const Visit& visit) {
    if (before == after) return;
    const Node& top = !after || (before && before->priority > after->priority) ? *before : *after;
    const std::string& key = top.entry->first;
    const Pieces former = split(before, key);
    const Pieces present = split(after, key);
    compare(former.less, present.less, visit);
    if (former.equal != present.equal)
      visit(key, former.equal ? &former.equal->second : nullptr,
            present.equal ? &present.equal->second : nullptr);
    compare(former.greater, present.greater, visit);
  }

  Tree root_;
};

}  // namespace goakt
