set(world ${CMAKE_CURRENT_SOURCE_DIR}/world_test.sh ${CMAKE_SOURCE_DIR}/examples/world)
if(TARGET aerolith)
  add_test(NAME example.world COMMAND with_server --binary $<TARGET_FILE:aerolith> -- ${world})
  add_test(NAME example.documents COMMAND with_server --binary $<TARGET_FILE:aerolith> --
           ${CMAKE_CURRENT_SOURCE_DIR}/documents_test.sh ${CMAKE_SOURCE_DIR})
endif()
add_test(NAME oracle.example.world COMMAND with_server --server postgres -- ${world})
