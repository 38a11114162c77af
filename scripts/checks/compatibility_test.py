"""An addition to an interface only needs to be recorded, and a break needs an upgrade step."""

import copy
import subprocess

import pytest

import compatibility
from declarations import declarations


class TestPlugins:
    @pytest.fixture(autouse=True)
    def make_record(self, tmp_path):
        self.record = tmp_path / "plugins.txt"
        self.record.write_text("3.0 released\n")

    def check(self, version, digest, is_release=False):
        return compatibility.check_plugins(self.record.parent, self.record.name, version, digest, is_release)

    def test_headers_may_change_after_a_release_but_not_in_its_patch_releases(self):
        assert self.check("3.0.0", "changed") == []
        assert "would refuse the plugins of 3.0.0" in self.check("3.0.1", "changed")[0]
        assert self.check("3.0.1", "released") == []

    def test_a_minor_release_must_be_recorded(self):
        assert self.check("3.0.0", "released", is_release=True) == []
        assert '"3.0 changed"' in self.check("3.0.0", "changed", is_release=True)[0]
        assert '"3.1 released"' in self.check("3.1.0", "released", is_release=True)[0]


class TestRecords:
    @pytest.fixture(autouse=True)
    def make_record(self, tmp_path):
        self.record = tmp_path / "record.txt"
        self.record.write_text("a = 1\nb = 2\n")

    def check(self, lines, guides="", fix=False):
        return compatibility.check(self.record.parent, self.record.name, lines, guides, fix)

    def test_an_addition_fails_until_it_is_recorded(self):
        lines = ["c = 3", "b = 2", "a = 1"]
        assert "--fix" in self.check(lines)[0]
        assert self.check(lines, fix=True) == []
        assert self.record.read_text() == "a = 1\nb = 2\nc = 3\n"
        assert self.check(lines) == []

    @pytest.mark.parametrize("lines", [["a = 1"], ["a = 1", "b = 3"]])
    @pytest.mark.parametrize("guides", ["", "`b` has changed.", "`b = 20`"])
    def test_fix_does_not_hide_a_break(self, lines, guides):
        assert self.check(lines, guides, fix=True)[1:] == ["    b = 2"]
        assert self.record.read_text() == "a = 1\nb = 2\n"

    @pytest.mark.parametrize("guides", ["| `b = 2` | Delete it. |", "Delete this:\n\n    b = 2\n"])
    def test_a_guide_allows_the_break_that_it_quotes(self, guides):
        assert self.check(["a = 1"], guides, fix=True) == []
        assert self.record.read_text() == "a = 1\n"

    def test_a_name_stands_for_its_lines_only_if_it_is_removed_entirely(self):
        self.record.write_text("ls --all\nls --nodes\ntop --nodes\n")
        assert self.check(["ls --all", "ls --nodes"], "`--nodes`")[1:] == ["    top --nodes"]
        assert self.check(["ls --all"], "`--node`")[1:] == ["    ls --nodes", "    top --nodes"]
        assert self.check(["ls --all"], "`--nodes`", fix=True) == []

    def test_only_an_unreleased_line_can_be_deleted_by_hand(self):
        def commit():
            for arguments in ("init", "add .", "-c user.name=a -c user.email=a@example.com commit -m a"):
                subprocess.run(["git", *arguments.split()], cwd=self.record.parent, check=True, capture_output=True)

        (self.record.parent / "CMakeLists.txt").write_text("project(goakt VERSION 3.0.0)\n")
        commit()
        self.check(["a = 1", "b = 2", "c = 3"], fix=True)
        commit()
        self.record.write_text("a = 1\n")
        commit()
        assert self.check(["a = 1"])[1:] == ["    b = 2"]


