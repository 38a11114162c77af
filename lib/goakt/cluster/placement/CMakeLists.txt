# The choice of a node, moves, and the relocation after a failure.
goakt_component(NAME cluster/placement DEPENDS cluster/names cluster/go problem
                EXTERNAL nlohmann_json::nlohmann_json)
