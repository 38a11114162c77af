#include "command.h"
#include "exit_codes.h"
#include "output/text.h"
#include "requests/query.h"
#include "requests/read_argument.h"
#include "requests/yaml_document.h"
#include "session.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

// The commands that show and replace all placement rules.

namespace goaktctl {

namespace {

int show_placement_rules(Session& session, const std::string& kind) {
  int exit = Exit::ok;
  if (session.out().format() == Format::yaml && kind.empty()) {
    if (const auto document = session.get("/v1/placement-rules", exit))
      session.out().document(*document);
    return exit;
  }
  Query query("/v1/placement");
  query.add("kind", std::string(plain_id("kind", kind)));
  if (const auto list = session.get(query.target(), exit))
    session.out().list(schema_of("placement"), list->items("items"));
  return exit;
}

// Returns what a JSON pointer refers to, with the keys as the user has written them.
std::string subject_of_pointer(const std::string& pointer) {
  if (pointer.empty()) return "the document";
  std::string path = pointer.substr(1);
  for (auto at = path.find('~'); at != std::string::npos; at = path.find('~', at + 1))
    path.replace(at, 2, 1, path[at + 1] == '1' ? '/' : '~');
  return path;
}

// Reports the errors in the document as FILE:LINE, as compilers do.
int report_by_line(Session& session, goakt::admin::CallFailure failure, const std::string& file,
                   const YamlDocument& document) {
  Json problem = Json::parse(failure.document).value_or(Json());
  if (problem.items("errors").empty()) return session.report(failure);
  failure.detail = "no rule was changed";
  for (const Json& error : problem.items("errors")) {
    const std::string pointer = error.text("pointer");
    const std::string subject = subject_of_pointer(pointer);
    failure.detail += "\n  " + file + ":" + std::to_string(document.line_of(pointer)) + ": " +
                      printable(subject + " " + error.text("detail"));
  }
  failure.document = problem.set("detail", failure.detail).dump();
  return session.report(failure);
}

void print_rule_differences(Session& session, std::span<const Json> changes) {
  for (const Json& change : changes)
    for (const auto& [sign, side] : {std::pair("- ", "before"), std::pair("+ ", "after")})
      if (const std::string rule = change.text(side); !rule.empty())
        session.out().raw(printable(sign + change.text("rule") + ": " + rule) + "\n");
}

int apply_placement_rules(Session& session, const std::string& file, bool is_forced) {
  const auto text = read_argument(file == "-" ? file : "@" + file);
  if (!text) return session.usage("cannot read " + file);
  const auto document = YamlDocument::parse(*text);
  if (!document) return session.usage(file + ":" + document.error().message());

  goakt::admin::Call call;
  call.method = "PUT";
  call.target = is_forced ? "/v1/placement-rules?force=true" : "/v1/placement-rules";
  call.body = document->value.dump();
  call.content_type = "application/json";
  const auto answer = session.client().call(std::move(call));
  const auto response = Session::parse(answer);
  if (!response) return report_by_line(session, response.error(), file, *document);

  const bool is_text = session.out().is_plain_table();
  if (is_text) print_rule_differences(session, response->items("detail.rules"));
  if (const auto exit = session.print_plan(*answer)) return *exit;
  if (is_text) {
    print_rule_differences(session, response->items("rules"));
    session.out().raw("the rules have revision " + response->text("revision") + "\n");
  } else {
    session.out().document(*response);
  }
  return Exit::ok;
}

}  // namespace

std::vector<Command> placement_document_commands() {
  struct Options {
    std::string kind, file;
    bool is_forced = false;
  };

  auto o = std::make_shared<Options>();
  return {
      {
          .noun = "placement",
          .verb = "get",
          .summary = "Show the placement rules; with -o yaml, as a document for apply",
          .http = "GET /v1/placement, GET /v1/placement-rules",
          .examples = {"goaktctl placement get", "goaktctl placement get -o yaml"},
          .flags = {{"--kind", &o->kind, "only rules for this kind", false, "@kind"}},
          .run = [o](Session& session) { return show_placement_rules(session, o->kind); },
          .exits = {Exit::unsupported},
          .takes_node = false,
      },
      {
          .noun = "placement",
          .verb = "apply",
          .summary = "Replace all placement rules with those of a document",
          .http = "PUT /v1/placement-rules",
          .examples = {"goaktctl placement apply -f rules.yaml --dry-run"},
          .flags = {{"-f,--file", &o->file, "document in YAML or JSON, or - for stdin", true,
                     "@file"},
                    {"--force", &o->is_forced,
                     "accept unknown nodes and kinds, and rules that no member satisfies"}},
          .run =
              [o](Session& session) {
                return apply_placement_rules(session, o->file, o->is_forced);
              },
          .exits = {Exit::conflict, Exit::unsupported},
          .takes_node = false,
          .prints = Prints::document,
      },
  };
}

}  // namespace goaktctl
