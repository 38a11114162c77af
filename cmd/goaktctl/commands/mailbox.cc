#include "command.h"
#include "exit_codes.h"
#include "goakt/base/formats/counted.h"
#include "output/text.h"
#include "requests/object.h"
#include "requests/query.h"
#include "requests/receiver.h"
#include "session.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace goaktctl {

namespace {

// For example "900 messages wait: 899 shop.Add, 1 shop.Pay".
std::string mailbox_totals(const Json& mailbox) {
  std::string text = goakt::counted(mailbox.count("total").value_or(0), "waiting message");
  const char* separator = ": ";
  for (const Json& type : mailbox.items("byType")) {
    text += separator + cell_at(type, "count") + " " + cell_at(type, "type");
    separator = ", ";
  }
  return text;
}

Command mailbox_list_command() {
  struct Options {
    std::string name;
    std::int64_t limit = 20;
    bool bodies = false;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "mailbox",
      .verb = "list",
      .summary = "List the messages that wait for an actor or grain, the next one first",
      .http = "GET /v1/actors/{name}/mailbox, GET /v1/grains/{kind}/{name}/mailbox",
      .examples = {"goaktctl mailbox list order-7",
                   "goaktctl mailbox list order-7 --limit 1 --bodies -o json"},
      .flags = {receiver_argument(o->name),
                {"--limit", &o->limit, "maximum number of messages"},
                {"--bodies", &o->bodies, "include message bodies"}},
      .run = [o](Session& session) -> int {
        Query query(receiver_target(o->name, "/mailbox"));
        query.add("limit", o->limit).add_switch("bodies", o->bodies);
        int exit = Exit::ok;
        const auto mailbox = session.get(query.target(), exit);
        if (!mailbox) return exit;
        Schema schema = schema_of("WaitingMessage");
        if (o->bodies) schema.fields.back().only_wide = false;
        session.out().list(schema, mailbox->items("items"));
        if (session.out().flush()) session.info(mailbox_totals(*mailbox));
        return exit;
      },
      .exits = {Exit::not_found, Exit::unsupported},
  };
}

Command mailbox_purge_command() {
  struct Options {
    std::string name, type;
    bool accepts_losses = false;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "mailbox",
      .verb = "purge",
      .summary = "Turn waiting messages into dead letters that can be replayed; waiting asks fail",
      .http = "POST /v1/actors/{name}/mailbox/purge, POST /v1/grains/{kind}/{name}/mailbox/purge",
      .examples = {"goaktctl mailbox purge order-7 --dry-run",
                   "goaktctl mailbox purge order-7 --yes"},
      .flags = {receiver_argument(o->name),
                {"--type", &o->type, "only messages of this type", false, "@type"},
                {"--accept-losses", &o->accepts_losses,
                 "also purge messages that could not be replayed"}},
      .run = [o](Session& session) -> int {
        const std::string name(plain_name(o->name));
        if (const auto exit = session.confirm("Purge the mailbox of " + name, name)) return *exit;
        Json body = {{"acceptLosses", o->accepts_losses}};
        if (!o->type.empty()) body["type"] = o->type;
        return post_object(session, schema_of("Purge"), receiver_target(o->name, "/mailbox/purge"),
                           body);
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::unsupported},
  };
}

}  // namespace

std::vector<Command> mailbox_commands() {
  return {mailbox_list_command(), mailbox_purge_command()};
}

}  // namespace goaktctl