class TestDeclarations:
    HEADER = """
namespace goakt {
namespace internal {
struct Cell { int hidden; };
}
class Later;
enum class Reads : int { verified, cached = 2 };

class GOAKT_API Pid : public Base {
  int hidden_ = 0;

 public:
  explicit Pid(int id) : id_{id}, name_("}") {}
  // Sends it; or not {
  template <class M>
  Status tell(const M& message,
              Options options = {}) const {
    return send(message);
  }
  struct Options {
    Duration timeout{5};
  };

 protected:
  virtual void stop(unsigned int) = 0;

 private:
  struct Hidden { int hidden; };
};
}
"""

    def test_lists_what_users_can_name(self):
        assert list(declarations(self.HEADER)) == [
            "goakt: enum class Reads : int", "goakt::Reads::verified", "goakt::Reads::cached = 2",
            "goakt: class Pid : public Base", "goakt::Pid: explicit Pid(int)",
            "goakt::Pid: template <class M> Status tell(const M&, Options = {}) const",
            "goakt::Pid: struct Options", "goakt::Pid::Options: Duration timeout{5}",
            "goakt::Pid: virtual void stop(unsigned int) = 0"]

    def test_an_indirect_include_is_a_part_of_the_main_header(self):
        headers = {"goakt.h": '#include "goakt/a/a.h"', "a/a.h": '#include "goakt/a/b.h"', "a/b.h": ""}
        assert "header goakt/goakt.h includes a/b.h" in compatibility.cpp_api(headers)


class TestHttpApi:
    DOCUMENT = {
        "paths": {"/a": {"post": {
            "x-role": "viewer",
            "parameters": [{"name": "limit", "in": "query", "schema": {"type": "integer", "default": 100}}],
            "requestBody": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/A"}}}},
            "responses": {"204": {}}}}},
        "components": {"schemas": {"A": {"required": [], "properties": {"state": {"enum": ["on", "off"]}}}}}}

    @pytest.mark.parametrize("is_break, change", [
        (False, lambda route, schema: route["parameters"].append({"name": "n", "in": "query", "schema": {}})),
        (False, lambda route, schema: schema["properties"]["state"]["enum"].append("paused")),
        (True, lambda route, schema: route["parameters"].append({"name": "n", "in": "query", "schema": {}, "required": True})),
        (True, lambda route, schema: route["parameters"][0]["schema"].update(default=10)),
        (True, lambda route, schema: route.update({"x-role": "admin"})),
        (True, lambda route, schema: route.update(responses={"200": {}})),
        (True, lambda route, schema: schema["required"].append("state")),
        (True, lambda route, schema: schema["properties"]["state"]["enum"].pop())])
    def test_only_a_break_removes_a_line(self, is_break, change):
        changed = copy.deepcopy(self.DOCUMENT)
        change(changed["paths"]["/a"]["post"], changed["components"]["schemas"]["A"])
        before, after = set(compatibility.http_api(self.DOCUMENT)), set(compatibility.http_api(changed))
        assert before != after and bool(before - after) == is_break


def test_commands_have_flags_defaults_and_exit_codes():
    page = ("| `-y,--yes` | `GOAKTCTL_YES` |  | text |\n| 3 | not-found | text |\n"
            "### top\n\n    goaktctl top [KIND...] [flags]\n\nExit codes: 0, 3.\n\n| `-l, --limit N` | rows (default: 20) |\n")
    assert set(compatibility.goaktctl(page, '      {"Actor",\n       {{"KIND", "actorKind", text, 80}}},')) - {""} == {
        "goaktctl -y", "goaktctl --yes", "goaktctl --yes has the variable GOAKTCTL_YES", "exit code 3: not-found",
        "goaktctl top [KIND...]", "goaktctl top [KIND]",
        "goaktctl top may exit with 0", "goaktctl top may exit with 3", "goaktctl top -l",
        "goaktctl top --limit N", "goaktctl top --limit N has the default 20", "json Actor.actorKind"}


def test_settings_have_defaults_and_values():
    assert list(compatibility.settings('| `log.level` ↻ | `"info"` | minimum level; one of debug, info |')) == [
        'log.level = "info"', "log.level can be reloaded", "log.level may be debug", "log.level may be info"]


def test_only_the_upgrade_steps_of_the_changelog_explain_a_break():
    changelog = "## 5.0\n### Upgrade steps\n`a`\n#### Plugins\n`b`\n### Added\n`c`\n## 4.0\n### Upgrade steps\n`d`\n"
    assert compatibility.upgrade_steps(changelog).split() == ["`a`", "####", "Plugins", "`b`", "`d`"]
