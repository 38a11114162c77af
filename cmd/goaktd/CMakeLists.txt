find_package(Protobuf REQUIRED)
goakt_program(NAME goaktd LINK adapters daemon node protobuf::libprotobuf INSTALL)

# Written by the program from its own table of keys.
set(docs ${CMAKE_CURRENT_BINARY_DIR}/docs)
file(MAKE_DIRECTORY ${docs})
add_custom_command(TARGET goaktd POST_BUILD
                   COMMAND goaktd docs goaktd.8 > ${docs}/goaktd.8
                   COMMAND goaktd docs goaktd.toml.5 > ${docs}/goaktd.toml.5
                   COMMAND goaktd docs bash > ${docs}/goaktd
                   COMMAND goaktd docs zsh > ${docs}/_goaktd
                   COMMAND goaktd docs fish > ${docs}/goaktd.fish
                   COMMENT "man pages and completions of goaktd" VERBATIM)
install(FILES ${docs}/goaktd.8 DESTINATION ${CMAKE_INSTALL_MANDIR}/man8 COMPONENT goaktd)
install(FILES ${docs}/goaktd.toml.5 DESTINATION ${CMAKE_INSTALL_MANDIR}/man5 COMPONENT goaktd)
install(FILES ${docs}/goaktd
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions COMPONENT goaktd)
install(FILES ${docs}/_goaktd
        DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/site-functions COMPONENT goaktd)
install(FILES ${docs}/goaktd.fish
        DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d COMPONENT goaktd)
