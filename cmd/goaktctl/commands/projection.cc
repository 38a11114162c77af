#include "command.h"
#include "exit_codes.h"
#include "requests/simple_command.h"

#include <vector>

namespace goaktctl {

std::vector<Command> projection_commands() {
  const RequestPart name{"NAME", "projection", As::path, "the kind of the projection",
                         "@projection"};
  return make_commands({
      {.noun = "projection",
       .verb = "list",
       .summary = "List the projections with their cursors, lags and errors",
       .method = "GET",
       .path = "/v1/projections",
       .example = "goaktctl projection list",
       .prints = "Projection"},
      {.noun = "projection",
       .verb = "reset",
       .summary = "Erase the state of a projection, and replay the feed from its oldest event",
       .method = "POST",
       .path = "/v1/projections/{projection}/reset",
       .example = "goaktctl projection reset revenue -y",
       .parts = {name, {"--force", "force", As::on, "reset even if events have expired"}},
       .confirms = true,
       .prints = "Projection",
       .exits = {Exit::not_found, Exit::conflict}},
      {.noun = "projection",
       .verb = "skip",
       .summary = "Skip the event at which a projection has stopped",
       .method = "POST",
       .path = "/v1/projections/{projection}/skip",
       .example = "goaktctl projection skip revenue p00000412 -y",
       .parts = {name,
                 {"CURSOR", "cursor", As::text, "cursor of the event, as in the column STOPPED AT",
                  "@cursor"}},
       .confirms = true,
       .prints = "Projection",
       .exits = {Exit::not_found, Exit::conflict}},
      {.noun = "projection",
       .verb = "drop",
       .summary = "Erase a projection that no member has, so that no events are kept for it",
       .method = "DELETE",
       .path = "/v1/projections/{projection}",
       .example = "goaktctl projection drop revenue -y",
       .parts = {name},
       .confirms = true,
       .prints = "Projection",
       .exits = {Exit::not_found, Exit::conflict}},
  });
}

}  // namespace goaktctl
