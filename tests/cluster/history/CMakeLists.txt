# Checks what clients saw against the isolation levels they asked for.
aerolith_test_target(history *.cpp EXCLUDE "_test" LIBRARY OPTIMIZED)
aerolith_test_target(history_tests checker_test.cpp DEPENDS history doctest_main)
aerolith_suite(cluster.history.checker history_tests)
