aerolith_library(runtime DEPENDS aerolith_common Boost::headers Boost::context Threads::Threads pkg_curl
  SEPARATE fiber.cpp)
aerolith_vital(runtime)
if(AEROLITH_SANITIZE MATCHES "thread")
  # Its functions are entered on one fiber and left on another: the sanitizer's own stacks of calls would run empty.
  set_source_files_properties(fiber.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
    COMPILE_OPTIONS "-mllvm;-tsan-instrument-func-entry-exit=0")
endif()
