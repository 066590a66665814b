aerolith_suite(tidy ${CMAKE_CURRENT_SOURCE_DIR}/tidy.sh ${CMAKE_SOURCE_DIR} LABELS quick)
