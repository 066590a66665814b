aerolith_library(types DEPENDS aerolith_common ICU::uc ICU::i18n ICU::data pkg_date pkg_simdjson pkg_xxhash LibXml2::LibXml2)
# Loops over plain numbers: GCC vectorises them fully from -O3 on.
set_source_files_properties(number_loops.cpp PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
