# Defines aerolith_console_files, a library with the files of page/ and of the JavaScript libraries that they use.
file(GLOB console_paths CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/page/*)
find_path(AEROLITH_CHART_JS chart.min.js PATHS /usr/share/javascript/chart.js REQUIRED)
find_path(AEROLITH_CODEMIRROR lib/codemirror.js PATHS /usr/share/javascript/codemirror REQUIRED)
list(APPEND console_paths ${AEROLITH_CHART_JS}/chart.min.js)
foreach(path lib/codemirror.js lib/codemirror.css mode/sql/sql.js addon/edit/matchbrackets.js addon/hint/show-hint.js
             addon/hint/show-hint.css addon/hint/sql-hint.js)
  list(APPEND console_paths ${AEROLITH_CODEMIRROR}/${path})
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${console_paths})

set(console_files "")
foreach(path IN LISTS console_paths)
  get_filename_component(file_name ${path} NAME)
  file(READ ${path} content)
  string(APPEND console_files "if (name == \"${file_name}\") return R\"embedded(${content})embedded\"sv;\n")
endforeach()
set(console_head [[
#include <string_view>
namespace aerolith::api {
std::string_view embedded_console_file(std::string_view name) {
using namespace std::string_view_literals;
]])
file(CONFIGURE OUTPUT generated/console_files.cpp CONTENT "@console_head@@console_files@return {};\n}\n}\n" @ONLY)
add_library(aerolith_console_files STATIC ${CMAKE_CURRENT_BINARY_DIR}/generated/console_files.cpp)
