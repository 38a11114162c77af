#include "goakt/base/grain_id.h"

#include "goakt/base/formats/utf8.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <functional>

namespace goakt {

namespace {

constexpr std::string_view kEscapeMark = "x--";
// The parent of a kind's grains is an actor, too.
constexpr std::size_t kMaxGrainKind = names::kMaxLength - GrainId::kPathPrefix.size();

bool is_unescaped(char c) {
  return is_letter_or_digit(c) || c == '.' || c == '-';
}

// Returns false if the text is not UTF-8, or has a control character.
bool is_printable_text(std::string_view text) {
  while (!text.empty()) {
    const auto [code, size] = first_character(text);
    if (size == 0 || code < 0x20 || (code >= 0x7f && code < 0xa0)) return false;
    text.remove_prefix(size);
  }
  return true;
}

std::string unescape_grain_name(std::string_view text) {
  if (!text.starts_with(kEscapeMark)) return std::string(text);
  std::string name;
  for (text.remove_prefix(kEscapeMark.size()); !text.empty();) {
    const auto byte = text.front() == '_' ? hex_decode(text.substr(1, 2)) : std::nullopt;
    name += byte ? *byte : text.substr(0, 1);
    text.remove_prefix(byte ? 1 + 2 * byte->size() : 1);
  }
  return name;
}

}  // namespace

GrainId::GrainId(std::string_view kind, std::string_view name) {
  const auto is_of_kind = [](char c) { return is_unescaped(c) || c == '_'; };
  if (kind.empty() || kind.size() > kMaxGrainKind || !std::ranges::all_of(kind, is_of_kind)) return;
  escaped_.assign(kind);
  for (char& c : escaped_)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  escaped_ += '/';
  kind_size_ = static_cast<std::uint32_t>(kind.size());
  fault_ = name.empty() ? Fault::empty : name.size() > kMaxSize ? Fault::length : Fault::none;
  if (fault_ != Fault::none) return;

  if (names::is_word(name, true) && !names::is_reserved(name) && !name.starts_with(kEscapeMark)) {
    escaped_ += name;
  } else if (is_printable_text(name)) {
    escaped_ += kEscapeMark;
    for (const char& c : name)
      escaped_ += is_unescaped(c) ? std::string(1, c) : "_" + hex_encode({&c, 1});
  } else {
    fault_ = Fault::characters;
  }
  if (escaped_.size() > kMaxSize) fault_ = Fault::length;
  hash_ = std::hash<std::string>()(escaped_);
}

GrainId::GrainId(std::string_view id) {
  const auto slash = id.find('/');
  if (slash == std::string_view::npos) return;
  const std::string_view kind = id.substr(0, slash);
  const auto at = kind.find('@');
  *this = GrainId(kind.substr(0, at), id.substr(slash + 1));
  if (at != std::string_view::npos) *this = in_datacenter(kind.substr(at + 1));
}

std::string GrainId::datacenter() const {
  if (!has_datacenter()) return {};
  return escaped_.substr(kind_size_ - datacenter_size_ + 1, datacenter_size_ - 1u);
}

GrainId GrainId::in_datacenter(std::string_view datacenter) const {
  GrainId id = without_datacenter();
  if (id.fault_ != Fault::none) return id;
  const auto is_allowed = [](char c) { return is_letter_or_digit(c) || c == '-' || c == '_'; };
  if (datacenter.empty() || datacenter.size() > names::kMaxLength ||
      !std::ranges::all_of(datacenter, is_allowed)) {
    id.fault_ = Fault::datacenter;
    datacenter = {};  // The '@' remains, so that no text of this id is that of a local grain.
  }
  id.escaped_.insert(id.kind_size_, std::string("@").append(datacenter));
  id.datacenter_size_ = static_cast<std::uint16_t>(1 + datacenter.size());
  id.kind_size_ += id.datacenter_size_;
  id.hash_ = std::hash<std::string>()(id.escaped_);
  return id;
}

GrainId GrainId::without_datacenter() const {
  GrainId id = *this;
  if (!has_datacenter()) return id;
  if (fault_ == Fault::datacenter) id.fault_ = Fault::none;
  id.kind_size_ -= datacenter_size_;
  id.datacenter_size_ = 0;
  id.escaped_.erase(id.kind_size_, datacenter_size_);
  id.hash_ = std::hash<std::string>()(id.escaped_);
  return id;
}

GrainId GrainId::from_escaped(std::string_view text) {
  const auto slash = text.find('/');
  if (slash == std::string_view::npos) return {};
  const std::string_view name = text.substr(slash + 1);
  GrainId id(text.substr(0, slash), unescape_grain_name(name));
  // Otherwise two records could belong to one grain.
  if (id.fault_ == Fault::none && internal::GrainIdParts(id).escaped_name != name)
    id.fault_ = Fault::escaping;
  return id;
}

std::optional<GrainId> GrainId::from_path(std::string_view path) {
  if (!path.starts_with(kPathPrefix)) return std::nullopt;
  GrainId id = from_escaped(path.substr(kPathPrefix.size()));
  if (id.fault_ != Fault::none) return std::nullopt;
  return id;
}

std::optional<GrainId> GrainId::from_text(std::string_view text) {
  constexpr std::string_view kScheme = "goakt://";
  if (text.starts_with(kScheme)) return from_path(text.substr(text.find('/', kScheme.size()) + 1));
  if (!text.starts_with(kTextPrefix)) return from_path(text);
  text.remove_prefix(kTextPrefix.size());
  if (text.find('/') == std::string_view::npos) return std::nullopt;
  return GrainId(text);
}

Status GrainId::validate() const {
  const auto invalid = [](const char* why) {
    return fail(ErrorCode::invalid_grain_identity, std::string("invalid id of a grain: ") + why);
  };
  switch (fault_) {
    case Fault::none:
      break;
    case Fault::kind:
      return invalid("it must be KIND/NAME, with letters, digits, '.', '-' and '_' in the kind");
    case Fault::empty:
      return invalid("the name is empty");
    case Fault::length:
      return invalid("KIND/NAME has more than 247 bytes in its escaped form");
    case Fault::characters:
      return invalid("the name must be UTF-8 text without control characters");
    case Fault::escaping:
      return invalid("the name is not escaped correctly");
    case Fault::datacenter:
      return invalid("the datacenter after the kind must have letters, digits, '-' and '_' only");
  }
  return {};
}

Status GrainId::validate_local() const {
  GOAKT_CHECK(validate());
  if (!has_datacenter()) return {};
  const std::string place = datacenter();
  return unexpected(Error(ErrorCode::invalid_grain_identity,
                          "only asks and tells accept a datacenter after the kind of a grain")
                        .with_hint("leave out @" + place + ", and use goaktctl --dc " + place +
                                   " or the API of a node in " + place));
}

std::string GrainId::name() const {
  return unescape_grain_name(internal::GrainIdParts(*this).escaped_name);
}

std::string GrainId::to_string() const {
  return escaped_.substr(0, kind_size_ + 1).append(name());
}

}  // namespace goakt
