set(world ${CMAKE_CURRENT_SOURCE_DIR}/world_test.sh ${CMAKE_SOURCE_DIR}/examples/world)
aerolith_suite(example.world with_server --binary ${server} -- ${world})
aerolith_suite(example.documents with_server --binary ${server} --
         ${CMAKE_CURRENT_SOURCE_DIR}/documents_test.sh ${CMAKE_SOURCE_DIR})
aerolith_suite(example.maps with_server --binary ${server} -- ${CMAKE_CURRENT_SOURCE_DIR}/maps_test.sh ${CMAKE_SOURCE_DIR})
aerolith_suite(oracle.example.world with_server --server postgres -- ${world})

set(manual ${CMAKE_CURRENT_SOURCE_DIR}/manual_test.sh ${CMAKE_SOURCE_DIR})
aerolith_suite(manual.examples with_server --binary ${server} -- ${manual} node)
aerolith_suite(manual.links ${CMAKE_CURRENT_SOURCE_DIR}/links_test.py ${CMAKE_SOURCE_DIR} ${server})
