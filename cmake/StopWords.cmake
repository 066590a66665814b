# aerolith_stop_words(<file>): writes {"language", "one word per line"} for every language that has stop words. The
# lists are Snowball's, taken from PostgreSQL's package: other editions differ in some words, and searches must return
# the same results after a migration. The lists are compiled in, so that all nodes use the same ones.
find_path(AEROLITH_STOP_WORDS english.stop PATHS /usr/share/postgresql/15/tsearch_data REQUIRED)

function(aerolith_stop_words out)
  file(GLOB lists ${AEROLITH_STOP_WORDS}/*.stop)
  set(text "")
  foreach(list ${lists})
    get_filename_component(language ${list} NAME_WE)
    file(READ ${list} words)
    string(APPEND text "{\"${language}\", R\"(${words})\"},\n")
  endforeach()
  file(CONFIGURE OUTPUT ${out} CONTENT "@text@" @ONLY)
endfunction()
