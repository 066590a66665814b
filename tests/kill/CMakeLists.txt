# kill -9 under load through SQL, with a client-side ledger of what was acknowledged.
aerolith_test_target(kill_server kill_server.cpp DEPENDS test_harness)
aerolith_suite(kill.server kill_server ${server} 50 --tiny-storage DISK LABELS package)
