#include "guesses.h"

#include "command.h"

#include <algorithm>

namespace goaktctl {

namespace {

// Words are separated by "|", and "*" stands for any word.
struct Guess {
  std::string_view first;
  std::string_view second;
  std::string_view command;
};

// The names that other tools have, and that the rules below cannot derive. The first match counts.
constexpr Guess kGuesses[] = {
    {"grain|grains", "|list|ls", "ls --grains"},
    {"list", "grains", "ls --grains"},
    {"actor|actors", "|list", "ls"},
    {"list|ps", "|actors", "ls"},
    {"node|nodes|member", "|list|ls|get|show|status|info|describe", "members"},
    {"cluster|list", "nodes|list|ls", "members"},
    {"status|info|cluster-info", "*", "cluster check --summary"},
    {"cluster", "info|status", "cluster check --summary"},
    {"leave", "*", "drain NODE --leave"},
    {"node", "leave", "drain NODE --leave"},
    {"where", "*", "get"},
    {"cluster", "where", "get"},
    {"cluster", "health", "cluster check"},
    {"undrain", "*", "uncordon"},
    {"resume", "*", "reinstate"},
    {"purge", "*", "mailbox purge"},
    {"doctor", "*", "cluster check"},
    {"config", "use-context", "context use"},
    {"config", "get-contexts", "context list"},
    {"config", "set-context", "context set"},
};

// Words that people take for one another. The table has nouns as well as verbs.
constexpr std::string_view kSynonyms[] = {"list|ls",
                                          "get|show|describe|inspect|view",
                                          "stop|kill|delete|remove|rm|cancel|unset",
                                          "spawn|create|add|start|run|set",
                                          "send|tell|publish",
                                          "ask|call",
                                          "passivate|deactivate",
                                          "move|migrate|relocate",
                                          "dc|datacenter|datacenters",
                                          "op|operation|operations",
                                          "deadletter|dlq|dead-letters"};

bool is_among(std::string_view word, std::string_view words) {
  return words == "*" ||
         ("|" + std::string(words) + "|").find("|" + std::string(word) + "|") != std::string::npos;
}

// Returns true if the word is the name, its plural or singular, or a synonym.
bool may_mean(std::string_view word, std::string_view name) {
  if (word.empty() || name.empty()) return false;
  if (word == name || word == std::string(name) + "s" || name == std::string(word) + "s")
    return true;
  return std::ranges::any_of(kSynonyms, [&](std::string_view words) {
    return is_among(word, words) && is_among(name, words);
  });
}

// Rates how well the words fit the command. Zero means that they do not.
int fit_of(std::string_view first, std::string_view second, const Command& command) {
  if (command.verb.empty()) {
    if (may_mean(first, command.noun)) return 2;  // "kill x"
    // Other nouns are left out: a user who types "topic delete" does not want to stop an actor.
    if (is_among(first, "actor|actors|grain|grains") && may_mean(second, command.noun)) return 3;
    return second == command.noun &&
                   is_among(first, "node|nodes|member|cluster|placement|list|show")
               ? 3
               : 0;
  }
  if (may_mean(first, command.noun) && may_mean(second.empty() ? "list" : second, command.verb))
    return 4;                                                                     // "topics ls"
  if (may_mean(first, command.verb) && may_mean(second, command.noun)) return 4;  // "list topics"
  if (first == command.verb) return 2;                                            // "rebalance"
  return first == "cluster" && second == command.verb ? 1 : 0;
}

}  // namespace

std::string commands_meant_by(std::string_view first, std::string_view second,
                              const std::vector<Command>& commands) {
  for (const Guess& guess : kGuesses)
    if (is_among(first, guess.first) && is_among(second, guess.second))
      return "goaktctl " + std::string(guess.command);
  std::string meant;
  int best = 1;
  for (const Command& command : commands) {
    const int fit = command.is_hidden() ? 0 : fit_of(first, second, command);
    if (fit < best) continue;
    if (fit > best) meant.clear();
    best = fit;
    meant += (meant.empty() ? "goaktctl " : " or goaktctl ") + command.path();
  }
  return meant;
}

}  // namespace goaktctl
