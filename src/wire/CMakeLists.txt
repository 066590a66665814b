# The protocol uses only the abstract interfaces of session/, so its fuzzer links without the SQL engine.
aerolith_library(wire TIGHT_LOOPS DEPENDS aerolith_types aerolith_security Boost::headers Threads::Threads
  pkg_ldap pkg_pcre2
  PCH planner)
