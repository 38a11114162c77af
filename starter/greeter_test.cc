#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include "greeter.h"

#include <goakt/testkit/testkit.h>

#include <doctest/doctest.h>

TEST_CASE("a greeter remembers the visits after a crash") {
  goakt::TestKit kit;
  kit.register_grain<Greeter>({}, goakt::Configured(HelloSettings{.greeting = "Hi"}));
  const goakt::GrainId ada("greeter", "ada");
  CHECK(kit.ask<hello::Greeting>(ada, hello::Greet()).text() == "Hi, ada!");
  kit.crash(ada);
  CHECK(kit.ask<hello::Greeting>(ada, hello::Greet()).visits() == 2);
}
