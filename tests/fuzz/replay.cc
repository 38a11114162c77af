// Feeds a fuzz driver from files: each file of the corpus folder as it is, then with seeded
// mutations (bytes flipped, cut, doubled, or taken from another file), so that every test run also
// tries what nobody wrote.
//
//   test_fuzz --driver=NAME CORPUS [ROUNDS] [SEED]
//
// ROUNDS is a number of mutations, or of seconds as in "600s". An input that aborts is written to
// the file crash-input.

#include "tests/fuzz/driver.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <random>
#include <string>
#include <string_view>
#include <tuple>
#include <unistd.h>
#include <vector>

namespace {

std::string_view current_input;

void save_current_input(int) {
  constexpr std::string_view kNotice = "The input is in the file crash-input.\n";
  const int file = ::open("crash-input", O_WRONLY | O_CREAT | O_TRUNC, 0644);
  if (::write(file, current_input.data(), current_input.size()) >= 0)
    std::ignore = ::write(STDERR_FILENO, kNotice.data(), kNotice.size());
}

void feed(fuzz::Driver driver, const std::string& input) {
  // A copy of exact size on the heap: AddressSanitizer then sees reads past the end.
  const std::vector<std::uint8_t> bytes(input.begin(), input.end());
  current_input = input;
  driver(bytes.data(), bytes.size());
  current_input = {};
}

std::string mutate(std::string input, const std::string& other, std::mt19937_64& random) {
  const auto below = [&](std::size_t bound) { return bound == 0 ? 0 : random() % bound; };
  for (std::size_t changes = 1 + below(4); changes > 0; --changes) {
    const std::size_t at = below(input.size());
    switch (below(5)) {
      case 0:
        if (!input.empty()) input[at] = static_cast<char>(random());
        break;
      case 1:
        input.insert(at, 1, static_cast<char>(random()));
        break;
      case 2:
        input.erase(at, 1 + below(8));
        break;
      case 3:
        input.insert(at, other, below(other.size()), below(32));
        break;
      default:
        input.insert(at, input.substr(at, below(16)));
        break;
    }
  }
  return input;
}

}  // namespace

int main(int argc, char** argv) {
  const fuzz::Driver driver = fuzz::select_driver(argc, argv);
  if (argc < 3) {
    std::cerr << "usage: " << argv[0] << " --driver=NAME CORPUS [ROUNDS] [SEED]\n";
    return 2;
  }
  const std::uint64_t limit = argc > 3 ? std::strtoull(argv[3], nullptr, 10) : 2000;
  const bool is_timed = argc > 3 && std::string_view(argv[3]).ends_with('s');
  const std::uint64_t seed = argc > 4 ? std::strtoull(argv[4], nullptr, 10) : 1;

  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(argv[2])) {
    if (entry.is_regular_file()) files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  if (files.empty()) {
    std::cerr << argv[2] << " holds no inputs\n";
    return 1;
  }

  std::vector<std::string> inputs = {""};
  for (const auto& file : files) {
    std::ifstream stream(file, std::ios::binary);
    inputs.emplace_back(std::istreambuf_iterator<char>(stream), std::istreambuf_iterator<char>());
  }
  std::signal(SIGABRT, save_current_input);
  for (const std::string& input : inputs) feed(driver, input);

  std::mt19937_64 random(seed);
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(is_timed ? limit : 0);
  std::uint64_t rounds = 0;
  for (; is_timed ? std::chrono::steady_clock::now() < end : rounds < limit; ++rounds) {
    const std::string& input = inputs[random() % inputs.size()];
    const std::string& other = inputs[random() % inputs.size()];
    feed(driver, mutate(input, other, random));
  }
  std::cout << files.size() << " inputs and " << rounds << " mutations of them (seed " << seed
            << ")\n";
}
