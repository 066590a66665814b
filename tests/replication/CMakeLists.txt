# Each <name>_test.py is the suite replication.<name>. Debian's interpreter is the one that has psycopg2.
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
foreach(script ${scripts})
  string(REGEX REPLACE ".*/(.*)_test\\.py$" "\\1" name ${script})
  set(labels sanitize)
  if(name STREQUAL clocks)
    set(labels "")  # skewed_clock replaces a function that the sanitizers intercept.
  endif()
  aerolith_suite(replication.${name} /usr/bin/python3 -B ${script} ${server} LABELS ${labels})
endforeach()

add_library(skewed_clock MODULE skewed_clock.cpp)
set_property(TEST replication.clocks APPEND PROPERTY ENVIRONMENT AEROLITH_SKEW_LIBRARY=$<TARGET_FILE:skewed_clock>)
