find_package(LibArchive REQUIRED)
find_library(GOAKT_BOOST_URL boost_url REQUIRED)
find_library(GOAKT_CCTZ cctz REQUIRED)
find_library(GOAKT_LIBDW dw REQUIRED)
find_library(GOAKT_UTF8PROC utf8proc REQUIRED)
# goaktctl does not link the first two units, and so needs no libdw. Only the third includes Boost.
goakt_component(NAME base UNITS "formats/cron|formats/cron_parser|formats/zone" logging/stack_frame
                                "host_port|formats/percent_encoding|formats/server_url"
                EXTERNAL ${GOAKT_BOOST_URL} ${GOAKT_CCTZ} ${GOAKT_LIBDW} ${GOAKT_UTF8PROC} Boost::headers fmt::fmt
                         LibArchive::LibArchive nlohmann_json::nlohmann_json OpenSSL::Crypto
                PUBLIC_EXTERNAL tl::expected Threads::Threads)
