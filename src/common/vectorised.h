#pragma once

/// Compiles a function for several x86-64 instruction set levels; the best one that the CPU supports is selected at
/// startup. Place it before the definition of a function that loops over plain numbers and calls only inline functions.
/// Disabled in sanitizer builds, whose runtime is not yet initialized when the selection runs.
#if !defined(__x86_64__) || defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define VECTORISED
#elif defined(__clang__) && defined(__SSE4_2__)
#error "Pass this file to aerolith_multiversioned() in CMakeLists.txt"
#elif defined(__clang__)
// Clang rejects `flatten` here, so mark a large function that contains the loop as always_inline. Clang 19 also omits
// inline constructors that only such a function calls, and the link fails.
#define VECTORISED [[gnu::target_clones("default", "arch=x86-64-v3", "arch=x86-64-v4")]]
#else
#define VECTORISED \
    [[gnu::flatten, gnu::target_clones("default", "arch=x86-64-v3", "arch=x86-64-v4")]]
#endif
