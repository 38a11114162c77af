# The plugins that the tests of pytest load.
if(NOT BUILD_SHARED_LIBS)
  return()  # plugins need the shared library
endif()
add_subdirectory(plugin)
add_subdirectory(twin)
