#include "goakt/base/formats/safe_text.h"

#include "goakt/base/logging/log_format.h"

#include <doctest/doctest.h>

#include <string>

namespace safe_text_test {

using namespace goakt;

TEST_CASE("invalid UTF-8 is not printable") {
  CHECK(printable("\x9b \xc0\x9b grün\n\r\xe2\x80.", "\n") == "? ?? grün\n???.");
}

TEST_CASE("credentials are recognized by their form") {
  CHECK(mask_credentials("nats://a:1,nats://t0ken@b") == "nats://a:1,nats://<masked>@b");
  CHECK(mask_credentials("x://u:a/b@c@h?apiKey=1&n=2") == "x://<masked>@h?apiKey=<masked>&n=2");
  CHECK(mask_credentials("h;Password='a b' n=2") == "h;Password='<masked>' n=2");
  CHECK(mask_credentials("PASSWORD = a n=2") == "PASSWORD = <masked> n=2");
  CHECK(mask_credentials(R"({"password":"$a b","token": "c"})") ==
        R"({"password":"<masked>","token": "<masked>"})");
  CHECK(mask_credentials(R"(file "token": not found)") == R"(file "token": not found)");
  CHECK(mask_credentials("bad eyJ" + std::string(50, 'a') + ".b.c") == "bad <masked>");
  for (const char* text :
       {"", "goakt://shop@10.0.0.1:3321/a", "https://h/jwk/me@example.com", "KEY=VALUE",
        "token-file=a token=", "cart/token=1", "http://[USER:PASSWORD@]HOST", "x://<masked>@h"})
    CHECK(mask_credentials(text) == text);
}

TEST_CASE("credentials are recognized in headers and after a colon") {
  CHECK(mask_credentials("Authorization: Bearer sk_live_x is bad") ==
        "Authorization: Bearer <masked> is bad");
  CHECK(mask_credentials("authorization=basic dTpw") == "authorization=basic <masked>");
  CHECK(mask_credentials(R"({"Authorization":"Bearer x"})") ==
        R"({"Authorization":"Bearer <masked>"})");
  CHECK(mask_credentials("api_key=x n=2 AccessKey=y") == "api_key=<masked> n=2 AccessKey=<masked>");
  CHECK(mask_credentials("password: x") == "password: <masked>");
  CHECK(mask_credentials("X-Api-Key: x\nsecret: 'a b' c") ==
        "X-Api-Key: <masked>\nsecret: '<masked>' c");
  CHECK(mask_credentials("the token: a1b2 has expired") == "the token: <masked> has expired");
  for (const char* text :
       {"token: expired", "authorization: denied", "token: 401 Unauthorized",
        "unexpected token: '}'", "token: /run/1 is empty", "etcd.password: cannot be read",
        "password: ", "cart/secret: gone", "key: a1", "Idempotency-Key: a1",
        "send Authorization: Bearer TOKEN, or a certificate", "Authorization: Bearer <masked>",
        "Authorization: Bearer "})
    CHECK(mask_credentials(text) == text);
}

TEST_CASE("a name that is masked in a text is also that of a credential") {
  for (const std::string name : {"pwd", "passphrase", "private_key", "jwt", "session"}) {
    CHECK(is_credential_name(name));
    CHECK(mask_credentials("?" + name + "=x") == "?" + name + "=<masked>");
  }
}

TEST_CASE("a line of the log has neither control characters nor credentials") {
  const char* const text = "\xc2\x9b\u2028 http://u:hunter2@h";
  const LogField fields[] = {{"error", text}, {"query", "token='&force=true"}};
  LogRecord record;
  record.message = text;
  record.fields = fields;
  for (const LogFormat format : {LogFormat::text, LogFormat::json}) {
    std::string line;
    format_log(record, format, line);
    CHECK(printable(line) == line);
    CHECK(line.find("force=true") != std::string::npos);
    CHECK(line.find("hunter2") == std::string::npos);
    CHECK(line.find("\\u009b\\u2028 http://<masked>@h") != std::string::npos);
  }
}

}  // namespace safe_text_test
