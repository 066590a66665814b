aerolith_library(portal DEPENDS aerolith_executor
  PCH executor)
