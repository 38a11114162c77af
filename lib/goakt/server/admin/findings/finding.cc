#include "goakt/server/admin/findings/finding.h"

#include "goakt/base/errors.h"
#include "goakt/server/admin/resources/visibility.h"

#include <utility>

namespace goakt::admin {

Finding& Finding::with_error(std::string_view text) {
  error = errors::in_one_line(text);
  return *this;
}

Finding& Finding::caused_by(FindingKind cause, std::string its_subject) {
  causes.push_back({cause, std::move(its_subject)});
  return *this;
}

Finding& Finding::caused_by_member(const std::string& name) {
  for (const FindingKind cause :
       {FindingKind::failed, FindingKind::responds, FindingKind::port, FindingKind::split_brain})
    caused_by(cause, name);
  return *this;
}

Finding& Finding::links_to(std::string_view type, std::string name) {
  resource_type = type;
  resource_name = std::move(name);
  return *this;
}

Json Finding::to_json(server::Role role) const {
  constexpr std::string_view kPlaceholder = "{subject}";
  std::string remedy(info().remedy);
  if (const std::size_t at = remedy.find(kPlaceholder); at != std::string::npos)
    remedy.replace(at, kPlaceholder.size(), subject);
  Json json = {{"check", info().name},
               {"severity", severity_word(info().severity)},
               {"subject", subject},
               {"detail", with_visible_error(detail, error, role)},
               {"remedy", remedy}};
  if (!resource_type.empty())
    json["resource"].set("type", resource_type).set("name", resource_name);
  for (const Cause& cause : causes)
    json["possibleCauses"].push_back(
        Json().set("check", info_of(cause.kind).name).set("subject", cause.subject));
  return json;
}

Finding member_finding(FindingKind kind, const std::string& name, const std::string& predicate) {
  Finding finding{kind, name, name + " " + predicate};
  finding.caused_by_member(name).links_to("member", name);
  return finding;
}

}  // namespace goakt::admin
