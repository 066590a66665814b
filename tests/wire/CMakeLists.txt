# Transcripts of the protocol; the same files run against PostgreSQL.
aerolith_test_target(wire_client runner/*.cpp EXCLUDE "main" LIBRARY DEPENDS test_harness)
aerolith_test_target(wire_runner runner/main.cpp DEPENDS wire_client)
file(GLOB transcripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.txt)
list(FILTER transcripts EXCLUDE REGEX "CMakeLists.txt$")
aerolith_suite(wire.transcripts wire_runner --binary ${server} ${transcripts} LABELS package)
aerolith_suite(oracle.wire wire_runner --server postgres ${transcripts})

# The wire alone, over a backend with canned answers.
aerolith_test_target(wire_fake fake_backend.cpp LIBRARY DEPENDS aerolith_wire)
aerolith_test_target(wire_fake_server fake_server.cpp DEPENDS wire_fake)
aerolith_test_target(wire_server_test wire_server_test.cpp DEPENDS wire_fake wire_client doctest_main)
aerolith_suite(wire.server wire_server_test)
