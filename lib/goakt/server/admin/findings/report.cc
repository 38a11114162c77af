#include "goakt/server/admin/findings/report.h"

#include "goakt/server/admin/findings/finding.h"

#include <algorithm>
#include <compare>
#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <utility>

namespace goakt::admin {

namespace {

// The finding `port` of an isolated node has that member as its subject, and not one of its ports.
bool is_isolation(const Json& finding) {
  const Json* const resource = finding.find("resource");
  return finding.text("check") == info_of(FindingKind::port).name && resource != nullptr &&
         resource->text("name") == finding.text("subject");
}

// Orders findings as the table of kinds does, and unknown kinds last. An isolation comes first: it
// explains why members at the other end of the broken links report that the node has failed.
std::ptrdiff_t rank_of_finding(const Json& finding) {
  if (is_isolation(finding)) return -1;
  return std::ranges::find(kFindingInfos, finding.text("check"), &FindingInfo::name) -
         kFindingInfos;
}

struct FindingKey {
  explicit FindingKey(const Json& finding)
      : rank(rank_of_finding(finding)),
        check(finding.text("check")),
        subject(finding.text("subject")) {}

  // See Finding::Cause.
  bool matches(const FindingKey& finding) const {
    return check == finding.check && (subject.empty() || subject == finding.subject);
  }

  std::strong_ordering operator<=>(const FindingKey&) const = default;

  std::ptrdiff_t rank;
  std::string check;
  std::string subject;
};

// Merges the reports of one finding from different members. Reports belong to the same finding if
// they have the same FindingKey, that is, the same check and subject.
class MergedFinding {
 public:
  void add(const Observation& one) {
    Wording& wording = wordings_[one.finding.text("detail")];
    wording.finding = one.finding;
    wording.observers.insert(one.observer);
    observers_.insert(one.observer);
    for (const Json& cause : one.finding.items("possibleCauses")) causes_.emplace(cause);
  }

  bool may_follow_from(const FindingKey& other) const {
    return std::ranges::any_of(causes_, [&](const FindingKey& one) { return one.matches(other); });
  }

  // Returns a document for each fact. The first has all observers, and the detail that its subject
  // reports, which knows best, or else the most common one.
  std::vector<Json> documents() const {
    std::vector<Wording> wordings;
    for (const auto& [detail, wording] : wordings_) wordings.push_back(wording);
    std::ranges::stable_sort(wordings, std::greater(), [](const Wording& one) {
      return std::pair(one.observers.contains(one.finding.text("subject")), one.observers.size());
    });
    // What only other members say about the same subject is another view of the same fact.
    const Wording common = wordings.front();
    if (!common.finding.text("subject").empty())
      std::erase_if(wordings, [&](const Wording& one) { return !one.shares_observer(common); });
    wordings.front().observers = observers_;
    std::vector<Json> documents;
    for (auto& [finding, observers] : wordings) {
      finding.erase("possibleCauses");
      finding.set("nodes", std::vector<std::string>(observers.begin(), observers.end()));
      finding.set("consequences", Json::array());
      documents.push_back(std::move(finding));
    }
    return documents;
  }

 private:
  struct Wording {
    Json finding;
    std::set<std::string> observers;

    bool shares_observer(const Wording& other) const {
      return std::ranges::find_first_of(observers, other.observers) != observers.end();
    }
  };

  std::map<std::string, Wording> wordings_;
  std::set<std::string> observers_;
  std::set<FindingKey> causes_;
};

bool is_critical(const Json& finding) {
  return finding.text("severity") != severity_word(Severity::warning);
}

// A cause, followed by its consequences.
struct Fault {
  std::vector<FindingKey> keys;
  std::vector<Json> documents;

  bool explains(const MergedFinding& finding) const {
    return std::ranges::any_of(keys,
                               [&](const FindingKey& key) { return finding.may_follow_from(key); });
  }

  Json to_json() const {
    Json cause = documents.front();
    cause.set("consequences", std::vector<Json>(documents.begin() + 1, documents.end()));
    if (std::ranges::any_of(documents, is_critical))
      cause.set("severity", severity_word(Severity::critical));
    return cause;
  }
};

}  // namespace

Json make_report(const std::vector<Observation>& observations) {
  std::map<FindingKey, MergedFinding> merged;
  for (const Observation& one : observations)
    if (one.finding.is_object()) merged[FindingKey(one.finding)].add(one);

  std::vector<Fault> faults;
  for (const auto& item : merged) {
    const auto explains = [&](const Fault& fault) { return fault.explains(item.second); };
    Fault& fault = std::ranges::count_if(faults, explains) == 1
                       ? *std::ranges::find_if(faults, explains)
                       : faults.emplace_back();
    fault.keys.push_back(item.first);
    for (Json& document : item.second.documents()) fault.documents.push_back(std::move(document));
  }

  std::vector<Json> findings;
  for (const Fault& fault : faults) findings.push_back(fault.to_json());
  std::ranges::stable_partition(findings, is_critical);
  const bool is_healthy = std::ranges::none_of(findings, is_critical);
  return {{"healthy", is_healthy}, {"findings", std::move(findings)}};
}

}  // namespace goakt::admin
