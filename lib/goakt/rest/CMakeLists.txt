find_package(OpenSSL REQUIRED)
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
goakt_component(NAME rest ON_LIBRARY DEPENDS base config net httpd actor node observe
                SOURCES ${sources} EXTERNAL fmt::fmt OpenSSL::SSL Threads::Threads)
