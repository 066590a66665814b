include(${CMAKE_SOURCE_DIR}/cmake/AerolithTest.cmake)

aerolith_test_target(doctest_main unit_main.cpp LIBRARY DEPENDS pkg_doctest)

set(base ${CMAKE_SOURCE_DIR}/src)
file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${base} ${base}/*_test.cpp)
aerolith_batches(batches NAME unit BASE ${base} SOURCES ${sources}
  SPLIT_AT cluster/ cluster/replica/t cluster/state/ common/ ddl/ functions/ parser/ planner/ runtime/ storage/ txn/ txn/p types/)
add_executable(unit_tests ${batches})
aerolith_unoptimized(unit_tests)
get_property(libraries GLOBAL PROPERTY AEROLITH_LIBRARIES)
list(REVERSE libraries)
target_link_libraries(unit_tests PRIVATE ${libraries} doctest_main)
# prediction_test.cpp looks for costly decisions in the generated parser. The path is relative to the test program.
target_compile_definitions(unit_tests PRIVATE AEROLITH_GENERATED_SQL_PARSER="../src/parser/antlr/aerolith_sql_grammar/SqlParser.cpp")
aerolith_suite(unit unit_tests COST 60 LABELS quick sanitize)

foreach(folder harness api cluster demo drivers dump examples fuzz isolation kill limits operations psql random replication sim sql storage tidy wire)
  add_subdirectory(${folder})
endforeach()
