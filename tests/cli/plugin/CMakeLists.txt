goakt_add_plugin(NAME cli_plugin SOURCES plugin.cc PROTOS cli_ping.proto)
target_include_directories(cli_plugin PRIVATE ${PROJECT_SOURCE_DIR})
