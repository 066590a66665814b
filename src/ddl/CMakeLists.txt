aerolith_library(ddl DEPENDS aerolith_executor aerolith_extensions
  PCH catalog
  SPLIT_AT catalog/ maintenance/ sharding/)
