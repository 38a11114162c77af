#pragma once

#include "goakt/base/result.h"
#include "goakt/server/common/auth/tokens.h"

#include <string>
#include <vector>

namespace goakt::daemon {

// Edits the file that lists the bearer tokens of the admin API (the setting admin.token-file). Each
// change locks the directory and replaces the whole file, so no change is lost if several processes
// edit the file concurrently. Comments in the file are preserved.
class TokenFile {
 public:
  explicit TokenFile(std::string path) : path_(std::move(path)) {}

  // Returns an empty list if the file does not exist.
  [[nodiscard]] Result<std::vector<server::Token>> list() const;
  // Creates a token, adds its digest to the file and returns its secret, which is not stored.
  // Creates the file if it does not exist. Error: invalid_id if the name is invalid or taken.
  [[nodiscard]] Result<std::string> add(const server::Grant& grant, const std::string& name);
  // Error: invalid_id if there is no token of that name.
  [[nodiscard]] Status revoke(const std::string& name);

 private:
  std::string path_;
};

}  // namespace goakt::daemon
