# Decisions and data formats, without sockets, threads or clocks.
find_package(nlohmann_json 3.11 CONFIG REQUIRED GLOBAL)
goakt_component(NAME cluster/core DEPENDS base problem wire EXTERNAL nlohmann_json::nlohmann_json)
