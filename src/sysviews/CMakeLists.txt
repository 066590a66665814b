aerolith_library(sysviews DEPENDS aerolith_session
  PCH catalog
  SPLIT_AT pg_catalog/)
