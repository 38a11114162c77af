# Not a part of the target `product`, so that the demo does not wait for it.
add_executable(quota main.cc)
goakt_compile(quota goakt_runtime_pch)
target_link_libraries(quota PRIVATE goakt::daemon httplib::httplib)
