# aerolith_library(<folder> [DEPENDS <libraries>] [PCH <name>] [SPLIT_AT <prefixes>] [COLD <prefixes>] [HOT <prefixes>]
#                  [SEPARATE <files>] [VECTORIZED <files>] [TIGHT_LOOPS])
# Builds every .cpp below the folder, except foo_test.cpp and main.cpp, into the static library aerolith_<folder>.
#   PCH         the precompiled header in cmake/pch; the default is standard
#   SPLIT_AT    where each unity batch begins (UnityBatches.cmake); tests/tidy limits the size of a batch
#   COLD        files that run neither for each row nor for each query, and are compiled without optimization
#   HOT         exceptions to COLD
#   SEPARATE    files that are compiled alone, because they have their own compiler options or take long
#   VECTORIZED  files with loops over plain numbers, which GCC vectorizes fully only at -O3
#   TIGHT_LOOPS the layer has loops over values, for which the compiler inlines and unrolls as much as it likes
set_property(GLOBAL PROPERTY AEROLITH_LIBRARIES "")

# Sets <result> to the files that begin with one of the prefixes. A prefix that matches no file is an error.
function(aerolith_files_with_prefixes result files)
  set(found "")
  foreach(prefix ${ARGN})
    set(matches ${files})
    list(FILTER matches INCLUDE REGEX "^${prefix}")
    if(NOT matches)
      message(FATAL_ERROR "No source file in ${CMAKE_CURRENT_SOURCE_DIR} begins with ${prefix}")
    endif()
    list(APPEND found ${matches})
  endforeach()
  set(${result} ${found} PARENT_SCOPE)
endfunction()

function(aerolith_library folder)
  cmake_parse_arguments(L "TIGHT_LOOPS" "PCH" "DEPENDS;SPLIT_AT;COLD;HOT;SEPARATE;VECTORIZED" ${ARGN})
  set(base ${CMAKE_CURRENT_SOURCE_DIR})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${base} ${base}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")
  list(REMOVE_ITEM sources main.cpp ${L_SEPARATE} ${L_VECTORIZED})
  aerolith_files_with_prefixes(cold "${sources}" ${L_COLD})
  aerolith_files_with_prefixes(hot "${cold}" ${L_HOT})
  list(REMOVE_ITEM cold "" ${hot})
  list(REMOVE_ITEM sources "" ${cold})
  aerolith_batches(batches NAME ${folder} BASE ${base} SOURCES ${sources} SPLIT_AT ${L_SPLIT_AT})
  aerolith_batches(cold_batches NAME ${folder}_cold BASE ${base} SOURCES ${cold} SPLIT_AT ${L_SPLIT_AT})
  set_property(SOURCE ${L_VECTORIZED} PROPERTY COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
  if(NOT L_TIGHT_LOOPS)
    set_property(SOURCE ${batches} PROPERTY COMPILE_OPTIONS ${AEROLITH_COMPACT})
  endif()
  set(units ${L_SEPARATE} ${L_VECTORIZED})
  list(TRANSFORM units PREPEND ${base}/)
  list(APPEND units ${batches})
  file(GENERATE OUTPUT translation_units.txt CONTENT "$<JOIN:${units};${cold_batches},\n>\n")  # for lint and tidy
  add_library(aerolith_${folder} STATIC ${units})
  target_link_libraries(aerolith_${folder} PUBLIC fmt::fmt ${L_DEPENDS})
  if(NOT L_PCH)
    set(L_PCH standard)
  endif()
  aerolith_use_precompiled_header(aerolith_${folder} ${L_PCH})
  set_property(GLOBAL APPEND PROPERTY AEROLITH_LIBRARIES aerolith_${folder})
  if(cold_batches)
    aerolith_cold_library(aerolith_${folder} ${L_PCH} ${cold_batches})
  endif()
endfunction()

# Builds the COLD batches of <target> as a library of their own, which aerolith_link_layers() places last.
function(aerolith_cold_library target header)
  add_library(${target}_cold STATIC ${ARGN})
  target_link_libraries(${target}_cold PRIVATE ${target})
  target_link_libraries(${target} INTERFACE $<LINK_ONLY:${target}_cold>)
  # The compiler and clang-tidy report nothing in system folders, so src must not become one.
  target_include_directories(${target}_cold SYSTEM PRIVATE
    "$<FILTER:$<TARGET_PROPERTY:${target},INCLUDE_DIRECTORIES>,EXCLUDE,/(src|cmake)$>")
  target_compile_definitions(${target}_cold PRIVATE $<TARGET_PROPERTY:${target},COMPILE_DEFINITIONS>)
  target_compile_options(${target}_cold PRIVATE ${AEROLITH_UNOPTIMIZED})
  aerolith_use_precompiled_header(${target}_cold ${header})
endfunction()

# Links all layers into a program. The linker keeps the first copy of each inline function and template instance, so
# all optimized libraries must precede the cold ones.
function(aerolith_link_layers program)
  get_property(libraries GLOBAL PROPERTY AEROLITH_LIBRARIES)
  list(REVERSE libraries)
  target_link_libraries(${program} PRIVATE ${libraries} ${AEROLITH_LIB_rocksdb})
endfunction()

# Compiles a SEPARATE file with -O3 in every build type, for inner loops that are too slow to test otherwise.
function(aerolith_always_optimize file)
  set_source_files_properties(${file} PROPERTIES COMPILE_OPTIONS -O3 SKIP_PRECOMPILE_HEADERS ON)
endfunction()

# Sets the options of a SEPARATE file that uses VECTORISED (common/vectorised.h). Clang's clones of a function lose the
# -m options of the command line, and inline no function that has them (findings/clang-target-clones-lose-options.sh).
function(aerolith_multiversioned file)
  aerolith_always_optimize(${file})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    set_property(SOURCE ${file} APPEND PROPERTY COMPILE_OPTIONS -mno-sse3 -mno-pclmul)
  endif()
endfunction()

# Marks a folder as vital: a failed assertion in it ends the process, whichever layer called it
# (common/statement_boundary.h). Its code is moved to a separate section, which identifies its frames on the stack.
# Inline functions and templates are not in that section, because the linker keeps one copy for all folders.
function(aerolith_vital folder)
  add_custom_command(TARGET aerolith_${folder} POST_BUILD VERBATIM COMMAND
    ${CMAKE_OBJCOPY} --rename-section .text=vital_text --rename-section .text.unlikely=vital_text
                     --rename-section .text.hot=vital_text $<TARGET_FILE:aerolith_${folder}>)
  set_property(TARGET aerolith_${folder} PROPERTY AEROLITH_VITAL ON)
endfunction()
