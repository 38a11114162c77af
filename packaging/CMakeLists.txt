# Files of the service: systemd unit, user, directories, configuration. They are also installed below
# other prefixes, from where they can be linked into systemd.
set(system ${CMAKE_CURRENT_SOURCE_DIR}/goaktd)
install(FILES ${system}/goaktd.sysusers RENAME goaktd.conf
        DESTINATION lib/sysusers.d COMPONENT goaktd)
install(FILES ${system}/goaktd.tmpfiles RENAME goaktd.conf
        DESTINATION lib/tmpfiles.d COMPONENT goaktd)
install(CODE "set(system \"${system}\")\nset(bin \"${CMAKE_INSTALL_BINDIR}\")" COMPONENT goaktd)
install(SCRIPT ${system}/install.cmake COMPONENT goaktd)

# The alert rules, the dashboard and an example configuration of Prometheus.
install(FILES monitoring/alerts.yml monitoring/dashboard.json monitoring/prometheus.yml
        DESTINATION share/goaktd/monitoring COMPONENT goaktd)

# The manual keeps the layout of the repository, so that its links and the paths that findings and alerts print work below this folder.
set(manual share/doc/goaktd/manual)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION ${manual} COMPONENT goaktd PATTERN site EXCLUDE)
install(CODE "set(sources \"${PROJECT_SOURCE_DIR}\")\nset(manual \"${manual}\")" COMPONENT goaktd)
install(SCRIPT ${system}/manual.cmake COMPONENT goaktd)

# This component is not a Debian package, because each package has its own copyright file and NOTICE.
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE ${PROJECT_SOURCE_DIR}/NOTICE
        DESTINATION share/doc/goakt COMPONENT licenses)

include(packages.cmake)
