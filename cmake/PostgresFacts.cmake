# Fills generated/postgresql/ in the build folder from the installed PostgreSQL 15 (see postgresql/README.md).
# Link the target postgresql_facts to include its files as "postgresql/NAME".
find_program(AEROLITH_POSTGRES postgres PATHS /usr/lib/postgresql/15/bin NO_DEFAULT_PATH REQUIRED)

block()
  set(scripts ${CMAKE_CURRENT_LIST_DIR}/postgresql)
  set(out ${CMAKE_BINARY_DIR}/generated/postgresql)
  file(GLOB inputs CONFIGURE_DEPENDS ${scripts}/*.sql ${scripts}/*.sh)
  list(APPEND inputs ${AEROLITH_POSTGRES})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${inputs})

  set(digest ${PROJECT_VERSION})
  foreach(input ${inputs})
    file(MD5 ${input} input_digest)
    string(MD5 digest "${digest}${input_digest}")
  endforeach()
  if(NOT EXISTS ${out} OR NOT digest STREQUAL "${AEROLITH_POSTGRES_FACTS_DIGEST}")
    cmake_path(GET AEROLITH_POSTGRES PARENT_PATH binaries)
    execute_process(COMMAND bash ${scripts}/extract.sh ${binaries} ${out} ${PROJECT_VERSION} COMMAND_ERROR_IS_FATAL ANY)
    set(AEROLITH_POSTGRES_FACTS_DIGEST ${digest} CACHE INTERNAL "Digest of the inputs of the last extraction")
  endif()
endblock()

add_library(postgresql_facts INTERFACE)
target_include_directories(postgresql_facts INTERFACE ${CMAKE_BINARY_DIR}/generated)
