aerolith_library(functions TIGHT_LOOPS DEPENDS aerolith_types aerolith_parser pkg_pcre2 pkg_isal pkg_stemmer OpenSSL::Crypto
  PCH functions
  SPLIT_AT full_text/ json/ json/pipelines/ math/ regex/
  VECTORIZED arithmetic/integer_list.cpp arithmetic/float_list.cpp comparison/list.cpp)
include(${CMAKE_SOURCE_DIR}/cmake/StopWords.cmake)
aerolith_stop_words(${CMAKE_CURRENT_BINARY_DIR}/generated/stop_words.inc)
target_include_directories(aerolith_functions PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
target_link_libraries(aerolith_functions PRIVATE postgresql_facts)
