#include "goakt/base/problem/ask_outcome.h"
#include "goakt/base/problem/problem.h"
#include "goakt/server/common/gateway/ask_problem.h"
#include "tests/paths.h"
#include "tests/unit/base/data_file.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

// Compares the tables of docs/reference/errors.md with the code.
namespace goakt::errors_page_test {
namespace {

using Row = std::vector<std::string>;

// Returns the rows of the page's tables that have this number of cells.
std::vector<Row> rows_with(std::size_t cells) {
  std::ifstream page(goakt::testing::source_path("docs/reference/errors.md"));
  REQUIRE(page.is_open());
  std::vector<Row> rows;
  for (std::string line; std::getline(page, line);) {
    if (!line.starts_with("| ")) continue;
    Row row;
    for (const std::string& cell : split(line.substr(1, line.size() - 2), '|'))
      row.push_back(cell.substr(1, cell.size() - 2));
    if (row.size() == cells) rows.push_back(std::move(row));
  }
  return rows;
}

// For example: 504 `ask-timeout`
std::string status_and_code(Problem problem) {
  return std::to_string(http_status(problem)) + " `" + std::string(problem_code(problem)) + "`";
}

TEST_CASE("the page of errors has the status and outcome of each error of a call") {
  const std::vector<Row> rows = rows_with(6);
  for (std::size_t i = 0; i < kErrorCodes; ++i) {
    const Error error(static_cast<ErrorCode>(i));
    const std::string name = "`" + std::string(error_name(error.code())) + "`";
    CAPTURE(name);
    const AskOutcome outcome = outcome_of(error);
    const auto row = std::ranges::find_if(
        rows, [&](const Row& cells) { return cells[0].find(name) != std::string::npos; });
    if (row == rows.end()) {
      CHECK_MESSAGE(outcome == AskOutcome::unknown, "add a row for this error");
      continue;
    }
    const std::string& handled = (*row)[4];
    CHECK((handled == "unknown") == (outcome == AskOutcome::unknown));
    if (outcome == AskOutcome::refused || outcome == AskOutcome::undelivered)
      CHECK(handled == "no");
    if (is_success_without_reply(error)) continue;
    const Problem problem = server::problem_of_ask(error).code();
    CHECK((*row)[1] == status_and_code(problem));
    CHECK((*row)[2] == std::to_string(exit_code(problem)));
  }
}

TEST_CASE("the page of errors has each problem, with its status and exit code") {
  std::vector<Row> rows = rows_with(3);
  for (const Row& row : rows_with(6)) rows.push_back({row[1], row[2]});
#define GOAKT_X(name, code, status, exit) Problem::name,
  for (const Problem problem : {GOAKT_PROBLEMS(GOAKT_X)}) {
#undef GOAKT_X
    const std::string text = status_and_code(problem);
    const auto row = std::ranges::find_if(
        rows, [&](const Row& cells) { return cells[0].find(text) != std::string::npos; });
    REQUIRE_MESSAGE(row != rows.end(), "add a row for " << text);
    CHECK_MESSAGE((*row)[1] == std::to_string(exit_code(problem)), text);
  }
}

}  // namespace
}  // namespace goakt::errors_page_test
