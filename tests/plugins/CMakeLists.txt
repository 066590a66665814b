# A server with a test-only implementation of each interface of the server. Each folder has one, and its test.
aerolith_test_target(plugin_server main.cpp */feature.cpp PCH session DEPENDS postgresql_facts)
aerolith_link_layers(plugin_server)
aerolith_build_for_label(quick plugin_server)

file(GLOB scripts CONFIGURE_DEPENDS */*.slt)
aerolith_suite(sql.plugins sql_runner --binary $<TARGET_FILE:plugin_server> ${scripts} LABELS quick)
