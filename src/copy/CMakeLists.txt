aerolith_library(copy DEPENDS aerolith_ddl aerolith_portal
  PCH catalog)
