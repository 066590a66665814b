# The two builds of packaging/program.sh: one that counts what runs, and one that is optimised by the counts.
set(AEROLITH_PROFILE_FLAGS "" CACHE STRING "Of the compiler, for the folders that every statement and row goes through")
if(NOT AEROLITH_PROFILE_FLAGS)
  return()
endif()
separate_arguments(flags UNIX_COMMAND ${AEROLITH_PROFILE_FLAGS})

# Not common: the functions that mark a statement's boundary have to stay whole. The others would double the time of the build.
foreach(folder runtime types storage cluster txn executor ddl portal copy monitoring plpgsql session wire)
  target_compile_options(aerolith_${folder} PRIVATE ${flags} -Wno-error)
  # Counts are found by the names of source files, which the launcher rewrites only where it can cache.
  set_property(TARGET aerolith_${folder} PROPERTY CXX_COMPILER_LAUNCHER "")
  # The linker would put vital code into functions of other sections.
  target_compile_options(aerolith_${folder} PRIVATE $<$<BOOL:$<TARGET_PROPERTY:AEROLITH_VITAL>>:-fno-lto>)
endforeach()
# GCC 12 fails at the debug information of what it optimises here: backtraces have these functions without lines.
target_link_options(aerolith PRIVATE ${flags} -g0)
