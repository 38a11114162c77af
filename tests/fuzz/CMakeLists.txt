# One program has all drivers (README.md). Its tests replay each corpus.
if(GOAKT_SANITIZE MATCHES fuzzer)
  set(main libfuzzer.cc)
else()
  set(main replay.cc)
endif()
# The drivers need internals of the runtime, so the HTTP APIs are linked without libgoakt.
goakt_test_program(NAME test_fuzz OWN_MAIN SOURCES *_fuzz.cc amplify.cc budget.cc ports.cc round_trip.cc ${main}
                   $<TARGET_OBJECTS:goakt_admin> $<TARGET_OBJECTS:goakt_api> $<TARGET_OBJECTS:goakt_rest>
                   $<TARGET_OBJECTS:goakt_httpd>
                   LINK adapters node archive fmt::fmt protobuf::libprotobuf OpenSSL::SSL ${GOAKT_RE2})
target_link_libraries(test_fuzz PRIVATE ${CJOSE_LIBRARY})

file(GLOB drivers CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_fuzz.cc)
list(TRANSFORM drivers REPLACE "_fuzz[.]cc$" "")
foreach(driver IN LISTS drivers)
  if(main STREQUAL libfuzzer.cc)
    set(rounds -runs=0)
  elseif(driver STREQUAL config)
    set(rounds 500)
  elseif(driver MATCHES _port$)
    set(rounds 200)
  else()
    set(rounds 2000)
  endif()
  goakt_command_test(NAME fuzz.${driver}
                     COMMAND test_fuzz --driver=${driver} ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${driver} ${rounds})
endforeach()
