aerolith_package(gssapi HEADER gssapi/gssapi_ext.h LIBRARIES gssapi_krb5)
aerolith_package(pam HEADER security/pam_appl.h LIBRARIES pam)
# The protocol uses only the abstract interfaces of session/, so its fuzzer links without the SQL engine.
aerolith_library(wire TIGHT_LOOPS DEPENDS aerolith_types aerolith_security Boost::headers Threads::Threads
  pkg_gssapi pkg_ldap pkg_pam pkg_pcre2
  PCH planner)
