find_package(CLI11 CONFIG REQUIRED)
find_package(tomlplusplus CONFIG REQUIRED)
# Debian has no CMake package for jq.
find_library(GOAKT_JQ jq REQUIRED)
add_library(goakt_jq UNKNOWN IMPORTED GLOBAL)
set_target_properties(goakt_jq PROPERTIES IMPORTED_LOCATION ${GOAKT_JQ})

# `goaktctl completion SHELL` prints these files, so they are compiled into the program.
set(completions ${PROJECT_SOURCE_DIR}/completions)
set(generated ${CMAKE_CURRENT_BINARY_DIR}/generated)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
             ${completions}/goaktctl.bash ${completions}/_goaktctl ${completions}/goaktctl.fish)
file(READ ${completions}/goaktctl.bash GOAKT_BASH)
file(READ ${completions}/_goaktctl GOAKT_ZSH)
file(READ ${completions}/goaktctl.fish GOAKT_FISH)
configure_file(completion_files.h.in ${generated}/completion_files.h @ONLY)

goakt_program(NAME goaktctl
              LINK admin/client archive config CLI11::CLI11
                   tomlplusplus::tomlplusplus goakt_jq Threads::Threads
              INSTALL)
target_include_directories(goaktctl PRIVATE ${generated})
target_compile_definitions(goaktctl PRIVATE GOAKTCTL_VERSION="${PROJECT_VERSION}")
# The program mostly waits for responses, so optimizing all of it would cost compile time only.
target_compile_options(goaktctl PRIVATE $<$<CONFIG:Release>:-O1>)
set_source_files_properties(cli.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # compiles long enough alone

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
