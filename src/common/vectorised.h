#pragma once

/// Before the definition of a function that loops over plain numbers and calls nothing that is not
/// inline: it is compiled for several generations of processors, and the program takes the newest that
/// the machine has when it starts. Sanitizers are not ready by then.
#if defined(__x86_64__) && !defined(__clang__) && !defined(__SANITIZE_ADDRESS__) && \
    !defined(__SANITIZE_THREAD__)
#define VECTORISED \
    [[gnu::flatten, gnu::target_clones("default", "arch=x86-64-v3", "arch=x86-64-v4")]]
#else
#define VECTORISED
#endif
