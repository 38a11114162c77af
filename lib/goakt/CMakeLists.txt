find_package(Boost 1.81 CONFIG REQUIRED)  # Asio of 1.74 lacks what net/ needs
find_package(CURL 7.87 REQUIRED)
find_package(fmt CONFIG REQUIRED)
find_package(nlohmann_json 3.11 CONFIG REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(PkgConfig REQUIRED)
find_package(ZLIB REQUIRED)
find_library(GOAKT_RE2 re2 REQUIRED)
find_package(httplib CONFIG QUIET)
if(NOT httplib_FOUND)  # Debian has no CMake package for it.
  pkg_check_modules(cpp-httplib REQUIRED IMPORTED_TARGET GLOBAL cpp-httplib)
  add_library(httplib::httplib ALIAS PkgConfig::cpp-httplib)
endif()

# For plugins, and for the folders that are built on actors.
goakt_precompiled_header(goakt_runtime_pch ${GOAKT_PRECOMPILED_HEADERS})
target_link_libraries(goakt_runtime_pch PRIVATE goakt_base)

# Each folder uses only those before it (docs/layers.txt).
set(runtime base config net actor durable stream remote cluster plugin node)
goakt_add_subdirectories(${runtime} server testkit)

goakt_library(NAME goakt FILE goakt COMPONENTS ${runtime})
goakt_library_headers()
