# Kills a process that commits, at random moments, and looks at what it left: kill_test <rounds>.
aerolith_test_target(kill_test kill_test.cpp PCH txn DEPENDS aerolith_txn)
aerolith_suite(kill kill_test 20 DISK)
aerolith_sanitized_suite(tsan kill kill_test 3 DISK)
# Commits, reads and locks per second below SQL; run by hand.
add_executable(txn_bench EXCLUDE_FROM_ALL txn_bench.cpp)
target_link_libraries(txn_bench PRIVATE aerolith_txn)
