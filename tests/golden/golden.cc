#include "tests/golden/golden.h"

#include "tests/paths.h"
#include "tests/skip.h"

#include <atomic>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <fstream>

namespace golden {

namespace {

std::filesystem::path root() {
  const char* named = std::getenv("GOAKT_GOLDEN_DIR");
  return named != nullptr && *named != '\0' ? named : goakt::testing::source_path("tests/golden");
}

std::atomic<int> failures{0};

// Counts failed assertions, which doctest itself reports only at the end of a test case.
struct FailureCounter final : doctest::IReporter {
  explicit FailureCounter(const doctest::ContextOptions&) {}

  void log_assert(const doctest::AssertData& assertion) override {
    if (assertion.m_failed) ++failures;
  }

  void log_message(const doctest::MessageData& message) override {
    if ((message.m_severity & doctest::assertType::is_warn) == 0) ++failures;
  }

  void report_query(const doctest::QueryData&) override {}

  void test_run_start() override {}

  void test_run_end(const doctest::TestRunStats&) override {}

  void test_case_start(const doctest::TestCaseData&) override {}

  void test_case_reenter(const doctest::TestCaseData&) override {}

  void test_case_end(const doctest::CurrentTestCaseStats&) override {}

  void test_case_exception(const doctest::TestCaseException&) override {}

  void subcase_start(const doctest::SubcaseSignature&) override {}

  void subcase_end() override {}

  void test_case_skipped(const doctest::TestCaseData&) override {}
};

REGISTER_LISTENER("golden", 1, FailureCounter);

// Returns the beginning of the vector if it has no name.
std::string name_of(const Json& vector) {
  std::string name = vector.value("name", vector.value("id", std::string()));
  if (name.empty()) name = vector.dump().substr(0, 80);
  const std::string description = vector.value("desc", std::string());
  return description.empty() ? name : name + " (" + description + ")";
}

bool has_vectors(const std::filesystem::path& folder) {
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(folder, missing))
    if (entry.path().extension() == ".jsonl") return true;
  return false;
}

}  // namespace

bool is_own_copy() {
  return root() == goakt::testing::source_path("tests/golden");
}

std::vector<Json> load(const std::string& protocol, const std::string& file) {
  const auto folder = root() / protocol;
  if (!is_own_copy() && !has_vectors(folder))
    goakt::testing::skip("GOAKT_GOLDEN_DIR has no vectors of " + protocol);
  std::vector<Json> vectors;
  std::ifstream in(folder / file);
  for (std::string line; std::getline(in, line);) {
    if (line.empty()) continue;
    auto vector = Json::parse(line, nullptr, false);
    CHECK_MESSAGE(!vector.is_discarded(), protocol << "/" << file << ": not JSON: " << line);
    if (!vector.is_discarded()) vectors.push_back(std::move(vector));
  }
  std::cout << "golden " << protocol << "/" << file << ": ";
  if (vectors.empty()) {
    std::cout << "absent" << std::endl;
    CHECK_MESSAGE(!is_own_copy(), protocol << "/" << file << " has no vectors");
  } else {
    std::cout << vectors.size() << " vectors" << std::endl;
  }
  loaded() += static_cast<int>(vectors.size());
  return vectors;
}

Summary::~Summary() {
  std::cout << "golden " << what_ << ':';
  for (const auto& [kind, count] : counts_) std::cout << ' ' << kind << ' ' << count;
  if (!different_.empty()) std::cout << "; " << different_.size() << " differ:";
  for (const std::string& name : different_) std::cout << "\n  " << name;
  std::cout << std::endl;
}

void Summary::judge(const std::string& name, const std::function<void()>& checks) {
  INFO(name);
  const int failures_before = failures;
  try {
    checks();
  } catch (const doctest::detail::TestFailureException&) {
    // A failed REQUIRE, which has been reported already.
  } catch (const std::exception& error) {
    FAIL_CHECK("unexpected exception: " << error.what());
  }
  if (failures != failures_before) different_.push_back(name);
}

void Summary::judge(const Json& vector, const std::function<void()>& checks) {
  judge(name_of(vector), checks);
}

int Summary::of(const std::string& kind) const {
  const auto found = counts_.find(kind);
  return found == counts_.end() ? 0 : found->second;
}

void judge_each(const std::string& protocol, const std::string& file,
                const std::function<void(const Json& vector)>& checks) {
  Summary summary(protocol + "/" + file);
  for (const Json& vector : load(protocol, file)) {
    summary.judge(vector, [&] { checks(vector); });
    summary.add("judged");
  }
}

}  // namespace golden
