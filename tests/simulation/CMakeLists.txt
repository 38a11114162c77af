# Runs protocol cores on virtual time (world.h).
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_library(goakt_simulation OBJECT ${sources} membership/member_machine.cc)
goakt_compile(goakt_simulation)
target_include_directories(goakt_simulation PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/lib)
target_link_libraries(goakt_simulation PRIVATE goakt_gossip goakt_cluster_members)

# The logic above the connections to etcd, which names/store.h replaces.
set(etcd_logic cluster/store/io/etcd_store.cc cluster/store/io/shared_leases.cc net/etcd/watch_cursor.cc)
list(TRANSFORM etcd_logic PREPEND ${PROJECT_SOURCE_DIR}/lib/goakt/ OUTPUT_VARIABLE sources)
add_library(goakt_simulation_etcd STATIC ${sources})
goakt_compile(goakt_simulation_etcd)
target_link_libraries(goakt_simulation_etcd PRIVATE goakt_cluster_store)

# The server behind them, which the test kit has too.
set(etcd_model ${PROJECT_SOURCE_DIR}/lib/goakt/testkit/cluster/etcd_model.cc)

# A test that runs the simulation for a number of seeds, with further options. Under sanitizers it is
# about fifteen times slower, so it takes a tenth of the seeds. The long test TEST.fresh takes other
# seeds in each run.
function(goakt_sweep test simulation seeds)
  if(GOAKT_SANITIZE)
    math(EXPR seeds "(${seeds} + 9) / 10")
  endif()
  goakt_command_test(NAME ${test} COMMAND test_sim_${simulation} --sweep ${seeds} ${ARGN})
  goakt_command_test(NAME ${test}.fresh LONG COMMAND test_sim_${simulation} --sweep ${seeds} ${ARGN} --fresh)
endfunction()

# The program test_sim_NAME of `sources`, and the test sim.NAME. LINK: components. SWEEP: the number of
# seeds, and further options.
macro(goakt_simulation name)
  cmake_parse_arguments(arg "" "" "LINK;SWEEP" ${ARGN})
  add_library(goakt_simulation_${name} OBJECT ${sources})
  goakt_compile(goakt_simulation_${name})
  target_include_directories(goakt_simulation_${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(goakt_simulation_${name} PRIVATE goakt_gossip goakt_cluster_members)
  set(objects $<TARGET_OBJECTS:goakt_simulation> $<TARGET_OBJECTS:goakt_simulation_${name}>)
  add_executable(test_sim_${name} ${objects})
  goakt_link(test_sim_${name} ${arg_LINK})
  goakt_sweep(sim.${name} ${name} ${arg_SWEEP})
endmacro()

# Planted faults show that the simulation detects errors. Each of these tests runs the protocol core
# with one deliberate fault, and passes if the simulation reports a violation.
#
# One program contains all faults of a simulation. It is built from a copy of the core in which the
# code `from` is replaced by a choice between `to` and `from`, which the option --fault makes at run
# time. Both must be expressions of the same type. `source` is relative to lib/goakt; Further
# arguments are options of the simulation. A sweep of 1,000 seeds must find the fault.
macro(goakt_planted_fault name source from to)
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
  list(APPEND faults ${name})
  set(options_of_${name} ${ARGN})
endmacro()

# The library faulty_NAME: SOURCES and those of FOLDERS, with the faults of all simulations, and LINK.
function(goakt_faulty_core name)
  cmake_parse_arguments(arg "" "" "FOLDERS;SOURCES;LINK" ${ARGN})
  set(lib ${PROJECT_SOURCE_DIR}/lib/goakt)
  set(sources "")
  if(arg_FOLDERS)
    list(TRANSFORM arg_FOLDERS REPLACE ".+" "${lib}/\\0/*.cc")
    file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${lib} ${arg_FOLDERS})
  endif()
  add_library(faulty_${name} OBJECT EXCLUDE_FROM_ALL)
  foreach(source IN LISTS sources arg_SOURCES)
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
  goakt_compile(faulty_${name})
  target_include_directories(faulty_${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(faulty_${name} PUBLIC goakt_base ${arg_LINK})
endfunction()

# The program test_sim_NAME_faults, and a test for each fault so far. The program is built from
# `objects` and LINK, which names the faulty cores.
macro(goakt_fault_tests name)
  cmake_parse_arguments(arg "" "" "LINK" ${ARGN})
  add_executable(test_sim_${name}_faults EXCLUDE_FROM_ALL ${objects})
  add_dependencies(planted_faults test_sim_${name}_faults)
  target_link_libraries(test_sim_${name}_faults PRIVATE ${arg_LINK})
  foreach(fault IN LISTS faults)
    goakt_command_test(NAME sim.${name}.fault.${fault} LONG
             COMMAND test_sim_${name}_faults --fault ${fault} --sweep 1000 --expect-violation
                     ${options_of_${fault}})
  endforeach()
endmacro()

add_custom_target(planted_faults)
add_subdirectory(data)
add_subdirectory(datacenters)
add_subdirectory(delivery)
add_subdirectory(failover)
add_subdirectory(map)
add_subdirectory(membership)
add_subdirectory(moves)
add_subdirectory(names)
add_subdirectory(nodes)
add_subdirectory(state)
add_subdirectory(values)

goakt_faulty_core(cluster FOLDERS cluster/store cluster/members cluster/names cluster/go cluster/placement
                  SOURCES ${etcd_logic} LINK goakt_gossip goakt_wire nlohmann_json::nlohmann_json)
goakt_faulty_core(data FOLDERS data/core LINK goakt_wire fmt::fmt protobuf::libprotobuf)
goakt_faulty_core(datacenter FOLDERS datacenter/core LINK goakt_controlplane goakt_wire)
goakt_faulty_core(delivery FOLDERS delivery/core LINK goakt_wire fmt::fmt)
goakt_faulty_core(dmap FOLDERS dmap dmap/internal
                  LINK goakt_gossip ${GOAKT_RE2})
goakt_faulty_core(values FOLDERS data/values data/values/internal LINK goakt_wire protobuf::libprotobuf)
goakt_faulty_core(gossip FOLDERS gossip LINK OpenSSL::Crypto)
# The linker takes the rest of the runtime from its library.
goakt_faulty_core(state FOLDERS state SOURCES durable/activities/grain_activities.cc
                  durable/activities/activity_kind.cc durable/transactions/durability.cc
                  durable/transactions/request_id.cc durable/projections/feed_follower.cc
                  LINK goakt_actor OpenSSL::Crypto)
goakt_faulty_core(nodes SOURCES actor/internal/pause.cc cluster/members/member_health.cc
                  remote/internal/handlers/message_requests.cc remote/internal/system_messages.cc
                  LINK goakt_testkit_cluster)
