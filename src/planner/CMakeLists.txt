aerolith_library(planner DEPENDS aerolith_catalog aerolith_runtime
  PCH planner
  SPLIT_AT bind/context/ bind/masks/ cost/ physical/ rules/
  COLD deparse/ incremental/ rules/foreign/
  HOT rules/foreign/ship.cpp)
