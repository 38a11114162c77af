#include "goakt/server/common/tls.h"

#include "goakt/node/remoting.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/auth/tokens.h"
#include "tests/unit/server/admin/running_node.h"

#include <httplib.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <arpa/inet.h>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sys/socket.h>
#include <unistd.h>

namespace tls_test {

using namespace goakt;
using namespace goakt::admin;

namespace {

// A key and a certificate for it, signed by itself or by another.
class Identity {
 public:
  explicit Identity(const char* name, const Identity* issuer = nullptr)
      : key_(EVP_EC_gen("P-256")), certificate_(X509_new()) {
    const bool is_authority = issuer == nullptr;
    X509_set_version(certificate_, 2);
    ASN1_INTEGER_set(X509_get_serialNumber(certificate_), is_authority ? 1 : 2);
    X509_gmtime_adj(X509_getm_notBefore(certificate_), -3600);
    X509_gmtime_adj(X509_getm_notAfter(certificate_), 3600);
    X509_set_pubkey(certificate_, key_);
    X509_NAME* subject = X509_get_subject_name(certificate_);
    X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC,
                               reinterpret_cast<const unsigned char*>(name), -1, -1, 0);
    const Identity& signer = is_authority ? *this : *issuer;
    X509_set_issuer_name(certificate_, X509_get_subject_name(signer.certificate_));
    if (is_authority) {
      X509_EXTENSION* basic =
          X509V3_EXT_conf_nid(nullptr, nullptr, NID_basic_constraints, "critical,CA:TRUE");
      X509_add_ext(certificate_, basic, -1);
      X509_EXTENSION_free(basic);
    }
    X509_sign(certificate_, signer.key_, EVP_sha256());
  }

  ~Identity() {
    X509_free(certificate_);
    EVP_PKEY_free(key_);
  }

  Identity(const Identity&) = delete;
  Identity& operator=(const Identity&) = delete;

  void write(const std::string& certificate, const std::string& key) const {
    std::FILE* file = std::fopen(certificate.c_str(), "w");
    PEM_write_X509(file, certificate_);
    std::fclose(file);
    file = std::fopen(key.c_str(), "w");
    PEM_write_PrivateKey(file, key_, nullptr, nullptr, 0, nullptr, nullptr);
    std::fclose(file);
  }

 private:
  EVP_PKEY* key_;
  X509* certificate_;
};

struct Files {
  Files() {
    authority.write(folder / "ca.pem", folder / "ca.key");
    Identity("localhost", &authority).write(folder / "node.pem", folder / "node.key");
    Identity("ops-7", &authority).write(folder / "ops.pem", folder / "ops.key");
    const Identity stranger("ops-stranger");
    stranger.write(folder / "stranger.pem", folder / "stranger.key");
  }

  ScratchFolder folder;
  Identity authority{"test authority"};
};

int port_of(const std::string& url) {
  return std::stoi(url.substr(url.rfind(':') + 1));
}

// The common name of the certificate that the server on this port presents.
std::string certificate_name(int port) {
  SSL_CTX* const context = SSL_CTX_new(TLS_client_method());
  BIO* const connection = BIO_new_ssl_connect(context);
  BIO_set_conn_hostname(connection, ("127.0.0.1:" + std::to_string(port)).c_str());
  std::string name = "no TLS";
  if (BIO_do_connect(connection) == 1) {
    SSL* ssl = nullptr;
    BIO_get_ssl(connection, &ssl);
    X509* const certificate = SSL_get1_peer_certificate(ssl);
    char text[64] = "";
    X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName, text,
                              sizeof text);
    X509_free(certificate);
    name = text;
  }
  BIO_free_all(connection);
  SSL_CTX_free(context);
  return name;
}

}  // namespace

