if(Python3_FOUND AND TARGET goaktd AND TARGET goaktctl AND TARGET orders)
  goakt_script_test(
    NAME integration.datacenters TIMEOUT 600
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py $<TARGET_FILE:goaktd>
            $<TARGET_FILE:goaktctl> $<TARGET_FILE:orders>)
endif()
