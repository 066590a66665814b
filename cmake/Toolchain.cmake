# Compiler flags, sanitizers, ccache and a fast linker. Included before any target exists.
find_program(CCACHE ccache)
if(CCACHE AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_CURRENT_LIST_DIR}/compile.sh ${CMAKE_SOURCE_DIR})
endif()
find_program(MOLD mold)
find_program(LLD ld.lld)
if(MOLD)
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
else()
  # libstdc++ 12 calls its own deprecated get_temporary_buffer.
  add_compile_options(-Wno-deprecated-declarations)
  # A designated initializer omits the fields that keep their defaults.
  add_compile_options(-Wno-missing-designated-field-initializers)
endif()

# The options of code that is never hot, and of most test code. Such code uses the precompiled headers of optimized
# code, which Clang must be told to accept; Ninja keeps them up to date. GCC cannot, and so optimizes everything.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # Hidden, so that shared libraries do not call these copies of inline functions instead of their own.
  set(AEROLITH_UNOPTIMIZED -O0 -fvisibility-inlines-hidden "SHELL:-Xclang -fno-validate-pch")
  # The options of code without tight loops over rows. Clang's default inlining makes it larger, and slower to compile.
  set(AEROLITH_COMPACT -fno-unroll-loops -fno-slp-vectorize -mllvm=-inline-threshold=75 -mllvm=-inlinehint-threshold=150)
endif()

set(AEROLITH_SANITIZE "" CACHE STRING "Comma-separated sanitizers: address,undefined or thread (Clang only)")
if(AEROLITH_SANITIZE)
  # UBSan continues after a report, so one run finds them all; tests/harness/isolate.sh then fails the suite.
  # ASan covers the object-size check.
  add_compile_options(-fsanitize=${AEROLITH_SANITIZE} -fno-sanitize=object-size -O1 -g1)
  add_link_options(-fsanitize=${AEROLITH_SANITIZE})
  # For the short runs of `./dev test`: optimizing instrumented code doubles its compile time.
  if(AEROLITH_OPTIMIZE_ONLY_TIGHT_LOOPS)
    set(AEROLITH_COMPACT -O0 -Xclang=-fno-validate-pch)
  endif()
  # The sources test GCC's macros, which Clang does not define.
  if(AEROLITH_SANITIZE MATCHES "thread")
    add_compile_definitions(__SANITIZE_THREAD__)
    # The server cannot replace the operator new of TSan's C++ runtime, and only the C driver omits that runtime.
    add_link_options(--driver-mode=gcc)
    string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " -lstdc++")
  else()
    add_compile_definitions(__SANITIZE_ADDRESS__)
  endif()
endif()

if(AEROLITH_COVERAGE)
  add_compile_options(--coverage -fprofile-update=single -Og)
  add_link_options(--coverage)
endif()

if(AEROLITH_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link -fno-sanitize-recover=all)
endif()
