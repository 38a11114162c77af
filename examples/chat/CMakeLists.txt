goakt_add_plugin(NAME chat SOURCES chat.cc PROTOS chat.proto)
# scripts/demo-chat and the tests that need it build it by name.
set_target_properties(chat PROPERTIES EXCLUDE_FROM_ALL ON)
