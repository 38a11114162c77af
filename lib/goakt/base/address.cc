#include "goakt/base/address.h"

#include "goakt/base/grain_id.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <utility>

namespace goakt {

namespace {

constexpr std::string_view kScheme = "goakt";
constexpr std::string_view kSchemeSeparator = "://";
constexpr std::size_t kSystemStart = kScheme.size() + kSchemeSeparator.size();

using Halves = std::optional<std::pair<std::string_view, std::string_view>>;

// Splits the text at the first occurrence of a separator.
Halves cut(std::string_view text, std::string_view separator) {
  const auto at = text.find(separator);
  if (at == std::string_view::npos) return std::nullopt;
  return std::pair(text.substr(0, at), text.substr(at + separator.size()));
}

// Splits the text at a separator that occurs exactly once.
Halves cut_once(std::string_view text, std::string_view separator) {
  auto halves = cut(text, separator);
  if (halves && halves->second.find(separator) != std::string_view::npos) return std::nullopt;
  return halves;
}

tl::unexpected<Error> invalid_address(std::string text) {
  return fail(ErrorCode::invalid_argument, std::move(text));
}

tl::unexpected<Error> bad_format() {
  return invalid_address("address format is invalid");
}

// The error messages are those of Go's strconv, which GoAkt nodes send and expect.
Result<std::int32_t> parse_port(std::string_view text) {
  auto digits = text;
  // from_chars() does not accept a plus sign. Remove it, but not that of "+-1", which is invalid.
  if (!digits.empty() && digits.front() == '+' && digits.substr(1).find('-') == digits.npos)
    digits.remove_prefix(1);
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (error == std::errc::invalid_argument || end != digits.data() + digits.size())
    return invalid_address(
        std::string("strconv.ParseInt: parsing \"").append(text).append("\": invalid syntax"));
  if (error == std::errc::result_out_of_range)
    return invalid_address(
        std::string("strconv.ParseInt: parsing \"").append(text).append("\": value out of range"));
  using Limits = std::numeric_limits<std::int32_t>;
  if (value < Limits::min() || value > Limits::max())
    return invalid_address("value " + std::to_string(value) + " out of range for int32");
  return static_cast<std::int32_t>(value);
}

std::uint32_t length(std::string_view text) {
  return static_cast<std::uint32_t>(text.size());
}

// Returns the ancestors above the direct parent, with the slash behind them. The name of a grain
// means nothing without its kind, so the child of a grain has none.
std::string_view upper_ancestors(std::string_view address) {
  const std::size_t begin = address.find('/', kSystemStart);
  if (begin == std::string_view::npos) return {};
  const std::string_view path = address.substr(begin + 1);
  const std::size_t parents = path.rfind('/');
  if (parents == std::string_view::npos || parents <= top_level_path(path).size()) return {};
  return path.substr(0, path.rfind('/', parents - 1) + 1);
}

}  // namespace

std::string_view top_level_path(std::string_view path) {
  const std::size_t slash = path.find('/');
  if (slash == std::string_view::npos) return path;
  return path.substr(0, path.starts_with(GrainId::kPathPrefix) ? path.find('/', slash + 1) : slash);
}

bool is_long_address(std::string_view address) {
  return !upper_ancestors(address).empty();
}

std::string short_address(std::string_view address) {
  const std::string_view upper = upper_ancestors(address);
  std::string text(address);
  if (!upper.empty())
    text.erase(static_cast<std::size_t>(upper.data() - address.data()), upper.size());
  return text;
}

Address::Address(const Parts& parts, Uuid incarnation)
    : system_length_(length(parts.system)),
      host_length_(length(parts.host)),
      parent_length_(length(parts.parent)),
      port_(parts.port),
      incarnation_(incarnation) {
  // The text is built in place, because join_host_port() would allocate once more per message.
  char digits[12];
  const auto end = std::to_chars(std::begin(digits), std::end(digits), parts.port).ptr;
  const std::string_view port(digits, static_cast<std::size_t>(end - digits));
  const bool has_brackets = parts.host.find(':') != std::string_view::npos;
  host_port_length_ = length(parts.host) + (has_brackets ? 3 : 1) + length(port);
  text_.reserve(kSystemStart + parts.system.size() + host_port_length_ + parts.parent.size() +
                parts.name.size() + 3);
  text_.append(kScheme).append(kSchemeSeparator).append(parts.system).append("@");
  if (has_brackets) text_ += '[';
  text_.append(parts.host).append(has_brackets ? "]:" : ":").append(port).append("/");
  if (!parts.parent.empty()) text_.append(parts.parent).append("/");
  text_.append(parts.name);
}

Result<Address> Address::parse(std::string_view text, Uuid incarnation) {
  if (text.empty()) return invalid_address("address is required");
  const auto scheme = cut_once(text, kSchemeSeparator);
  if (!scheme) return bad_format();
  if (scheme->first != kScheme) return invalid_address("address protocol is not supported");
  const auto system = cut_once(scheme->second, "@");
  if (!system) return bad_format();
  const auto endpoint = cut(system->second, "/");
  if (!endpoint || endpoint->second.substr(0, 1) == "/") return bad_format();

  const std::string_view path = endpoint->second;
  Parts parts{.system = system->first, .host = {}, .name = path};
  std::optional<HostPort> bracketed;
  if (const auto host = cut_once(endpoint->first, ":")) {
    parts.host = host->first;
    GOAKT_TRY(parts.port, parse_port(host->second));
  } else {
    bracketed = parse_host_port(endpoint->first);
    if (!bracketed || !is_ipv6(bracketed->host)) return bad_format();
    parts.host = bracketed->host;
    parts.port = bracketed->port;
  }
  if (const auto slash = path.rfind('/'); slash != std::string_view::npos) {
    parts.parent = path.substr(0, slash);
    parts.name = path.substr(slash + 1);
    // Like GoAkt, this leaves an empty name to validate(), unless the path is deeper.
    if (cut(path, "//") || (parts.name.empty() && cut(parts.parent, "/"))) return bad_format();
  }
  return Address(parts, incarnation);
}

std::string_view Address::system() const noexcept {
  return std::string_view(text_).substr(std::min(kSystemStart, text_.size()), system_length_);
}

std::string_view Address::host_port() const noexcept {
  if (text_.empty()) return {};
  return std::string_view(text_).substr(kSystemStart + system_length_ + 1, host_port_length_);
}

std::string_view Address::host() const noexcept {
  const std::string_view both = host_port();
  const bool has_brackets = both.starts_with('[') && both[host_length_ + 1] == ']';
  return both.substr(has_brackets ? 1 : 0, host_length_);
}

std::string_view Address::parent_name() const noexcept {
  const std::string_view ancestors = qualified_name().substr(0, parent_length_);
  return ancestors.substr(ancestors.rfind('/') + 1);  // Without a slash, npos + 1 is 0.
}

std::string_view Address::name() const noexcept {
  return qualified_name().substr(has_parent() ? parent_length_ + 1 : 0);
}

std::string_view Address::qualified_name() const noexcept {
  if (text_.empty()) return {};
  return std::string_view(text_).substr(kSystemStart + system_length_ + 1 + host_port_length_ + 1);
}

bool Address::is_no_sender() const noexcept {
  return *this == Address();
}

Address Address::child(std::string_view name, Uuid incarnation) const {
  return Address(Parts{.system = system(),
                       .host = host(),
                       .port = port_,
                       .parent = qualified_name(),
                       .name = name},
                 incarnation);
}

Result<Address> Address::on_node(std::string_view node) const {
  if (is_no_sender() || node.find('/') != std::string_view::npos) return bad_format();
  return parse(
      std::string(text_).replace(kSystemStart + system_length_ + 1, host_port_length_, node));
}

Address Address::with_path(std::string_view path) const {
  const std::size_t slash = path.rfind('/');
  return Address(Parts{.system = system(),
                       .host = host(),
                       .port = port_,
                       .parent = path.substr(0, slash == std::string_view::npos ? 0 : slash),
                       .name = path.substr(slash + 1)});
}

Address Address::with_incarnation(Uuid incarnation) const {
  Address copy = *this;
  copy.incarnation_ = incarnation;
  return copy;
}

bool Address::same_text(const Address& other) const noexcept {
  return equal_ignoring_case(text_, other.text_);
}

Status Address::validate() const {
  if (is_no_sender()) return {};
  auto own_rules = [this]() -> Status {
    GOAKT_CHECK(names::check_host_port(host(), port_));
    if (system().empty()) return invalid_address("the [system] is required");
    if (name().empty() || name().size() > names::kMaxLength) return names::check_actor(name());
    if (!names::is_word(system(), true)) return invalid_address(std::string(names::kWordRule));
    GOAKT_CHECK(names::check_actor(name()));
    if (incarnation_.is_none()) return invalid_address("actor incarnation ID is invalid");
    return {};
  }();
  if (!has_parent()) return own_rules;

  std::string parent_error;
  if (const auto parent = names::check_actor(parent_name()); !parent)
    parent_error = "parent address is invalid\n" + parent.error().message();
  else if (parent_name() == name())
    parent_error = "child name and parent name must be different";
  if (parent_error.empty()) return own_rules;
  if (own_rules) return invalid_address(std::move(parent_error));
  return fail(own_rules.error().code(), own_rules.error().message() + "\n" + parent_error);
}

}  // namespace goakt
