// Linked only into the static goaktctl, whose libraries from Debian run on other systems too.
#include <initializer_list>
#include <nss.h>
#include <unistd.h>

// Ignores /etc/nsswitch.conf. Only these services are built in, and the modules of another glibc
// can crash a static program.
[[gnu::constructor]] static void use_built_in_name_services() {
  __nss_configure_lookup("hosts", "files dns");
  for (const char* database : {"passwd", "group", "services"})
    __nss_configure_lookup(database, "files");
}

// Returns the system's certificate authorities. OpenSSL calls it unless SSL_CERT_FILE is set.
extern "C" const char* __wrap_X509_get_default_cert_file() {
  for (const char* file : {"/etc/ssl/certs/ca-certificates.crt",  // Debian, Ubuntu, Alpine, Arch
                           "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, RHEL
                           "/etc/ssl/ca-bundle.pem"}) {                          // SUSE
    if (::access(file, R_OK) == 0) return file;
  }
  return "/etc/ssl/cert.pem";
}
