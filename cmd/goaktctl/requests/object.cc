#include "requests/object.h"

#include "exit_codes.h"

namespace goaktctl {

int get_object(Session& session, const Schema& schema, std::string_view target) {
  int exit = Exit::ok;
  const auto object = session.get(target, exit);
  if (object) session.out().object(schema, *object);
  return exit;
}

int post_object(Session& session, const Schema& schema, std::string_view target, const Json& body) {
  int exit = Exit::ok;
  const auto object = session.post(target, body, exit);
  if (object) session.out().object(schema, *object);
  return exit;
}

}  // namespace goaktctl
