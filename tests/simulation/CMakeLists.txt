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
  if(NOT DEFINED text_of_${source})
    file(READ ${PROJECT_SOURCE_DIR}/lib/goakt/${source} text_of_${source})
  endif()
  string(FIND "${text_of_${source}}" "${from}" place)
  if(place EQUAL -1)
    message(FATAL_ERROR "planted fault ${name}: ${source} does not contain: ${from}")
  endif()
  string(REPLACE "${from}" "(sim::has_fault(\"${name}\") ? (${to}) : (${from}))"
                 text_of_${source} "${text_of_${source}}")
  list(APPEND faulty_sources ${source})
  list(APPEND faults ${name}=${seed})
  set(options_of_${name} ${ARGN})
endmacro()

# The program test_sim_NAME_faults, and a test for each fault so far. The program is built from
# `objects`, all sources of FOLDERS and SOURCES, with the faults, and LINK.
macro(goakt_fault_tests name)
  cmake_parse_arguments(arg "" "" "FOLDERS;SOURCES;LINK" ${ARGN})
  set(lib ${PROJECT_SOURCE_DIR}/lib/goakt)
  set(core_sources ${arg_SOURCES})
  foreach(folder IN LISTS arg_FOLDERS)
    file(GLOB found CONFIGURE_DEPENDS RELATIVE ${lib} ${lib}/${folder}/*.cc)
    list(APPEND core_sources ${found})
  endforeach()
  list(REMOVE_DUPLICATES faulty_sources)
  list(REMOVE_ITEM core_sources ${faulty_sources})
  list(TRANSFORM core_sources PREPEND ${lib}/)
  foreach(source IN LISTS faulty_sources)
    set(copy ${CMAKE_CURRENT_BINARY_DIR}/faulty/${source})
    file(CONFIGURE OUTPUT ${copy} @ONLY
         CONTENT "#include \"tests/simulation/planted_fault.h\"\n${text_of_${source}}")
    list(APPEND core_sources ${copy})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${lib}/${source})
  endforeach()

  add_executable(test_sim_${name}_faults ${objects} ${core_sources})
  goakt_warnings(test_sim_${name}_faults)
  target_include_directories(test_sim_${name}_faults PRIVATE ${PROJECT_SOURCE_DIR}
                                                             ${PROJECT_SOURCE_DIR}/lib)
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
