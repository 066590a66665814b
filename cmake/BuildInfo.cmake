# cmake -DSOURCE=<folder> -DBUILD=<name> -DOUT=<file> -P BuildInfo.cmake: writes the definition of build_description().
# Runs in every build, and leaves the file untouched unless the commit has changed.
execute_process(COMMAND git -C ${SOURCE} describe --always --abbrev=8 --dirty --exclude=*
  OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT commit)
  set(commit unknown)
endif()
file(CONFIGURE OUTPUT ${OUT} CONTENT [[
#include "server/build_info.h"
const char* aerolith::build_description() { return "commit @commit@, @BUILD@ build"; }
]])
