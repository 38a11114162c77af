# One program has all drivers (README.md). Its tests replay each corpus.
if(GOAKT_SANITIZE MATCHES fuzzer)
  set(main libfuzzer.cc)
else()
  set(main replay.cc)
endif()
goakt_test_program(NAME test_fuzz OWN_MAIN SOURCES *_fuzz.cc amplify.cc budget.cc ports.cc round_trip.cc ${main}
                   LINK ctl adapters server testkit fmt::fmt OpenSSL::SSL)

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
