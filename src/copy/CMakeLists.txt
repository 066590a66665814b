aerolith_library(copy TIGHT_LOOPS DEPENDS aerolith_ddl aerolith_portal
  PCH executor)
