find_package(OpenSSL REQUIRED)
find_library(CJOSE_LIBRARY cjose REQUIRED)
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
goakt_component(NAME rest ON_LIBRARY DEPENDS base backend/http config net httpd actor stream/refs node observe
                SOURCES ${sources} EXTERNAL ${CJOSE_LIBRARY} fmt::fmt OpenSSL::SSL Threads::Threads)
