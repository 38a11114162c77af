#include "goakt/server/admin/resources/actor_filter.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/metric.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/admin/resources/selection.h"
#include "goakt/server/admin/rest.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <re2/re2.h>

namespace goakt::admin {

// A regular expression. RE2 compiles and matches in linear time, whereas regcomp() takes
// exponential time and memory for nested repetitions such as "((a+)+)+".
struct ActorFilter::Pattern {
  static constexpr std::size_t kMaxLength = 128;

  // Returns null if the text is invalid.
  static std::shared_ptr<Pattern> compile(const std::string& text) {
    if (text.size() > kMaxLength || text.find_first_of("\\{") != std::string::npos) return nullptr;
    re2::RE2::Options options(re2::RE2::POSIX);
    options.set_encoding(re2::RE2::Options::EncodingLatin1);
    options.set_log_errors(false);
    options.set_max_mem(256 << 10);
    auto pattern = std::make_shared<Pattern>(text, options);
    return pattern->compiled.ok() ? pattern : nullptr;
  }

  Pattern(const std::string& text, const re2::RE2::Options& options) : compiled(text, options) {}

  bool matches(std::string_view name) const {
    return re2::RE2::PartialMatch({name.data(), name.size()}, compiled);
  }

  const re2::RE2 compiled;
};

bool metric_of(const Pid& pid, std::string_view name, double& value) {
  if (name == "mailbox") {
    value = static_cast<double>(pid.mailbox_depth());
  } else if (name == "processed") {
    value = static_cast<double>(pid.processed_count());
  } else if (name == "failures") {
    value = static_cast<double>(pid.failure_count());
  } else if (name == "restarts") {
    value = static_cast<double>(pid.restart_count());
  } else if (name == "children") {
    value = static_cast<double>(pid.children_count());
  } else if (name == "uptimeSeconds") {
    value = std::chrono::duration<double>(pid.uptime()).count();
  } else if (name == "reinstated" || name == "deadLetters" || name == "stash") {
    const auto metric = pid.metric();
    if (!metric)
      value = 0;
    else if (name == "stash")
      value = static_cast<double>(metric->stash_size);
    else
      value = static_cast<double>(name == "reinstated" ? metric->reinstated : metric->dead_letters);
  } else {
    return false;
  }
  return true;
}

namespace {

struct Operator {
  std::string_view text;
  int test;
};

// Longer operators first, because the first match counts.
constexpr Operator kOperators[] = {{"!=", 1}, {"<=", 3}, {">=", 5}, {"=", 0},
                                   {"<", 2},  {">", 4},  {"~", 6}};

tl::unexpected<ProblemDetails> invalid_term(std::string_view term, const std::string& why) {
  return problem(
      ProblemDetails(Problem::invalid_argument, "filter: \"" + std::string(term) + "\" " + why)
          .with_hint("for example kind=order,name~^ord,metrics.mailbox>1000"));
}

bool compare(double a, int test, double b) {
  switch (test) {
    case 0:
      return a == b;
    case 1:
      return a != b;
    case 2:
      return a < b;
    case 3:
      return a <= b;
    case 4:
      return a > b;
    default:
      return a >= b;
  }
}

}  // namespace

std::string_view ActorFilter::values_of(Field field) {
  switch (field) {
    case Field::state:
      return "running,paused,suspended,stopping";
    case Field::relocatable:
    case Field::singleton:
    case Field::system:
      return "true,false";
    default:
      return {};
  }
}

tl::expected<ActorFilter::Term, ProblemDetails> ActorFilter::parse(
    std::string_view text, const operations::LocalNode& node) {
  const auto at = text.find_first_of("=!<>~");
  if (at == std::string_view::npos || at == 0) return invalid_term(text, "is not a term");
  const auto* found =
      std::find_if(std::begin(kOperators), std::end(kOperators),
                   [&](const Operator& o) { return text.substr(at).starts_with(o.text); });
  if (found == std::end(kOperators)) return invalid_term(text, "is not a term");
  const std::string_view field = text.substr(0, at);
  Term term;
  term.test = static_cast<Test>(found->test);
  term.text = text.substr(at + found->text.size());
  constexpr std::pair<std::string_view, Field> kFields[] = {
      {"name", Field::name},           {"kind", Field::kind},
      {"actorKind", Field::kind},      {"state", Field::state},
      {"parent", Field::parent},       {"role", Field::role},
      {"singleton", Field::singleton}, {"relocatable", Field::relocatable},
      {"system", Field::system}};
  const auto* known = std::find_if(std::begin(kFields), std::end(kFields),
                                   [&](const auto& pair) { return pair.first == field; });
  // Only a parent and a role can be absent.
  if (term.text.empty() && (term.test == Test::matches || (field != "parent" && field != "role")))
    return invalid_term(text, "needs a value");
  if (field == "impl" && term.text != "cpp" && term.text != "go")
    return invalid_term(text, "needs one of cpp,go");
  if (field == "node" || field == "impl") {
    const bool same =
        field == "impl" ? term.text == "cpp" : check_is_this_node(term.text, node).has_value();
    if (term.test != Test::equal && term.test != Test::unequal)
      return invalid_term(text, "supports only = and !=");
    if (field == "node" && !same && !find_member(node, term.text))
      return invalid_term(text, "names no member");
    term.field = Field::always;
    term.constant = same == (term.test == Test::equal);
    return term;
  }
  if (known != std::end(kFields)) {
    term.field = known->second;
    const std::string_view values = values_of(term.field);
    if (term.test != Test::matches && !values.empty() && !list_contains(term.text, values))
      return invalid_term(text, "needs one of " + std::string(values));
    if (term.test == Test::matches) {
      term.pattern = Pattern::compile(term.text);
      if (!term.pattern)
        return invalid_term(text,
                            "has an invalid pattern: use an extended regular expression of at most "
                            "128 characters, without braces and back references");
    } else if (term.test != Test::equal && term.test != Test::unequal) {
      return invalid_term(text, "compares text, which supports only =, != and ~");
    }
    return term;
  }
  term.metric = field.starts_with("metrics.") ? field.substr(8) : field;
  double ignored = 0;
  if (!metric_of(Pid(), term.metric, ignored)) return invalid_term(text, "has an unknown field");
  term.field = Field::metric;
  const char* const end = term.text.data() + term.text.size();
  const auto parsed = std::from_chars(term.text.data(), end, term.number);
  if (term.test == Test::matches || parsed.ec != std::errc() || parsed.ptr != end ||
      !std::isfinite(term.number))
    return invalid_term(text, "needs a number, and an operator other than ~");
  return term;
}

tl::expected<ActorFilter, ProblemDetails> ActorFilter::of(const Request& request,
                                                          const operations::LocalNode& node) {
  ActorFilter filter;
  filter.is_node_paused_ = node.is_paused();
  const std::string_view prefix = request.query_value("prefix");
  const auto slash = prefix.rfind('/');
  filter.prefix_ = prefix.substr(slash + 1);
  if (slash != std::string_view::npos) filter.prefix_parent_ = prefix.substr(0, slash);
  if (const std::string_view parent = request.query_value("parent"); !parent.empty()) {
    const auto pid = find_here(node, parent, NameMatch::unambiguous);
    if (!pid && !pid.error().is(ErrorCode::actor_not_found)) return problem(pid.error());
    Term term;
    term.field = Field::child_of;
    term.parent = pid.value_or(Pid());
    filter.terms_.push_back(std::move(term));
  }
  constexpr std::pair<std::string_view, Field> kShort[] = {
      {"kind", Field::kind}, {"role", Field::role}, {"state", Field::state}};
  for (const auto& [name, field] : kShort) {
    if (request.query_value(name).empty()) continue;
    Term term;
    term.field = field;
    term.text = request.query_value(name);
    filter.terms_.push_back(std::move(term));
  }
  std::string_view terms = request.query_value("filter");
  while (!terms.empty()) {
    auto term = parse(pop_item(terms), node);
    if (!term) return problem(std::move(term).error());
    filter.terms_.push_back(*std::move(term));
    if (filter.terms_.size() > 32)
      return problem(Problem::invalid_argument, "filter: too many terms");
  }
  return filter;
}

bool ActorFilter::holds(const Term& term, const Pid& pid) const {
  const auto text = [&](std::string_view value) {
    if (term.test == Test::matches) return term.pattern->matches(value);
    return (value == term.text) == (term.test == Test::equal);
  };
  switch (term.field) {
    case Field::always:
      return term.constant;
    case Field::name:
      return text(pid.name());
    case Field::kind:
      if (term.test == Test::matches) return text(pid.kind());
      return names::is_same_type(pid.kind(), term.text) == (term.test == Test::equal);
    case Field::state:
      return text(state_of(pid, is_node_paused_));
    case Field::parent:
      return text(parent_name(pid));
    case Field::child_of:
      return term.parent && pid.parent() == term.parent;
    case Field::relocatable:
      return text(pid.is_relocatable() ? "true" : "false");
    case Field::system:
      return text(pid.is_system() ? "true" : "false");
    case Field::role:
    case Field::singleton: {
      const auto facts = inspect(pid);
      if (!facts) return false;
      return term.field == Field::role ? text(facts->role)
                                       : text(facts->singleton ? "true" : "false");
    }
    case Field::metric: {
      double value = 0;
      metric_of(pid, term.metric, value);
      return compare(value, static_cast<int>(term.test), term.number);
    }
  }
  return false;
}

bool ActorFilter::requires_singleton() const {
  return std::ranges::any_of(terms_, [](const Term& term) {
    return term.field == Field::singleton && term.test == Test::equal && term.text == "true";
  });
}

bool ActorFilter::matches(const Pid& pid) const {
  if (!prefix_.empty() && !pid.name().starts_with(prefix_)) return false;
  if (!prefix_parent_.empty() && parent_name(pid) != prefix_parent_ &&
      full_path(pid) != prefix_parent_ + "/" + pid.name())
    return false;
  return std::all_of(terms_.begin(), terms_.end(),
                     [&](const Term& term) { return holds(term, pid); });
}

}  // namespace goakt::admin
