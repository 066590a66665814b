aerolith_library(planner DEPENDS aerolith_catalog aerolith_runtime
  PCH catalog
  SPLIT_AT bind/context/ bind/query/ bind/stored/ cost/ nodes/ physical/ physical/j rules/)
