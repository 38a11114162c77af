#pragma once

#include "goakt/server/admin/client/problem.h"
#include "session.h"

#include <span>
#include <string>
#include <vector>

// What `cluster roll` prints. `roll` is the response to its last step, and `members` are those that
// have not failed. The functions with an int return the exit code.

namespace goaktctl {

// Returns null if the list has no item of that name.
const Json* find_named(std::span<const Json> items, const std::string& name);

// Says what happens to the roll's current node, and sets the message for an interrupt.
void announce_roll_step(Session& session, const Json& roll, const std::string& step,
                        const std::string& if_interrupted);

// For --dry-run. `losses` are the lines that name them.
int print_roll_plan(Session& session, const std::vector<Json>& steps,
                    const std::vector<std::string>& losses);

// Without `are_current`, the states of the members are shown as unknown.
void print_rolled_members(Session& session, const Json& roll, const std::vector<Json>& members,
                          bool are_current);

// For a roll that has finished, has paused, or was undone.
int report_roll_end(Session& session, const Json& roll);

int report_roll_stop(Session& session, const Json& roll, const std::vector<Json>& members,
                     const goakt::admin::CallFailure& failure);

}  // namespace goaktctl
