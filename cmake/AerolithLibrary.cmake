# aerolith_library(<folder> [DEPENDS <libraries>] [PCH <name>] [SPLIT_AT <prefixes>] [SEPARATE <files>] [VECTORIZED <files>])
# Builds every .cpp below the folder, except foo_test.cpp and main.cpp, into one static library.
#   PCH         the precompiled header in cmake/pch; the default is standard
#   SPLIT_AT    where each unity batch begins (UnityBatches.cmake); aim at about 4,000 lines per batch
#   SEPARATE    files that are compiled alone because they have their own compiler options
#   VECTORIZED  files with loops over plain numbers, which GCC vectorizes fully only at -O3
set_property(GLOBAL PROPERTY AEROLITH_LIBRARIES "")

function(aerolith_library folder)
  cmake_parse_arguments(L "" "PCH" "DEPENDS;SPLIT_AT;SEPARATE;VECTORIZED" ${ARGN})
  set(base ${CMAKE_CURRENT_SOURCE_DIR})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${base} ${base}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")
  list(REMOVE_ITEM sources main.cpp ${L_SEPARATE} ${L_VECTORIZED})
  aerolith_batches(batches NAME ${folder} BASE ${base} SOURCES ${sources} SPLIT_AT ${L_SPLIT_AT})
  set_property(SOURCE ${L_VECTORIZED} PROPERTY COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
  set(units ${L_SEPARATE} ${L_VECTORIZED})
  list(TRANSFORM units PREPEND ${base}/)
  list(APPEND units ${batches})
  file(GENERATE OUTPUT translation_units.txt CONTENT "$<JOIN:${units},\n>\n")  # for `./dev lint`
  add_library(aerolith_${folder} STATIC ${units})
  target_link_libraries(aerolith_${folder} PUBLIC fmt::fmt ${L_DEPENDS})
  if(NOT L_PCH)
    set(L_PCH standard)
  endif()
  aerolith_use_precompiled_header(aerolith_${folder} ${L_PCH})
  set_property(GLOBAL APPEND PROPERTY AEROLITH_LIBRARIES aerolith_${folder})
endfunction()

# Compiles a SEPARATE file with -O3 in every build type, for inner loops that are too slow to test otherwise.
function(aerolith_always_optimize file)
  set_source_files_properties(${file} PROPERTIES COMPILE_OPTIONS -O3 SKIP_PRECOMPILE_HEADERS ON)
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
