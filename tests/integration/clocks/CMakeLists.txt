# libfaketime and the sanitizers replace the same functions.
if(NOT GOAKT_SANITIZE)
  goakt_integration_test(clocks 600)
endif()
