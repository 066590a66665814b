# Starts servers and connects to them, for all suites.
aerolith_test_target(test_harness *.cpp EXCLUDE "^(with_server|enable_asserts)" LIBRARY DEPENDS pkg_pq)
# Runs any command against a private server: for tests that are scripts.
aerolith_test_target(with_server with_server.cpp DEPENDS test_harness)
