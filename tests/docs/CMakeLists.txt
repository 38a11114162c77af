# Runs the console sessions of the documentation and checks all other commands against --help.
find_package(Python3 COMPONENTS Interpreter)
file(GLOB documents CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/README.md ${PROJECT_SOURCE_DIR}/docs/*.md
     ${PROJECT_SOURCE_DIR}/docs/actors/*.md ${PROJECT_SOURCE_DIR}/docs/recipes/*.md
     ${PROJECT_SOURCE_DIR}/docs/kubernetes/*.md ${PROJECT_SOURCE_DIR}/docs/operations/*.md)
goakt_script_test(NAME cli.docs TIMEOUT 600
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py
          --bin $<TARGET_FILE_DIR:goaktd> ${documents})
goakt_script_test(NAME cli.docs.wrong
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/wrong.sh ${Python3_EXECUTABLE} $<TARGET_FILE_DIR:goaktd>)
file(GLOB manifests CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/kubernetes/*.yaml)
goakt_script_test(NAME cli.docs.manifests
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/manifests.py $<TARGET_FILE_DIR:goaktd>
          ${manifests})
