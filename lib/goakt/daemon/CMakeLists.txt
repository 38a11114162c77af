find_package(CLI11 CONFIG REQUIRED)
goakt_component(NAME daemon ON_LIBRARY DEPENDS base config node rest admin api
                EXTERNAL CLI11::CLI11 protobuf::libprotobuf ${CMAKE_DL_LIBS})
target_compile_definitions(goakt_daemon PRIVATE GOAKT_VERSION="${PROJECT_VERSION}")
# Option parsing is most of the compile time and none of the run time.
set_source_files_properties(command_line.cc PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:-O1>")
