goakt_component(NAME testkit PCH goakt_runtime_pch DEPENDS node EXTERNAL protobuf::libprotobuf)

goakt_library(NAME testkit FILE goakt-testkit COMPONENTS testkit)
target_link_libraries(goakt_testkit_library PUBLIC goakt::goakt)
