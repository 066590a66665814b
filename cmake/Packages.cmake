# The third-party libraries that the build may use. docs/architecture.md lists the folders that use each.
set(THREADS_PREFER_PTHREAD_FLAG ON)
find_package(Threads REQUIRED)
find_package(fmt REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(LibXml2 REQUIRED)
find_package(ICU REQUIRED COMPONENTS uc i18n data)
find_package(Boost 1.81 REQUIRED COMPONENTS context)

function(aerolith_package name)  # defines an interface target from library and header names
  cmake_parse_arguments(P "" "HEADER" "LIBRARIES;SUFFIXES" ${ARGN})
  add_library(pkg_${name} INTERFACE)
  foreach(library ${P_LIBRARIES})
    string(MAKE_C_IDENTIFIER "AEROLITH_LIB_${library}" variable)
    find_library(${variable} ${library} REQUIRED)
    target_link_libraries(pkg_${name} INTERFACE ${${variable}})
  endforeach()
  if(P_HEADER)
    find_path(AEROLITH_INC_${name} ${P_HEADER} PATH_SUFFIXES ${P_SUFFIXES} REQUIRED)
    target_include_directories(pkg_${name} SYSTEM INTERFACE ${AEROLITH_INC_${name}})
  endif()
endfunction()

# Link RocksDB statically, which is a third faster. Debian builds both variants with assertions, but the shared library
# also accesses thread-local variables indirectly.
find_library(AEROLITH_LIB_rocksdb librocksdb.a REQUIRED)
aerolith_package(rocksdb HEADER rocksdb/db.h)
aerolith_package(rocksdb_compression LIBRARIES snappy lz4 zstd z bz2)
aerolith_package(zlib LIBRARIES z)
target_link_libraries(pkg_rocksdb INTERFACE ${AEROLITH_LIB_rocksdb} pkg_rocksdb_compression Threads::Threads ${CMAKE_DL_LIBS})
aerolith_package(simdjson HEADER simdjson.h LIBRARIES simdjson)
aerolith_package(stemmer HEADER libstemmer.h LIBRARIES stemmer)
aerolith_package(crypt HEADER crypt.h LIBRARIES crypt)
aerolith_package(pcre2 HEADER pcre2.h LIBRARIES pcre2-8)
aerolith_package(date HEADER date/tz.h LIBRARIES date-tz)
# These definitions must match the package's build, because the layout of its classes depends on them.
target_compile_definitions(pkg_date INTERFACE USE_OS_TZDB=1 ONLY_C_LOCALE=1 HAS_STRING_VIEW=1)
# Link libraft statically, so that only its core is included and not its event loop.
aerolith_package(raft HEADER raft.h LIBRARIES libraft.a)
aerolith_package(xxhash HEADER xxhash.h LIBRARIES xxhash)
aerolith_package(spdlog HEADER spdlog/spdlog.h LIBRARIES spdlog)
target_compile_definitions(pkg_spdlog INTERFACE SPDLOG_SHARED_LIB SPDLOG_COMPILED_LIB SPDLOG_FMT_EXTERNAL)
target_link_libraries(pkg_spdlog INTERFACE fmt::fmt)
aerolith_package(jemalloc LIBRARIES jemalloc)
aerolith_package(doctest HEADER doctest/doctest.h)
aerolith_package(lz4 HEADER lz4.h LIBRARIES lz4)
aerolith_package(isal HEADER isa-l/crc.h LIBRARIES isal)
# Only one Abseil container is used. These libraries contain the functions that it calls on failure.
aerolith_package(absl HEADER absl/container/btree_set.h
                 LIBRARIES libabsl_throw_delegate.a libabsl_raw_logging_internal.a)
aerolith_package(zstd HEADER zstd.h LIBRARIES zstd)
aerolith_package(curl HEADER curl/curl.h LIBRARIES curl)
aerolith_package(ldap HEADER ldap.h LIBRARIES ldap lber)
aerolith_package(sodium HEADER sodium.h LIBRARIES sodium)
