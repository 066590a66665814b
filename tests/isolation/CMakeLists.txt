# Sessions, steps, permutations: what concurrent transactions see of each other.
add_executable(isolation_runner runner/main.cpp runner/permutation_run.cpp runner/spec.cpp)
target_link_libraries(isolation_runner PRIVATE test_harness)
if(TARGET aerolith)
  add_test(NAME isolation
    COMMAND isolation_runner --binary $<TARGET_FILE:aerolith> ${CMAKE_CURRENT_SOURCE_DIR})
  add_test(NAME isolation.segments
    COMMAND isolation_runner --binary $<TARGET_FILE:aerolith> ${CMAKE_CURRENT_SOURCE_DIR} --option=--tiny-segments)
  file(GLOB cluster_specs CONFIGURE_DEPENDS *.spec)  # without lone_node/
  add_test(NAME cluster.isolation COMMAND isolation_runner --server cluster
    --binary $<TARGET_FILE:aerolith> ${cluster_specs})
endif()
add_test(NAME oracle.isolation COMMAND isolation_runner --server postgres ${CMAKE_CURRENT_SOURCE_DIR})
