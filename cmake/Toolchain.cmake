# Compiler flags, sanitizers, ccache and a fast linker. Included before any target exists.
find_program(CCACHE ccache)
if(CCACHE)
  # Precompiled headers need the sloppiness options. CCACHE_BASEDIR makes paths relative, so that clones share the
  # cache.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
      CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1 ${CCACHE})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(-fpch-preprocess)
  endif()
endif()
find_program(MOLD mold)
find_program(LLD ld.lld)
if(MOLD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" OR MOLD AND CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  add_link_options(-fuse-ld=mold)
elseif(LLD)
  add_link_options(-fuse-ld=lld)
endif()

add_compile_options(-Wall -Wextra -Wno-missing-field-initializers -fno-omit-frame-pointer)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-msse4.2 -mpclmul)
else()
  # All nodes of a cluster must compute bit-identical floating-point results.
  add_compile_options(-fsigned-char -ffp-contract=off -Wno-psabi)
endif()
if(AEROLITH_WERROR)
  add_compile_options(-Werror)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # GCC 12 reports these falsely through inlined standard library code at -O2.
  add_compile_options(-Wno-maybe-uninitialized -Wno-stringop-overflow -Wno-stringop-overread -Wno-array-bounds
                      -Wno-restrict -Wno-dangling-pointer -Wno-free-nonheap-object)
  # GCC treats the files of a unity batch as headers, and warns about their anonymous namespaces.
  add_compile_options(-Wno-subobject-linkage)
  # By default, GCC's garbage collector starts at 128 MB, which costs about 6 % of a batch's compile time.
  add_compile_options(--param=ggc-min-heapsize=786432)
endif()

set(AEROLITH_SANITIZE "" CACHE STRING "Comma-separated sanitizers: address,undefined or thread")
if(AEROLITH_SANITIZE)
  # UBSan continues after a report, so one run finds them all; tests/harness/isolate.sh then fails the suite.
  # ASan covers the object-size check.
  add_compile_options(-fsanitize=${AEROLITH_SANITIZE} -fno-sanitize=object-size -Og -g1)
  add_link_options(-fsanitize=${AEROLITH_SANITIZE})
  # With GCC's shared runtimes, UBSan ignores log_path when ASan is loaded too.
  add_link_options("$<$<CXX_COMPILER_ID:GNU>:-static-libasan;-static-libubsan>")
endif()

if(AEROLITH_SANITIZE OR CMAKE_BUILD_TYPE STREQUAL "Debug")
  add_compile_definitions(AEROLITH_DEBUG_ASSERTS)
endif()

if(AEROLITH_COVERAGE)
  add_compile_options(--coverage -fprofile-update=single -Og)
  add_link_options(--coverage)
endif()

if(AEROLITH_FUZZ)
  # The sources test GCC's macro, which clang does not define.
  add_compile_definitions(__SANITIZE_ADDRESS__)
  add_compile_options(-fsanitize=fuzzer-no-link -fno-sanitize-recover=all)
endif()
