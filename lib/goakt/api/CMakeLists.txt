goakt_component(NAME api ON_LIBRARY DEPENDS base config net httpd actor node observe rest
                EXTERNAL protobuf::libprotobuf)
target_compile_definitions(goakt_api PRIVATE GOAKT_VERSION="${PROJECT_VERSION}")
