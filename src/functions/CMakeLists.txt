aerolith_library(functions DEPENDS aerolith_types aerolith_parser pkg_pcre2 pkg_stemmer pkg_crypt OpenSSL::Crypto)
include(${CMAKE_SOURCE_DIR}/cmake/StopWords.cmake)
aerolith_stop_words(${CMAKE_CURRENT_BINARY_DIR}/generated/stop_words.inc)
target_include_directories(aerolith_functions PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
# Loops over plain numbers: GCC vectorises them fully from -O3 on.
set(number_loops arithmetic/integer_list.cpp arithmetic/float_list.cpp comparison/list.cpp datetime/order_list.cpp)
set_source_files_properties(${number_loops} PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
