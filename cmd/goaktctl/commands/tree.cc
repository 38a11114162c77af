#include "command.h"
#include "exit_codes.h"
#include "output/table.h"
#include "output/text.h"
#include "requests/nodes.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/watch.h"
#include "session.h"

#include <algorithm>
#include <memory>

namespace goaktctl {

namespace {

struct TreeLine {
  std::string name;  // with the lines of the tree in front of it
  std::string kind;
  std::string state;
  std::string details;
};

std::string details_of(const Json& actor) {
  std::string text;
  const auto add = [&](const char* label, const char* path, bool show_zero = false) {
    const auto number = actor.number(path);
    if (!number || (*number == 0 && !show_zero)) return;
    text += (text.empty() ? "" : "  ") + std::string(label) + " " + cell_at(actor, path);
  };
  if (!actor.text("kind").empty()) add("mbox", "mailbox", true);
  if (!actor.find("children") || actor.find("more")) add("mbox below", "descendantsMailbox");
  add("processed", "processed");
  if (const double rate = actor.number("ratePerSecond").value_or(0); rate >= 0.05)
    text += "  " + short_number(rate) + " msg/s";
  add("restarts", "restarts");
  if (actor.find("stateReason"))
    text += (text.empty() ? "← " : "  ← ") + cell_at(actor, "stateReason");
  return text;
}

// Appends a line for each descendant. `indent` is the text in front of the lines.
void draw_children(const Json& actor, const std::string& indent, bool counts,
                   std::vector<TreeLine>& lines) {
  const auto children = actor.items("children");
  const std::uint64_t hidden = actor.count("more").value_or(0);
  for (const Json& child : children) {
    const bool is_last = &child == &children.back() && hidden == 0;
    const bool is_guardian = child.find("actors") != nullptr;
    // The runtime's own actors, and those of GoAkt (Go), report only their children.
    const std::uint64_t below = child.count(is_guardian ? "actors" : "descendants")
                                    .value_or(child.count("childCount").value_or(0));
    const bool is_collapsed = is_guardian || !child.find("children");
    const bool shows_count = below != 0 && (is_collapsed || counts);
    lines.push_back({indent + (is_last ? "└─ " : "├─ ") + cell_at(child, "name", "") +
                         (shows_count ? " (" + with_thousands(below) + ")" : ""),
                     cell_at(child, "kind", ""), cell_at(child, "state", ""), details_of(child)});
    draw_children(child, indent + (is_last ? "   " : "│  "), counts, lines);
  }
  if (hidden != 0)
    lines.push_back({indent + "└─ … " + with_thousands(hidden) + " more", "", "", ""});
}

std::string render_tree(const Json& tree, bool counts, const Printer::Options& options) {
  std::vector<TreeLine> lines;
  if (const Json* root = tree.find("root")) draw_children(*root, "", counts, lines);
  std::size_t name = 0;
  std::size_t kind = 0;
  std::size_t state = 0;
  for (const TreeLine& line : lines) {
    name = std::max(name, display_width(line.name));
    kind = std::max(kind, display_width(line.kind));
    state = std::max(state, display_width(line.state));
  }
  std::string out = cell_at(tree, "system", "") + " @ " + cell_at(tree, "node", "");
  out += tree.find("dc") ? " in " + cell_at(tree, "dc") + "\n" : "\n";
  const auto cell = [](const std::string& text, std::size_t width) {
    return text + std::string(width - std::min(width, display_width(text)) + 2, ' ');
  };
  for (const TreeLine& line : lines) {
    const std::string_view color = options.color ? state_color(line.state) : std::string_view();
    std::string text = cell(line.name, name) + cell(line.kind, kind);
    text.append(color).append(line.state).append(color.empty() ? "" : "\033[0m");
    text += std::string(state - display_width(line.state) + 2, ' ') + line.details;
    if (options.width && options.trunc && !options.color) text = cut_middle(text, *options.width);
    text.erase(text.find_last_not_of(' ') + 1);
    out += text + "\n";
  }
  return out;
}

struct TreeOptions {
  std::string root;
  std::vector<std::string> nodes;
  std::int64_t depth = 3;
  std::int64_t max_children = 20;
  bool system = false;
  bool counts = false;
  bool watch = false;
  std::chrono::milliseconds interval{2'000};
};

// The trees of one or several nodes.
struct Trees {
  std::vector<Json> documents;
  std::string missing;  // a line for each node that has not returned its tree
};

std::optional<Trees> fetch_trees(Session& session, const TreeOptions& o, int& exit) {
  Query query("/v1/tree");
  query.add("root", actor_or_grain(o.root)).add("depth", o.depth);
  query.add("maxChildren", o.max_children).add_switch("system", o.system);
  if (o.nodes.empty()) {
    auto tree = session.get(query.target(), exit);
    if (!tree) return std::nullopt;
    return Trees{{*std::move(tree)}, {}};
  }
  auto responses = get_from_nodes(session, std::move(query), o.nodes, exit);
  if (!responses) return std::nullopt;
  return Trees{std::move(responses->documents), missing_text(*responses)};
}

std::string render_trees(const Trees& trees, bool counts, const Printer::Options& options) {
  std::string text;
  for (const Json& tree : trees.documents)
    text += (text.empty() ? "" : "\n") + render_tree(tree, counts, options);
  return text;
}

// Adds a row for each descendant of the actor, named as commands take them. `scope` precedes the
// names of its children.
void add_descendants(const Json& actor, const std::string& scope, std::vector<Json>& rows) {
  for (const Json& child : actor.items("children")) {
    const std::string name = child.text("name");
    // grain/KIND only groups the grains of a kind.
    const bool is_group = name.starts_with("grain/");
    if (!is_group) rows.push_back({{"name", scope + name}});
    add_descendants(child, (is_group ? name : scope + name) + "/", rows);
  }
}

void print_tree_names(Session& session, const Trees& trees, const std::string& root) {
  std::vector<Json> rows;
  for (const Json& tree : trees.documents) {
    // Without a root, these are the guardians.
    for (const Json& top : tree.items("root.children")) {
      const std::string name = top.text("name");
      const bool is_group = name.starts_with("grain/");
      if (!root.empty() && !is_group) rows.push_back({{"name", plain_name(root)}});
      const std::string path(is_group ? name : plain_name(root));
      add_descendants(top, root.empty() ? "" : path + "/", rows);
    }
  }
  session.out().list(schema_of("actor"), rows);
}

int print_trees(Session& session, const TreeOptions& o) {
  int exit = Exit::ok;
  const auto trees = fetch_trees(session, o, exit);
  if (!trees) return exit;
  if (session.out().is_plain_table())
    session.out().raw(render_trees(*trees, o.counts, session.out().options()));
  else if (session.out().format() == Format::name)
    print_tree_names(session, *trees, o.root);
  else if (o.nodes.empty())
    session.out().document(trees->documents.front());
  else
    session.out().document({{"items", trees->documents}});
  if (!trees->missing.empty()) to_stderr(trees->missing);
  return exit;
}

int watch_trees(Session& session, const TreeOptions& o) {
  return watch_text(session, "tree", o.interval, [&](int& exit) -> std::optional<std::string> {
    const auto trees = fetch_trees(session, o, exit);
    if (!trees) return std::nullopt;
    const std::string text = render_trees(*trees, o.counts, session.out().options());
    return trees->missing.empty() ? text : text + "\n" + trees->missing + "\n";
  });
}

}  // namespace

std::vector<Command> tree_commands() {
  auto o = std::make_shared<TreeOptions>();
  return {{
      .noun = "tree",
      .summary = "Show the actor hierarchy as a tree",
      .http = "GET /v1/tree",
      .examples = {"goaktctl tree", "goaktctl tree orders --depth 1 --max-children 100",
                   "goaktctl tree --node self", "goaktctl tree -w"},
      .flags = {{"ROOT", &o->root,
                 "actor, grain or grain/KIND at the root of the tree (default: all actors)", false,
                 "@receiver"},
                {"--depth", &o->depth, "number of levels to show"},
                {"--max-children", &o->max_children,
                 "maximum number of children to show per actor"},
                {"--descendants", &o->counts, "show the number of descendants of each actor"},
                {"--system", &o->system, "include the runtime's own actors"},
                {"-w,--watch", &o->watch, "refresh until interrupted"},
                interval_flag(o->interval)},
      .nodes = several_nodes(o->nodes),
      .run = [o](Session& session) -> int {
        // The endpoint finds the node of a root, which has all of its descendants. The grains of a
        // kind are on all nodes.
        if (o->root.empty() || o->root.starts_with("grain/"))
          if (const auto exit = default_to_all_nodes(session, o->nodes)) return *exit;
        if (o->watch && !session.out().is_plain_table())
          return session.usage("tree --watch requires the default output format");
        return o->watch ? watch_trees(session, *o) : print_trees(session, *o);
      },
      .exits = {Exit::not_found, Exit::partial},
      .prints = Prints::tree,
  }};
}

}  // namespace goaktctl
