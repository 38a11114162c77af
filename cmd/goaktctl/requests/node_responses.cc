#include "requests/node_responses.h"

#include "exit_codes.h"
#include "output/text.h"

#include <algorithm>
#include <utility>

namespace goaktctl {

namespace {

constexpr std::uint64_t kHttpNotFound = 404;

// Returns true if a result is complete without a member that has this problem.
bool is_excused(const std::string& code, About about) {
  return code == "peer-unsupported" || (code == "node-failed" && about == About::actors);
}

// That a node does not respond is reported rather than that another one does not have the object,
// and that rather than that a member cannot have a document.
int importance(const Json& problem, About about) {
  if (is_excused(problem.text("code"), about)) return 0;
  return problem.count("status") == kHttpNotFound ? 1 : 2;
}

void set_node(Json& document, const std::string& node) {
  if (document.is_object() && !document.find("node")) document["node"] = node;
}

// "n2: no response in time (node-timeout)"
std::string line_about(const std::string& node, const std::string& code,
                       const std::string& detail) {
  const bool is_named = detail.find(node) != std::string::npos;
  return printable((is_named ? std::string() : node + ": ") + detail + " (" + code + ")");
}

}  // namespace

NodeResponses NodeResponses::of(Json response, About about) {
  NodeResponses all;
  if (response.find("items") == nullptr) return all;
  for (Json& item : response["items"].items()) {
    const std::string node = item.text("node");
    if (item.find("document") != nullptr) {
      Json& document = all.documents.emplace_back(std::move(item["document"]));
      set_node(document, node);
      if (document.find("items"))
        for (Json& each : document["items"].items()) set_node(each, node);
      continue;
    }
    const Json* problem = item.find("problem");
    const bool is_absent = item.count("problem.status") == kHttpNotFound;
    if (problem && (!all.problem || importance(*problem, about) > importance(*all.problem, about)))
      all.problem = *problem;
    if (is_absent) continue;
    const std::string code = item.text("problem.code", "unexpected-answer");
    all.missing.push_back({node, code, line_about(node, code, item.text("problem.detail"))});
    if (!is_excused(code, about)) all.exit = Exit::partial;
  }
  if (!all.documents.empty()) all.problem.reset();
  return all;
}

std::vector<Json> NodeResponses::items() const {
  std::vector<Json> items;
  for (const Json& document : documents) {
    const auto own = document.items("items");
    items.insert(items.end(), own.begin(), own.end());
  }
  return items;
}

Schema with_node_column(Schema schema, const std::string& member) {
  constexpr int kWeight = 95;
  const auto column = std::find_if(schema.fields.begin(), schema.fields.end(),
                                   [&](const Field& field) { return field.path == member; });
  if (column != schema.fields.end()) schema.fields.erase(column);
  schema.fields.insert(schema.fields.begin() + 1, {"NODE", member, FieldType::text, kWeight});
  return schema;
}

}  // namespace goaktctl
