# What one statement may take of the server: memory within work_mem, and no more than its share of the io threads.
aerolith_test_target(limits_test limits_test.cpp DEPENDS test_harness)
aerolith_suite(limits limits_test ${server} LABELS package)
aerolith_suite(limits.vector_cache with_server --binary ${server} --option=--memory-limit=384MB -- ${CMAKE_CURRENT_SOURCE_DIR}/vector_cache.sh)
