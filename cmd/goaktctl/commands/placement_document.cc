#include "command.h"
#include "exit_codes.h"
#include "output/text.h"
#include "requests/document_files.h"
#include "requests/query.h"
#include "session.h"

#include <cstdint>
#include <memory>
#include <optional>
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
  query.add("kind", kind);
  if (const auto list = session.get(query.target(), exit))
    session.out().list(schema_of("placement"), list->items("items"));
  return exit;
}

// The node cannot know whether the revision comes from the file or from this command.
int report_stale_rules(Session& session, goakt::admin::CallFailure failure, bool is_of_file) {
  if (!is_of_file)
    failure.detail = "the rules have changed during this command; nothing was applied";
  failure.hint = is_of_file
                     ? "to overwrite later changes, remove revision from the file or use --force"
                     : "run the command again";
  Json problem = Json::parse(failure.document).value_or(Json());
  failure.document = problem.set("detail", failure.detail).set("hint", failure.hint).dump();
  return session.report(failure);
}

std::optional<int> confirm_rule_removals(Session& session, std::span<const Json> changes) {
  std::string removed;
  for (const Json& change : changes)
    if (change.text("after").empty())
      removed += (removed.empty() ? "" : ", ") + change.text("rule");
  if (removed.empty()) return std::nullopt;
  return session.confirm("Remove the rules that the document lacks: " + printable(removed),
                         "rules");
}

// The node replaces the rules only while they have the revision in the request. That is read before
// the plan, so the change removes no rule that the plan has not named.
int apply_placement_rules(Session& session, const std::string& file, bool is_forced) {
  const auto files = DocumentFiles::read({file});
  if (!files) return session.usage(files.error().message());
  Json rules = files->value();
  // That list describes weights, cordons and schedules only in words, so they would be lost.
  if (rules.find("items") != nullptr)
    return session.usage("this list, as from placement get -o json, is only a summary of the rules",
                         "get the document with: goaktctl placement get -o yaml, or as JSON with: "
                         "goaktctl api /v1/placement-rules");

  int exit = Exit::ok;
  const auto current = session.get("/v1/placement-rules?fields=revision", exit);
  if (!current) return exit;
  const std::uint64_t revision = current->count("revision").value_or(0);
  if (is_forced || !rules.find("revision")) rules.set("revision", revision);

  const auto put = [&](bool adds_dry_run) {
    Query query("/v1/placement-rules");
    query.add_switch("force", is_forced).add_switch("dryRun", adds_dry_run);
    // The dry run before a change only looks for removals, so it need not plan a rebalance.
    query.add_switch("skipPlan", adds_dry_run);
    return session.client().call({"PUT", query.target(), rules.dump(), "application/json", {}});
  };
  const auto report = [&](const goakt::admin::CallFailure& failure) {
    if (failure.code != "version-mismatch")
      return session.report(files->with_lines(failure, "no rule was changed"));
    return report_stale_rules(session, failure, rules.count("revision") != revision);
  };
  const bool is_dry_run = session.settings().on("dry-run");
  const bool is_text = session.out().is_plain_table();

  const auto answer = put(/*adds_dry_run=*/!is_dry_run);
  const auto plan = Session::parse(answer);
  if (!plan) return report(plan.error());
  if (const auto planned = session.print_plan(*answer)) return *planned;
  for (const Json& warning : plan->items("detail.warnings"))
    session.info("warning: " + printable(warning.text()));
  if (const auto refused = confirm_rule_removals(session, plan->items("detail.rules")))
    return *refused;

  rules.set("revision", revision);
  const auto response = Session::parse(put(/*adds_dry_run=*/false));
  if (!response) return report(response.error());
  if (is_text) {
    session.print_rule_differences(response->items("rules"));
    session.out().raw("the rules have revision " + printable(response->text("revision")) + "\n");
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
          .flags = {{"-f,--file", &o->file,
                     "file in YAML or JSON, directory of such files, or - for stdin", true,
                     "@file"},
                    {"--force", &o->is_forced,
                     "accept a stale revision, unknown nodes and kinds, and rules that no member "
                     "satisfies"}},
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
