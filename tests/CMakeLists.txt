include(${CMAKE_SOURCE_DIR}/cmake/AerolithTest.cmake)

aerolith_test_target(doctest_main unit_main.cpp LIBRARY DEPENDS pkg_doctest)

# unit_tests(<program> <precompiled header> <files in src/> SPLIT_AT <prefixes>)
function(unit_tests program header)
  aerolith_batches(batches NAME ${program} BASE ${CMAKE_SOURCE_DIR}/src SOURCES ${ARGN})
  add_executable(${program} ${batches})
  target_compile_options(${program} PRIVATE ${AEROLITH_UNOPTIMIZED})
  target_link_libraries(${program} PRIVATE doctest_main enable_asserts)
  aerolith_use_precompiled_header(${program} ${header})
endfunction()

# The layers up to `txn` have their own program, which is cheap to build with a sanitizer.
file(GLOB_RECURSE upper CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/src ${CMAKE_SOURCE_DIR}/src/*_test.cpp)
aerolith_files_with_prefixes(lower "${upper}" common/ runtime/ security/ types/ storage/ cluster/ txn/)
list(REMOVE_ITEM upper ${lower})
unit_tests(lower_unit_tests txn ${lower} SPLIT_AT cluster/replica/t cluster/state/ common/ storage/ txn/ txn/p types/)
target_link_libraries(lower_unit_tests PRIVATE aerolith_txn)
unit_tests(upper_unit_tests tests ${upper} SPLIT_AT ddl/ functions/ parser/ planner/)
aerolith_link_layers(upper_unit_tests)
# prediction_test.cpp looks for costly decisions in the generated parser. The path is relative to the test program.
target_compile_definitions(upper_unit_tests PRIVATE AEROLITH_GENERATED_SQL_PARSER="../src/parser/antlr/aerolith_sql_grammar/SqlParser.cpp")
aerolith_suite(unit.lower lower_unit_tests LABELS quick)
aerolith_suite(unit.upper upper_unit_tests LABELS quick)
# These cases process large inputs, which takes minutes with a sanitizer. Only unit.lower runs them.
string(JOIN , long_cases "a build goes on after a restart*" "a memtable is a map*" "a queue reads a bounded number*"
  "a write set agrees with*" "frames that are none*" "long requests*" "MVCC over a map agrees*" "no byte of its text*"
  "scans that skip deleted ranges*" "segments with their deltas*" "Spans are cut into*" "staged rows get their timestamp*"
  "the garbage collector frees expired*" "written keys: of very many*")
aerolith_sanitized_suite(asan-ubsan unit lower_unit_tests "--test-case-exclude=${long_cases}")
aerolith_sanitized_suite(tsan unit lower_unit_tests "--test-case-exclude=${long_cases}")

foreach(folder harness api cluster demo drivers dump examples fuzz isolation kill limits operations psql random replication sim sql plugins storage tenants tidy wire)
  add_subdirectory(${folder})
endforeach()

get_property(suites GLOBAL PROPERTY AEROLITH_SUITES)
file(WRITE ${CMAKE_BINARY_DIR}/suites.txt "${suites}")  # for tests/tidy
