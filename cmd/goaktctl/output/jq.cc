#include "output/jq.h"

#include "goakt/base/formats/utf8.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>

extern "C" {
#include <jq.h>
#include <jv.h>
}

namespace goaktctl {

namespace {

constexpr std::size_t kMaxErrorLength = 200;

std::string text_of(jv value) {
  if (jv_get_kind(value) != JV_KIND_STRING) value = jv_dump_string(value, 0);
  std::string text(jv_string_value(value),
                   static_cast<std::size_t>(jv_string_length_bytes(jv_copy(value))));
  jv_free(value);
  return text;
}

// The result is never empty, because that would mean success.
std::string short_text(jv value) {
  std::string text = text_of(value);
  if (text.empty()) return "the jq expression has failed without a message";
  if (text.size() <= kMaxErrorLength) return text;
  return goakt::repaired_utf8(text, kMaxErrorLength) + "...";
}

// Calls `visit` with each number of a JSON text that jq might round, without its sign, and says
// whether it is in a string. There, a dot separates numbers unless an exponent follows.
void for_each_large_number(std::string_view json,
                           const std::function<void(std::string_view, bool)>& visit) {
  constexpr std::size_t kSafeDigits = 15;
  bool is_quoted = false;
  for (std::size_t at = 0, size = 0; at < json.size(); at += size) {
    const std::string_view rest = json.substr(at);
    is_quoted = is_quoted != rest.starts_with('"');
    size = 1;
    if (rest.front() == '\\') size = rest[1] == 'u' ? 6 : 2;
    if (!goakt::is_digit(rest.front())) continue;
    double ignored = 0;
    std::string_view number(rest.data(),
                            std::from_chars(rest.data(), rest.data() + rest.size(), ignored).ptr);
    if (is_quoted && number.find("e+") == std::string_view::npos)
      number = number.substr(0, number.find_first_of(".eE"));
    size = number.size();
    if (size > kSafeDigits || number.find("e+") != std::string_view::npos) visit(number, is_quoted);
  }
}

// jq 1.6 rounds integers beyond 2^53, such as many ids. This restores those that a program passes
// from its input to its results, also into strings. Later versions keep them by themselves.
class LargeIntegers {
 public:
  explicit LargeIntegers(std::string_view input) {
    for_each_large_number(input, [this](std::string_view number, bool is_quoted) {
      if (is_quoted) quoted_.insert(number);
      if (is_quoted || !std::ranges::all_of(number, goakt::is_digit)) return;
      const std::string rounded = text_of(jv_parse(std::string(number).c_str()));
      if (std::string_view& exact = exact_.emplace(rounded, number).first->second; exact != number)
        exact = {};
    });
  }

  // Returns nothing if the JSON text has a number to which several of the input were rounded.
  std::optional<std::string> restore(std::string_view json) const {
    std::optional<std::string> restored = "";
    std::size_t copied = 0;
    for_each_large_number(json, [&](std::string_view number, bool is_quoted) {
      const auto found = exact_.find(number);
      if (found == exact_.end() || (is_quoted && quoted_.contains(number))) return;
      if (found->second.empty()) restored.reset();
      const auto at = static_cast<std::size_t>(number.data() - json.data());
      if (restored) restored->append(json.substr(copied, at - copied)).append(found->second);
      copied = at + number.size();
    });
    if (restored) restored->append(json.substr(copied));
    return restored;
  }

 private:
  std::map<std::string, std::string_view, std::less<>> exact_;  // by rounded text; empty: several
  std::set<std::string_view> quoted_;  // Those in the strings of the input were never rounded.
};

void collect(void* target, jv message) {
  auto& text = *static_cast<std::string*>(target);
  text += (text.empty() ? "" : "\n") + text_of(jq_format_error(message));
}

void ignore(void*, jv message) {
  jv_free(message);
}

// Without a message, this is the end of the inputs instead of an error.
jv no_input(jq_state*, void*) {
  return jv_invalid();
}

}  // namespace

struct Jq::State {
  State() : jq(jq_init()) {
    jq_set_error_cb(jq, collect, &errors);
    // Without these, `debug`, `input` and `import` dereference null pointers in the library.
    jq_set_debug_cb(jq, ignore, nullptr);
    jq_set_input_cb(jq, no_input, nullptr);
    jq_set_attr(jq, jv_string("JQ_LIBRARY_PATH"), jv_array());
    jq_set_attr(jq, jv_string("JQ_ORIGIN"), jv_string("."));
  }

  State(const State&) = delete;
  State& operator=(const State&) = delete;

  ~State() { jq_teardown(&jq); }

  jq_state* jq;
  std::string errors;
};

Jq::Jq(std::unique_ptr<State> state) : state_(std::move(state)) {}

Jq::~Jq() = default;

std::unique_ptr<Jq> Jq::compile(const std::string& program, std::string& error) {
  auto state = std::make_unique<State>();
  if (jq_compile(state->jq, program.c_str()) != 0)
    return std::unique_ptr<Jq>(new Jq(std::move(state)));
  error = state->errors.empty() ? "invalid jq expression" : state->errors;
  return nullptr;
}

bool Jq::run(std::string_view json, const Sink& sink, std::string& error) {
  jv input = jv_parse_sized(json.data(), static_cast<int>(json.size()));
  if (!jv_is_valid(input)) {
    error = short_text(jv_invalid_get_msg(input));
    return false;
  }
  const LargeIntegers integers(json);
  jq_start(state_->jq, input, 0);
  for (;;) {
    jv result = jq_next(state_->jq);
    if (jv_is_valid(result)) {
      const bool is_string = jv_get_kind(result) == JV_KIND_STRING;
      const auto restored = integers.restore(text_of(jv_dump_string(result, 0)));
      if (!restored) {
        error = "the installed jq library cannot tell some large integers apart; use -o json";
        return false;
      }
      sink(is_string ? text_of(jv_parse(restored->c_str())) : *restored);
      continue;
    }
    const bool failed = jv_invalid_has_msg(jv_copy(result)) != 0;
    if (failed)
      error = short_text(jv_invalid_get_msg(result));
    else
      jv_free(result);
    if (jq_halted(state_->jq) != 0) {
      jv code = jq_get_exit_code(state_->jq);
      const bool bad =
          jv_is_valid(code) && jv_get_kind(code) == JV_KIND_NUMBER && jv_number_value(code) != 0;
      jv_free(code);
      if (bad) error = short_text(jq_get_error_message(state_->jq));
      return !bad;
    }
    return !failed;
  }
}

}  // namespace goaktctl
