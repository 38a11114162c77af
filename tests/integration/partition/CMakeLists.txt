goakt_integration_test(partition 480)
if(Python3_FOUND)
  goakt_script_test(NAME unit.name_history
                    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/history_test.py)
endif()
