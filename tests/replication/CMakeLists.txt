# Each <name>_test.py is the suite replication.<name>. Debian's interpreter is the one that has psycopg2.
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
foreach(script ${scripts})
  string(REGEX REPLACE ".*/(.*)_test\\.py$" "\\1" name ${script})
  aerolith_suite(replication.${name} /usr/bin/python3 -B ${script} ${server} LABELS sanitize)
endforeach()
