# aerolith_precompiled_header(<name>): precompiles cmake/pch/<name>.h once, for all targets that use it.
# List only headers that most batches of these targets include anyway: a change to one of them rebuilds them all.
function(aerolith_precompiled_header name)
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/empty.cpp CONTENT "")
  add_library(pch_${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/empty.cpp)
  target_link_libraries(pch_${name} PRIVATE fmt::fmt)
  target_precompile_headers(pch_${name} PRIVATE <pch/${name}.h>)
endfunction()

function(aerolith_use_precompiled_header target name)
  if(AEROLITH_PROFILE_FLAGS)  # The options differ between layers (Profile.cmake).
    target_precompile_headers(${target} PRIVATE <pch/${name}.h>)
  else()
    target_precompile_headers(${target} REUSE_FROM pch_${name})
  endif()
endfunction()

include_directories(${CMAKE_SOURCE_DIR}/src ${CMAKE_SOURCE_DIR}/cmake)
foreach(name standard functions planner txn executor session tests)
  aerolith_precompiled_header(${name})
endforeach()
