goakt_add_plugin(NAME durable_plugin SOURCES plugin.cc located_throw.cc PROTOS durable.proto)
set_source_files_properties(located_throw.cc PROPERTIES COMPILE_OPTIONS -g1 SKIP_PRECOMPILE_HEADERS ON
                                                        SKIP_UNITY_BUILD_INCLUSION ON)
