aerolith_library(wire DEPENDS aerolith_session aerolith_security Boost::headers Threads::Threads pkg_ldap
  PCH catalog)
