# Global: libgoakt links what its folders use.
find_package(fmt CONFIG REQUIRED GLOBAL)
find_package(nlohmann_json 3.11 CONFIG REQUIRED GLOBAL)
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
goakt_component(NAME base SOURCES ${sources} EXTERNAL fmt::fmt nlohmann_json::nlohmann_json
                PUBLIC_EXTERNAL tl::expected Threads::Threads)
