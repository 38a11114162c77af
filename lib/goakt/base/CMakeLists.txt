find_package(LibArchive REQUIRED)
goakt_component(NAME base
                EXTERNAL fmt::fmt LibArchive::LibArchive nlohmann_json::nlohmann_json OpenSSL::Crypto
                PUBLIC_EXTERNAL tl::expected Threads::Threads)
