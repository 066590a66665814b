# Real drivers against the server, and against PostgreSQL to keep the tests honest.
aerolith_package(pqxx HEADER pqxx/pqxx LIBRARIES pqxx pq)
aerolith_test_target(pqxx_test pqxx_test.cpp DEPENDS pkg_pqxx fmt::fmt)
target_compile_options(pqxx_test PRIVATE -Wno-deprecated-declarations -Wno-nonnull)  # its headers
aerolith_suite(driver.pqxx with_server --binary ${server} -- $<TARGET_FILE:pqxx_test>)
aerolith_suite(oracle.driver.pqxx with_server --server postgres -- $<TARGET_FILE:pqxx_test>)
