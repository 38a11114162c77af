find_package(CLI11 CONFIG REQUIRED)
find_package(tomlplusplus CONFIG REQUIRED)
# Debian has no CMake package for jq.
find_library(GOAKT_JQ jq REQUIRED)
add_library(goakt_jq UNKNOWN IMPORTED GLOBAL)
set_target_properties(goakt_jq PROPERTIES IMPORTED_LOCATION ${GOAKT_JQ})
# The same holds for libyaml.
find_library(GOAKT_YAML yaml REQUIRED)
add_library(goakt_yaml UNKNOWN IMPORTED GLOBAL)
set_target_properties(goakt_yaml PROPERTIES IMPORTED_LOCATION ${GOAKT_YAML})

# `goaktctl completion SHELL` prints these files, so they are compiled into the program.
set(completions ${PROJECT_SOURCE_DIR}/completions)
set(generated ${CMAKE_CURRENT_BINARY_DIR}/generated)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
             ${completions}/goaktctl.bash ${completions}/_goaktctl ${completions}/goaktctl.fish)
file(READ ${completions}/goaktctl.bash GOAKT_BASH)
file(READ ${completions}/_goaktctl GOAKT_ZSH)
file(READ ${completions}/goaktctl.fish GOAKT_FISH)
configure_file(completion_files.h.in ${generated}/completion_files.h @ONLY)

# The fields that users can name are those of the admin API.
find_package(Python3 COMPONENTS Interpreter REQUIRED)
set(openapi ${PROJECT_SOURCE_DIR}/docs/openapi.yaml)
set(embed ${PROJECT_SOURCE_DIR}/scripts/embed_openapi.py)
add_custom_command(OUTPUT ${generated}/api_fields.cc
                   COMMAND ${Python3_EXECUTABLE} ${embed} --goaktctl ${openapi} ${generated}/api_fields.cc
                   DEPENDS ${openapi} ${embed} COMMENT "fields of openapi.yaml" VERBATIM)
set_source_files_properties(${generated}/api_fields.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# Without a target of its own, that command would wait for all that goaktctl links.
add_custom_target(goakt_api_fields DEPENDS ${generated}/api_fields.cc)

# Everything but main.cc is a library, which the unit tests link too.
file(GLOB sources CONFIGURE_DEPENDS *.cc */*.cc)
list(FILTER sources EXCLUDE REGEX "/main[.]cc$")
add_library(goakt_ctl STATIC ${sources} ${generated}/api_fields.cc)
add_dependencies(goakt_ctl goakt_api_fields)
goakt_compile(goakt_ctl)
set_target_properties(goakt_ctl PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
target_link_libraries(goakt_ctl PUBLIC goakt_admin_client goakt_config
                      PRIVATE CLI11::CLI11 tomlplusplus::tomlplusplus goakt_jq goakt_yaml Threads::Threads)
target_include_directories(goakt_ctl PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} PRIVATE ${generated})
target_compile_definitions(goakt_ctl PUBLIC GOAKTCTL_VERSION="${PROJECT_VERSION}")
# The program mostly waits for responses, so optimizing all of it would cost compile time only.
target_compile_options(goakt_ctl PRIVATE $<$<CONFIG:Release>:-O1>)
# Each shared library adds 0.15 ms to every command, so these small ones are linked statically if the system allows it.
set(archives "")
foreach(library IN ITEMS ${GOAKT_BOOST_URL} ${GOAKT_UTF8PROC})
  cmake_path(REPLACE_EXTENSION library .a)
  if(EXISTS ${library})
    list(APPEND archives ${library})
  endif()
endforeach()
goakt_program(NAME goaktctl SOURCES main.cc LINK ${archives} goakt_ctl INSTALL)

install(FILES ${completions}/goaktctl.bash RENAME goaktctl
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions COMPONENT goaktctl)
install(FILES ${completions}/_goaktctl
        DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/site-functions COMPONENT goaktctl)
install(FILES ${completions}/goaktctl.fish
        DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d COMPONENT goaktctl)

# The program generates its own man pages.
set(man ${CMAKE_CURRENT_BINARY_DIR}/man)
add_custom_command(TARGET goaktctl POST_BUILD COMMAND goaktctl __man ${man}
                   COMMENT "man pages of goaktctl" VERBATIM)
install(DIRECTORY ${man}/ DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT goaktctl)