TEST_CASE("a client certificate determines the role, and one of an unknown authority is rejected") {
  const Files files;
  Running running({{"admin.tls.cert", files.folder / "node.pem"},
                   {"admin.tls.key", files.folder / "node.key"},
                   {"admin.tls.client-ca", files.folder / "ca.pem"},
                   {"admin.tls.roles", "CN=ops-*:operator"}});
  const std::string url = running.service().urls().at(1);
  REQUIRE(url.starts_with("https://127.0.0.1:"));
  const int port = port_of(url);
  const std::string spawn = R"({"name":"a","kind":"test.quiet"})";

  httplib::SSLClient nobody("127.0.0.1", port);
  nobody.enable_server_certificate_verification(false);
  nobody.set_keep_alive(true);
  for (int i = 0; i < 3; ++i) {  // on one connection
    const auto look = nobody.Get("/livez");
    REQUIRE(look);
    CHECK(look->status == 200);
  }
  CHECK(nobody.Get("/v1/actors")->status == 401);
  CHECK(nobody.Post("/v1/actors", spawn, "application/json")->status == 401);

  httplib::SSLClient ops("127.0.0.1", port, files.folder / "ops.pem", files.folder / "ops.key");
  ops.set_ca_cert_path((files.folder / "ca.pem").c_str());
  ops.enable_server_certificate_verification(false);
  const auto made = ops.Post("/v1/actors", spawn, "application/json");
  REQUIRE(made);
  CHECK(made->status == 201);
  const auto large = ops.Get("/v1/openapi.yaml");
  REQUIRE(large);
  CHECK(large->body.size() > 30'000);

  httplib::SSLClient stranger("127.0.0.1", port, files.folder / "stranger.pem",
                              files.folder / "stranger.key");
  stranger.enable_server_certificate_verification(false);
  CHECK(!stranger.Get("/v1/version"));

  // A client without TLS gets no response and does not affect others.
  httplib::Client plain("127.0.0.1", port);
  CHECK(!plain.Get("/v1/version"));
  CHECK(nobody.Get("/livez")->status == 200);

  // A reload that cannot read the files keeps the old certificates.
  auto socket = running.by_socket();
  CHECK(status_of(socket, post("/v1/nodes/self/reload", "")) == 200);
  std::filesystem::remove(files.folder / "node.key");
  CHECK(status_of(socket, post("/v1/nodes/self/reload", "")) == 422);
  httplib::SSLClient again("127.0.0.1", port);
  again.enable_server_certificate_verification(false);
  CHECK(again.Get("/livez"));
}

TEST_CASE("clients that do not finish their TLS handshakes keep nobody out") {
  const Files files;
  Running running({{"admin.tls.cert", files.folder / "node.pem"},
                   {"admin.tls.key", files.folder / "node.key"}});
  const int port = port_of(running.service().urls().at(1));
  std::vector<int> silent;
  for (int i = 0; i < 100; ++i) {
    silent.push_back(::socket(AF_INET, SOCK_STREAM, 0));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(static_cast<std::uint16_t>(port));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    REQUIRE(::connect(silent.back(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
    ::send(silent.back(), "\x16", 1, MSG_NOSIGNAL);
  }
  httplib::SSLClient late("127.0.0.1", port);
  late.enable_server_certificate_verification(false);
  CHECK(late.Get("/livez"));
  for (const int client : silent) ::close(client);
}

TEST_CASE("a dry run of a reload leaves the certificates between nodes as they are") {
  const Files files;
  const std::string gossip_port =
      std::to_string(free_port().local().port());  // closed at once, to find a free port
  Running running({{"remoting.enabled", "true"},
                   {"remoting.bind", "127.0.0.1"},
                   {"remoting.port", "0"},
                   {"cluster.enabled", "true"},
                   {"cluster.discovery-port", gossip_port},
                   {"discovery.static.hosts", "127.0.0.1:" + gossip_port},
                   {"tls.cert", files.folder / "node.pem"},
                   {"tls.key", files.folder / "node.key"},
                   {"tls.ca", files.folder / "ca.pem"}});
  const int ports[] = {std::stoi(gossip_port), running.node().remoting()->port()};
  Identity("renewed", &files.authority).write(files.folder / "node.pem", files.folder / "node.key");
  auto socket = running.by_socket();
  REQUIRE(status_of(socket, post("/v1/nodes/self/reload?dryRun=true", "")) == 200);
  for (const int port : ports) CHECK(certificate_name(port) == "localhost");
  REQUIRE(status_of(socket, post("/v1/nodes/self/reload", "")) == 200);
  for (const int port : ports) CHECK(certificate_name(port) == "renewed");
}

TEST_CASE("a reload that one part of the node refuses changes nothing in the others") {
  const Files files;
  const std::string tokens = files.folder / "tokens";
  std::ofstream(tokens) << token_line({{Role::viewer}, "old", sha256("old-secret")}) << "\n";
  Running running({{"admin.token-file", tokens},
                   {"remoting.enabled", "true"},
                   {"remoting.bind", "127.0.0.1"},
                   {"remoting.port", "0"},
                   {"tls.cert", files.folder / "node.pem"},
                   {"tls.key", files.folder / "node.key"},
                   {"tls.ca", files.folder / "ca.pem"}});
  auto socket = running.by_socket();
  auto port = running.by_port();
  const auto with_new_token = with_header(get("/v1/actors"), "Authorization", "Bearer new-secret");
  std::ofstream(tokens) << token_line({{Role::viewer}, "new", sha256("new-secret")}) << "\n";
  std::filesystem::rename(files.folder / "node.key", files.folder / "away.key");
  CHECK(status_of(socket, post("/v1/nodes/self/reload", "")) == 422);
  CHECK(status_of(port, with_new_token) == 401);
  std::filesystem::rename(files.folder / "away.key", files.folder / "node.key");
  CHECK(status_of(socket, post("/v1/nodes/self/reload", "")) == 200);
  CHECK(status_of(port, with_new_token) == 200);
}

}  // namespace tls_test
