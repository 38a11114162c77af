find_package(LibArchive REQUIRED)
find_library(GOAKT_CCTZ cctz REQUIRED)
find_library(GOAKT_LIBDW dw REQUIRED)
# goaktctl does not link these units, and so needs neither cctz nor libdw.
goakt_component(NAME base UNITS "formats/cron|formats/cron_parser|formats/zone" logging/stack_frame
                EXTERNAL ${GOAKT_CCTZ} ${GOAKT_LIBDW} fmt::fmt LibArchive::LibArchive
                         nlohmann_json::nlohmann_json OpenSSL::Crypto
                PUBLIC_EXTERNAL tl::expected Threads::Threads)
