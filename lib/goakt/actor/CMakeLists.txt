goakt_component(NAME actor DEPENDS message problem state EXTERNAL protobuf::libprotobuf)
# An object file of its own, which the planted faults of tests/simulation/state can replace.
set_source_files_properties(internal/durability.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
