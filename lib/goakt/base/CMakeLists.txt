# Global: libgoakt links what its folders use.
find_package(fmt CONFIG REQUIRED GLOBAL)
find_package(nlohmann_json 3.11 CONFIG REQUIRED GLOBAL)
goakt_component(NAME base EXTERNAL fmt::fmt nlohmann_json::nlohmann_json
                PUBLIC_EXTERNAL tl::expected Threads::Threads)
