# Runs protocol cores on virtual time (world.h).
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_library(goakt_simulation OBJECT ${sources} membership/member_machine.cc)
goakt_warnings(goakt_simulation)
target_include_directories(goakt_simulation PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/lib)
target_link_libraries(goakt_simulation PRIVATE goakt_gossip goakt_cluster_core)

# The program test_sim_NAME of `sources`, and the test sim.NAME. LINK: components, ARGS: of the test.
macro(goakt_simulation name)
  cmake_parse_arguments(arg "" "" "LINK;ARGS" ${ARGN})
  add_library(goakt_simulation_${name} OBJECT ${sources})
  goakt_warnings(goakt_simulation_${name})
  target_include_directories(goakt_simulation_${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(goakt_simulation_${name} PRIVATE goakt_gossip goakt_cluster_core)
  set(objects $<TARGET_OBJECTS:goakt_simulation> $<TARGET_OBJECTS:goakt_simulation_${name}>)
  goakt_test(NAME sim.${name} NO_MAIN SOURCES ${objects} LINK ${arg_LINK} ARGS ${arg_ARGS}
             TIMEOUT 300)
endmacro()

# Planted faults show that the simulation detects errors. Each of these tests runs the protocol core
# with one deliberate fault, and passes if the simulation reports a violation.
#
# One program contains all faults of a simulation. It is built from a copy of the core in which the
# code `from` is replaced by a choice between `to` and `from`, which the option --fault makes at run
# time. Both must be expressions of the same type. `source` is relative to lib/goakt; `seed` is a
# seed that reveals the fault soon. Further arguments are options of the simulation.
macro(goakt_planted_fault name source seed from to)
  get_property(text GLOBAL PROPERTY GOAKT_FAULTY_${source})
  if(NOT text)
    file(READ ${PROJECT_SOURCE_DIR}/lib/goakt/${source} text)
  endif()
  string(FIND "${text}" "${from}" place)
  if(place EQUAL -1)
    message(FATAL_ERROR "planted fault ${name}: ${source} does not contain: ${from}")
  endif()
  string(REPLACE "${from}" "(sim::has_fault(\"${name}\") ? (${to}) : (${from}))" text "${text}")
  set_property(GLOBAL PROPERTY GOAKT_FAULTY_${source} "${text}")
  list(APPEND faults ${name}=${seed})
  set(options_of_${name} ${ARGN})
endmacro()

# The library faulty_NAME: the sources of FOLDERS, with the faults of all simulations, and LINK.
function(goakt_faulty_core name)
  cmake_parse_arguments(arg "" "" "FOLDERS;LINK" ${ARGN})
  set(lib ${PROJECT_SOURCE_DIR}/lib/goakt)
  list(TRANSFORM arg_FOLDERS REPLACE ".+" "${lib}/\\0/*.cc")
  file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${lib} ${arg_FOLDERS})
  add_library(faulty_${name} OBJECT)
  foreach(source IN LISTS sources)
    set(file ${lib}/${source})
    get_property(text GLOBAL PROPERTY GOAKT_FAULTY_${source})
    if(text)
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
      set(file ${CMAKE_CURRENT_BINARY_DIR}/faulty/${source})
      file(CONFIGURE OUTPUT ${file} @ONLY
           CONTENT "#include \"tests/simulation/planted_fault.h\"\n${text}")
    endif()
    target_sources(faulty_${name} PRIVATE ${file})
  endforeach()
  goakt_warnings(faulty_${name})
  target_include_directories(faulty_${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(faulty_${name} PUBLIC goakt_base ${arg_LINK})
endfunction()

# The program test_sim_NAME_faults, and a test for each fault so far. The program is built from
# `objects` and LINK, which names the faulty cores.
macro(goakt_fault_tests name)
  cmake_parse_arguments(arg "" "" "LINK" ${ARGN})
  add_executable(test_sim_${name}_faults ${objects})
  target_link_libraries(test_sim_${name}_faults PRIVATE ${arg_LINK})
  set_target_properties(test_sim_${name}_faults PROPERTIES
                        RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
  foreach(fault IN LISTS faults)
    string(REGEX MATCH "(.*)=(.*)" _ ${fault})
    add_test(NAME sim.${name}.fault.${CMAKE_MATCH_1}
             COMMAND test_sim_${name}_faults --fault ${CMAKE_MATCH_1} --from ${CMAKE_MATCH_2}
                     --sweep 300 --expect-violation ${options_of_${CMAKE_MATCH_1}})
    goakt_test_properties(sim.${name}.fault.${CMAKE_MATCH_1} "" FALSE 300)
  endforeach()
endmacro()

add_subdirectory(datacenters)
add_subdirectory(failover)
add_subdirectory(map)
add_subdirectory(membership)
add_subdirectory(moves)
add_subdirectory(names)

goakt_faulty_core(cluster FOLDERS cluster/core
                  LINK goakt_gossip goakt_wire nlohmann_json::nlohmann_json)
goakt_faulty_core(datacenter FOLDERS datacenter/core LINK goakt_controlplane goakt_wire)
goakt_faulty_core(dmap FOLDERS dmap dmap/internal
                  LINK goakt_gossip nlohmann_json::nlohmann_json ${GOAKT_RE2})
goakt_faulty_core(gossip FOLDERS gossip LINK OpenSSL::Crypto)
