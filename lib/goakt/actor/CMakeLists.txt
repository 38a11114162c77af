# The core and its features are one target, so that the compiler can inline across them.
# docs/layers.txt orders the folders.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
goakt_component(NAME actor SOURCES ${sources} DEPENDS message problem state
                EXTERNAL protobuf::libprotobuf)
# An object file of its own, which the planted faults of tests/simulation/state can replace.
set_source_files_properties(durability/durability.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
