#include "command.h"
#include "commands/drain.h"
#include "exit_codes.h"
#include "requests/operation.h"
#include "requests/query.h"
#include "session.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace goaktctl {

namespace {

constexpr const char* kDcHelp = "id or name of the datacenter";

std::string dc_target(const std::string& id, std::string_view rest = {}) {
  return item_target("/v1/dcs", plain_id("dc", id), rest);
}

void warn_of_reset(const Session& session, const Json& dc) {
  if (dc.text("warning") == "peer-may-reset")
    session.info("warning: peer-may-reset: the leader of " + cell_at(dc, "id") +
                 " runs GoAkt (Go), which activates it again when it writes its record");
}

Command dc_list_command() {
  return {
      .noun = "dc",
      .verb = "list",
      .summary = "List the active, the drained and the failed datacenters",
      .http = "GET /v1/dcs",
      .examples = {"goaktctl dc list", "goaktctl dc list -o wide"},
      .run = [](Session& session) -> int {
        int exit = Exit::ok;
        const auto list = session.get("/v1/dcs", exit);
        if (!list) return exit;
        session.out().list(schema_of("dc"), list->items("items"));
        for (const Json& dc : list->items("items")) warn_of_reset(session, dc);
        return exit;
      },
      .exits = {Exit::unsupported},
  };
}

void print_replicas(Session& session, const Json& dc) {
  static const Schema replica{"Replica",
                              "replica",
                              "name",
                              {{"REPLICA", "name", FieldType::text, 1000},
                               {"SYNCHRONOUS", "synchronous", FieldType::switched, 90},
                               {"LAG", "lagSeconds", FieldType::seconds, 80}}};
  if (dc.items("replicas").empty()) return;
  session.out().raw("\n");
  session.out().list(replica, dc.items("replicas"));
}

Command dc_get_command() {
  auto id = std::make_shared<std::string>();
  return {
      .noun = "dc",
      .verb = "get",
      .summary = "Show a datacenter",
      .http = "GET /v1/dcs/{id}",
      .examples = {"goaktctl dc get fra1", "goaktctl dc get fra1 --jq .endpoints"},
      .flags = {{"ID", id.get(), kDcHelp, true, "@dc"}},
      .run = [id](Session& session) -> int {
        int exit = Exit::ok;
        const auto dc = session.get(dc_target(*id), exit);
        if (!dc) return exit;
        session.out().object(schema_of("dc"), *dc);
        if (session.out().is_plain_table()) print_replicas(session, *dc);
        return exit;
      },
      .exits = {Exit::not_found, Exit::unsupported},
  };
}

struct DcChange {
  std::string id, version, reason;

  Flag id_flag() { return {"ID", &id, kDcHelp, true, "@dc"}; }

  Flag version_flag() {
    return {"--if-version", &version, "fail unless this is the current version of the record"};
  }

