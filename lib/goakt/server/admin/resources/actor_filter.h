#pragma once

#include "goakt/actor/pid.h"
#include "goakt/server/admin/rest.h"

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

// A filter for the admin API's list of actors. It is built from the query parameters prefix, kind,
// role, state, parent and filter. The last of these is a comma-separated list of conditions, such
// as "kind=order,name~^ord,metrics.mailbox>1000". Immutable and thread-safe.
//
// The prefix is checked first, because that check needs no allocation and can rule out most actors.
class ActorFilter {
 public:
  // Errors: invalid_argument; ambiguous_name for the parent.
  [[nodiscard]] static tl::expected<ActorFilter, ProblemDetails> of(
      const Request& request, const operations::LocalNode& node);

  // Returns true if the actor fulfils all terms.
  bool matches(const Pid& pid) const;
  // Returns true if the filter has the term singleton=true.
  bool requires_singleton() const;

 private:
  enum class Field {
    name,
    kind,
    state,
    parent,
    role,
    relocatable,
    singleton,
    system,
    child_of,
    metric,
    always
  };
  enum class Test { equal, unequal, less, less_equal, greater, greater_equal, matches };

  struct Pattern;

  struct Term {
    Field field = Field::name;
    Test test = Test::equal;
    std::string text;
    std::string metric;
    double number = 0;
    std::shared_ptr<const Pattern> pattern;
    bool constant = false;  // the result of a term with Field::always
    Pid parent = {};        // of a term with Field::child_of
  };

  // The values of a field that has a fixed set of them, joined by commas.
  static std::string_view values_of(Field field);
  [[nodiscard]] static tl::expected<Term, ProblemDetails> parse(std::string_view text,
                                                                const operations::LocalNode& node);
  bool holds(const Term& term, const Pid& pid) const;

  bool is_node_paused_ = false;
  std::string prefix_;
  std::string prefix_parent_;  // of the prefix "PARENT/PREFIX"
  std::vector<Term> terms_;
};

// Reads a metric of an actor by its name in JSON, for example "mailbox". Returns false if there is
// no metric of that name.
bool metric_of(const Pid& pid, std::string_view name, double& value);

}  // namespace goakt::admin
