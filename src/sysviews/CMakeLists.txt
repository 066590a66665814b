aerolith_library(sysviews DEPENDS aerolith_session
  PCH session
  COLD aerolith/ information_schema/)
target_link_libraries(aerolith_sysviews PRIVATE postgresql_facts)