  int send(Session& session, std::string_view action) const {
    Json body = Json::object();
    if (!reason.empty()) body["reason"] = reason;
    goakt::admin::Call call{"POST", dc_target(id, action), body.dump(), "application/json", {}};
    if (!version.empty()) call.headers.push_back({"If-Match", '"' + version + '"'});
    int exit = Exit::ok;
    if (const auto dc = session.send(std::move(call), exit)) {
      session.out().object(schema_of("dc"), *dc);
      warn_of_reset(session, *dc);
    }
    return exit;
  }
};

// The operation runs on a member of that datacenter, whichever one the endpoint belongs to.
int start_transfer(Session& session, const std::string& id, std::string_view action,
                   const Json& body) {
  int exit = Exit::ok;
  auto operation = session.post(dc_target(id, action), body, exit);
  if (!operation) return exit;
  session.use_datacenter(operation->text("target"));
  return follow_operation(session, *std::move(operation));
}

int evacuate_datacenter(Session& session, const DcChange& change, const std::string& successor,
                        bool accepts_losses) {
  const std::string to(plain_id("dc", successor));
  Json body{{"to", to}};
  if (accepts_losses) body["acceptLosses"] = true;
  if (!change.reason.empty()) body["reason"] = change.reason;
  if (const auto exit = session.confirm_moves("evacuate " + change.id + " to " + to, change.id,
                                              dc_target(change.id, "/evacuate"), body.dump()))
    return *exit;
  return start_transfer(session, change.id, "/evacuate", body);
}

Command dc_drain_command() {
  auto o = std::make_shared<DcChange>();
  auto to = std::make_shared<std::string>();
  auto accepts_losses = std::make_shared<bool>();
  return {
      .noun = "dc",
      .verb = "drain",
      .summary = "Drain a datacenter: it gets no new actors, and with --to its work moves away",
      .http = "POST /v1/dcs/{id}/drain, POST /v1/dcs/{id}/evacuate",
      .examples = {"goaktctl dc drain fra1", "goaktctl dc drain fra1 --reason maintenance",
                   "goaktctl dc drain fra1 --to nyc1 --dry-run"},
      .flags = {o->id_flag(),
                {"--reason", &o->reason, "note for other operators"},
                {"--to", to.get(),
                 "evacuate the store, the grains and the actors to this datacenter", false, "@dc"},
                Flag{"--accept-losses", accepts_losses.get(), kAcceptLossesHelp}.needing({"--to"}),
                o->version_flag()},
      .alternatives = {{"--to"}, {"--if-version"}},
      .run = [o, to, accepts_losses](Session& session) -> int {
        if (!to->empty()) return evacuate_datacenter(session, *o, *to, *accepts_losses);
        if (const auto exit = session.confirm("drain " + o->id, o->id)) return *exit;
        return o->send(session, "/drain");
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::wait_timeout, Exit::impossible,
                Exit::partial, Exit::unsupported},
      .takes_node = false,
      .adjust = [to](Uses& uses) { uses.waits = uses.detaches = !to->empty(); },
  };
}

// The operator must know what can be lost before confirming, so the question contains the plan.
std::optional<int> confirm_promotion(Session& session, const std::string& id) {
  if (session.settings().on("yes") || session.settings().on("dry-run")) return std::nullopt;
  int exit = Exit::ok;
  const auto plan = session.post(dc_target(id, "/promote?dryRun=true"), Json::object(), exit);
  if (!plan) return exit;
  std::string question;
  for (const Json& warning : plan->items("detail.warnings"))
    question += "warning: " + warning.text() + ". ";
  return session.confirm(question + "promote " + id, id);
}

Command dc_promote_command() {
  auto id = std::make_shared<std::string>();
  return {
      .noun = "dc",
      .verb = "promote",
      .summary = "Let a datacenter take the store after the loss of the one that has served it",
      .http = "POST /v1/dcs/{id}/promote",
      .examples = {"goaktctl dc promote nyc1", "goaktctl dc promote nyc1 --dry-run"},
      .flags = {{"ID", id.get(), kDcHelp, true, "@dc"}},
      .run = [id](Session& session) -> int {
        if (const auto exit = confirm_promotion(session, *id)) return *exit;
        return start_transfer(session, *id, "/promote", Json::object());
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::wait_timeout, Exit::impossible,
                Exit::unsupported},
      .takes_node = false,
  };
}

Command dc_activate_command() {
  auto o = std::make_shared<DcChange>();
  return {
      .noun = "dc",
      .verb = "activate",
      .summary = "Activate a drained datacenter: it is selected for new actors again",
      .http = "POST /v1/dcs/{id}/activate",
      .examples = {"goaktctl dc activate fra1"},
      .flags = {o->id_flag(), o->version_flag()},
      .run = [o](Session& session) { return o->send(session, "/activate"); },
      .exits = {Exit::not_found, Exit::conflict, Exit::unsupported},
      .takes_node = false,
  };
}

Command dc_forget_command() {
  auto id = std::make_shared<std::string>();
  return {
      .noun = "dc",
      .verb = "forget",
      .summary = "Remove a failed datacenter from the lists of all others",
      .http = "DELETE /v1/dcs/{id}",
      .examples = {"goaktctl dc forget fra1"},
      .flags = {{"ID", id.get(), kDcHelp, true, "@dc"}},
      .run = [id](Session& session) -> int {
        if (const auto exit = session.confirm("forget " + *id, *id)) return *exit;
        int exit = Exit::ok;
        if (const auto dc = session.send({"DELETE", dc_target(*id), {}, {}, {}}, exit))
          session.out().object(schema_of("dc"), *dc);
        return exit;
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::unsupported},
  };
}

}  // namespace

std::vector<Command> datacenter_commands() {
  return {dc_list_command(),     dc_get_command(),     dc_drain_command(),
          dc_activate_command(), dc_promote_command(), dc_forget_command()};
}

}  // namespace goaktctl
