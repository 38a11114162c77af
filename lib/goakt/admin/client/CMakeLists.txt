find_package(nlohmann_json 3.11 CONFIG REQUIRED)
goakt_component(NAME admin/client NOT_IN_LIBRARY DEPENDS base problem backend/http
                EXTERNAL nlohmann_json::nlohmann_json)
