# What members know about each other, and the split-brain resolver.
find_package(nlohmann_json 3.11 CONFIG REQUIRED GLOBAL)
goakt_component(NAME cluster/members DEPENDS cluster/store EXTERNAL nlohmann_json::nlohmann_json)
