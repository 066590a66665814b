# What one statement may take of the server: memory within work_mem, and no more than its share of the io threads.
aerolith_test_target(limits_test limits_test.cpp DEPENDS test_harness)
aerolith_suite(limits limits_test ${server} LABELS package COST 120)
