# The core and its features are one target. docs/layers.txt orders their folders.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
goakt_component(NAME actor SOURCES ${sources} DEPENDS message problem state
                EXTERNAL protobuf::libprotobuf)
# In a unity build the core is one translation unit, so that the path of a message can be inlined.
file(GLOB core CONFIGURE_DEPENDS *.cc internal/*.cc internal/*/*.cc)
set_target_properties(goakt_actor PROPERTIES UNITY_BUILD_MODE GROUP)
set_source_files_properties(${sources} PROPERTIES UNITY_GROUP features)
set_source_files_properties(${core} PROPERTIES UNITY_GROUP core)
# Object files of their own, which the planted faults of tests/simulation/state can replace.
set_source_files_properties(activities/activity_kind.cc activities/grain_activities.cc durability/durability.cc
                            durability/request_id.cc projections/feed_follower.cc
                            PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
