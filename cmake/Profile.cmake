# Profile-guided optimization for packaging/program.sh: an instrumented build, and a build that uses its profile.
set(AEROLITH_PROFILE_FLAGS "" CACHE STRING "Of the compiler, for the folders that every statement and row goes through")
if(NOT AEROLITH_PROFILE_FLAGS)
  return()
endif()
separate_arguments(flags UNIX_COMMAND ${AEROLITH_PROFILE_FLAGS})

# `common` is excluded because the functions that mark a statement's boundary must not be split. The other excluded
# layers would double the build time.
foreach(folder runtime types storage cluster txn executor ddl portal copy monitoring plpgsql session wire)
  target_compile_options(aerolith_${folder} PRIVATE ${flags} -Wno-error)
  # LTO would inline vital code into functions in other sections.
  target_compile_options(aerolith_${folder} PRIVATE $<$<BOOL:$<TARGET_PROPERTY:AEROLITH_VITAL>>:-fno-lto>)
endforeach()
# GCC 12 fails to generate debug information for this link, so backtraces show these functions without line numbers.
target_link_options(aerolith PRIVATE ${flags} -g0)
