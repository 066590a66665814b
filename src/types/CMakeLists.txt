aerolith_library(types TIGHT_LOOPS DEPENDS aerolith_common ICU::uc ICU::i18n ICU::data pkg_date pkg_simdjson pkg_xxhash
    LibXml2::LibXml2
  SPLIT_AT numeric/
  SEPARATE number_loops.cpp)
aerolith_multiversioned(number_loops.cpp)
target_link_libraries(aerolith_types PRIVATE postgresql_facts)
