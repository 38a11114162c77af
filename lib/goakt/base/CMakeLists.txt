find_package(LibArchive REQUIRED)
find_library(GOAKT_CCTZ cctz REQUIRED)
# goaktctl does not link this unit, and so needs no cctz.
goakt_component(NAME base UNITS "formats/cron|formats/cron_parser|formats/zone"
                EXTERNAL ${GOAKT_CCTZ} fmt::fmt LibArchive::LibArchive nlohmann_json::nlohmann_json OpenSSL::Crypto
                PUBLIC_EXTERNAL tl::expected Threads::Threads)
