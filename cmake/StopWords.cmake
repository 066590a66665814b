# aerolith_stop_words(<file>): {"language", "a word on each line"}, for every language that has stop words.
# They are Snowball's lists as PostgreSQL's package has them: other editions differ in some words, and a dump has to find here
# what it found there. They are compiled in, so that all nodes have the same.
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
