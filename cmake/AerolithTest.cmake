# Test programs and suites. docs/internals/testing.md describes how `./dev test` selects and schedules them.
set(server $<TARGET_FILE:aerolith>)

include_directories(${CMAKE_SOURCE_DIR}/tests)
add_library(enable_asserts OBJECT ${CMAKE_SOURCE_DIR}/tests/harness/enable_asserts.cpp)

# aerolith_test_target(<name> <source files or globs> [LIBRARY] [OPTIMIZED] [PCH <name>] [EXCLUDE <regex>]
#                      [DEPENDS <libraries>])
# Builds a test program, or a static library for several of them, as one unity batch. Optimizing most test code would
# take longer than running it.
function(aerolith_test_target name)
  cmake_parse_arguments(T "LIBRARY;OPTIMIZED" "PCH" "DEPENDS;EXCLUDE" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${T_UNPARSED_ARGUMENTS})
  if(T_EXCLUDE)
    list(FILTER sources EXCLUDE REGEX ${T_EXCLUDE})
  endif()
  aerolith_batches(batches NAME ${name} BASE ${CMAKE_CURRENT_SOURCE_DIR} SOURCES ${sources})
  if(T_LIBRARY)
    add_library(${name} STATIC ${batches})
  else()
    add_executable(${name} ${batches})
    target_link_libraries(${name} PRIVATE enable_asserts)
  endif()
  target_link_libraries(${name} PUBLIC fmt::fmt ${T_DEPENDS})
  if(NOT T_OPTIMIZED)
    target_compile_options(${name} PRIVATE ${AEROLITH_UNOPTIMIZED})
  else()
    target_compile_options(${name} PRIVATE ${AEROLITH_COMPACT})
  endif()
  if(NOT T_PCH)
    set(T_PCH tests)
  endif()
  aerolith_use_precompiled_header(${name} ${T_PCH})
endfunction()

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/costs.txt)
file(STRINGS ${CMAKE_SOURCE_DIR}/tests/costs.txt entries REGEX "^[a-z]")
foreach(entry ${entries})
  if(entry MATCHES "^([^ ]+) +([0-9]+) +([1-9][0-9]*) +(all|[0-9]+/[1-9][0-9]*)$")
    set(cost_of_${CMAKE_MATCH_1} ${CMAKE_MATCH_2} ${CMAKE_MATCH_3} ${CMAKE_MATCH_4})
  endif()
endforeach()

# Schedules a suite by its entry in tests/costs.txt: sets its turns, its place in the order, and its share of the machine.
function(aerolith_schedule name)
  set(cost ${cost_of_${name}} 3 4 all)  # The last three are for a suite that has not been measured yet.
  list(POP_FRONT cost cpu wall turns)
  string(REPLACE all 0/1 turns ${turns})
  string(REPLACE / ";" turns ${turns})
  list(POP_FRONT turns first period)
  foreach(turn RANGE ${first} 11 ${period})
    set_property(TEST ${name} APPEND PROPERTY LABELS turn${turn})
  endforeach()
  # One of CTest's processors is a quarter of a core. Suites that mostly wait still have bursts, so they count as half.
  math(EXPR quarters "(4 * ${cpu} + ${wall} - 1) / ${wall}")
  if(quarters LESS 2)
    set(quarters 2)
  endif()
  set_tests_properties(${name} PROPERTIES COST ${wall} PROCESSORS ${quarters})
  set_property(GLOBAL APPEND_STRING PROPERTY AEROLITH_SUITES "${name}\n")
endfunction()

# Makes the target suites_<label> build <program>.
function(aerolith_build_for_label label program)
  if(NOT TARGET suites_${label})
    add_custom_target(suites_${label})
  endif()
  add_dependencies(suites_${label} ${program})
endfunction()

# aerolith_suite(<name> <program> <arguments> [DISK] [LABELS <labels>] [ENVIRONMENT <name=value>])
#   DISK    its data directories are on a real disk and not in memory
#   LABELS  each label also gets a target suites_<label> that builds the programs of its suites
function(aerolith_suite name program)
  cmake_parse_arguments(S "DISK" "" "LABELS;ENVIRONMENT" ${ARGN})
  if(TARGET ${program})
    foreach(label ${S_LABELS})
      aerolith_build_for_label(${label} ${program})
    endforeach()
    set(program $<TARGET_FILE:${program}>)
  endif()
  if(S_DISK)
    list(APPEND S_ENVIRONMENT AEROLITH_TEST_TMPFS=)
  endif()
  add_test(NAME ${name} COMMAND ${CMAKE_SOURCE_DIR}/tests/harness/isolate.sh ${program} ${S_UNPARSED_ARGUMENTS})
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 LABELS "${S_LABELS}" ENVIRONMENT "${S_ENVIRONMENT}")
  aerolith_schedule(${name})
endfunction()

# aerolith_sanitized_suite(<preset> <name> <program> <options of aerolith_suite>): adds the suite <preset>.<name>, which
# runs the program of the build of a sanitizer preset. The program may link only the layers up to `txn`.
function(aerolith_sanitized_suite preset name program)
  file(RELATIVE_PATH folder ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_BINARY_DIR})
  aerolith_build_for_label(${preset} ${program})
  aerolith_suite(${preset}.${name} ${CMAKE_SOURCE_DIR}/build/${preset}/${folder}/${program} ${ARGN} LABELS ${preset})
endfunction()
