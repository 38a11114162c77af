#include "exit_codes.h"
#include "output/printer.h"
#include "output/table.h"
#include "output/text.h"
#include "output/yaml.h"

#include <doctest/doctest.h>

namespace output_test {

using namespace goaktctl;

namespace {

Table sample() {
  Table table({{"NAME", false, 1000}, {"KIND", false, 50}, {"MAILBOX", true, 80}});
  table.add({"order-service-0042", "order.service", "1 204"});
  table.add({"b", "", "0"});
  return table;
}

}  // namespace

TEST_CASE("columns are aligned, numbers to the right, an unknown value is a dash") {
  CHECK(sample().render(std::nullopt, true) ==
        "NAME                KIND           MAILBOX\n"
        "order-service-0042  order.service    1 204\n"
        "b                   -                    0\n");
  CHECK(sample().render(std::nullopt, false) ==
        "order-service-0042  order.service  1 204\n"
        "b                   -                  0\n");
}

TEST_CASE("on a narrow terminal, columns are dropped by weight, then the name is cut") {
  CHECK(sample().render(30, true) ==
        "NAME                MAILBOX\n"
        "order-service-0042    1 204\n"
        "b                         0\n");
  CHECK(sample().render(12, true) ==
        "NAME\n"
        "order-…-0042\n"
        "b\n");
}

TEST_CASE("a long name does not hide the other columns") {
  Table table({{"NAME", false, 1000}, {"KIND", false, 50}, {"MAILBOX", true, 80}});
  table.add({"order-" + std::string(200, 'x') + "-0042", "order.service", "7"});
  table.add({"b", "order.service", "1"});
  CHECK(table.render(60, true) ==
        "NAME                                  KIND           MAILBOX\n"
        "order-xxxxxxxxxxxx…xxxxxxxxxxxx-0042  order.service        7\n"
        "b                                     order.service        1\n");
  CHECK(table.render(std::nullopt, false).find("…") == std::string::npos);
}

TEST_CASE("a name is cut in its middle, between characters") {
  CHECK(cut_middle("short", 5) == "short");
  CHECK(cut_middle("order-service-0042", 15) == "order-s…ce-0042");
  CHECK(cut_middle("ääääää", 3) == "ä…ä");
  CHECK(cut_middle("日本語日本語", 5) == "日…語");
  CHECK(display_width(cut_middle("日本語日本語", 6)) <= 6);
  CHECK(cut_middle("abc", 1) == "…");
  CHECK(cut_middle("abc", 0).empty());
  CHECK(cut_middle("\xe6\x97", 2) == "\xe6\x97");  // ends inside a character, and is shown as ??
}

TEST_CASE("a text has the width that Unicode gives its characters") {
  CHECK(display_width("✅🚀𠮷") == 6);
  CHECK(display_width("น้ำ") == 2);
  CHECK(display_width("e\xCC\x81") == 1);
  CHECK(display_width("\xF0xyz") == 4);
  CHECK(display_width("a\t\x7F") == 3);
  CHECK(display_width("ä\t\x7F") == 3);
}

TEST_CASE("control characters are not printed") {
  CHECK(printable("a\x1b[31mb\x7f\n") == "a?[31mb??");
  CHECK(printable("x\xc2\x9by") == "x?y");
  CHECK(printable("\u202ex\u202c \u2066y\u2069 …") == "?x? ?y? …");
  CHECK(printable("grün") == "grün");
}

TEST_CASE("numbers and durations are short") {
  CHECK(with_thousands(7) == "7");
  CHECK(with_thousands(1204) == "1 204");
  CHECK(with_thousands(1234567) == "1 234 567");
  CHECK(short_duration(90'061) == "1d1h");
  CHECK(short_duration(8'040) == "2h14m");
  CHECK(short_duration(192) == "3m12s");
  CHECK(short_duration(1.25) == "1.2s");
  CHECK(short_duration(0.0018) == "1.8ms");
  CHECK(short_duration(4.2e-4) == "420us");
  CHECK(short_duration(-1) == "-");
}

TEST_CASE("YAML keeps every string a string") {
  const auto document = Json::parse(
      R"({"name":"no","count":1,"empty":{},"list":["1",{"a":null,"b":["x\ny"]},[]],"y":true})");
  REQUIRE(document);
  CHECK(to_yaml(*document) ==
        "name: \"no\"\n"
        "count: 1\n"
        "empty: {}\n"
        "list:\n"
        "- \"1\"\n"
        "- a: null\n"
        "  b:\n"
        "  - \"x\\ny\"\n"
        "- []\n"
        "\"y\": true\n");
  CHECK(to_yaml(Json(3)) == "3\n");
  CHECK(to_yaml(Json("\x7f \xc2\x85 \xc2\xa9")) == "\"\\x7F \\N \xc2\xa9\"\n");
}

TEST_CASE("JSON has no character that controls a terminal") {
  CHECK(Json("\x7f\xc2\x9b \u2028\u202e\u202c \u2066\u2069 ©€").dump() ==
        R"("\u007f\u009b \u2028\u202e\u202c \u2066\u2069 ©€")");
}

TEST_CASE("of several exit codes, the most important one is returned") {
  CHECK(worse(ok, not_found) == not_found);
  CHECK(worse(not_found, denied) == denied);
  CHECK(worse(conflict, outcome_unknown) == outcome_unknown);
  CHECK(worse(not_applied, outcome_unknown) == outcome_unknown);
  CHECK(worse(ok, ok) == ok);
}

}  // namespace output_test
