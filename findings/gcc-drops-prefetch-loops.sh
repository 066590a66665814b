#!/bin/bash
# GCC 12.2, x86-64: a C++ helper that does nothing but __builtin_prefetch in a loop is taken to have no effect, and at -O2 and -O3 its
# call goes before it is inlined: not one prefetch instruction is left, without a warning. -O1 and clang 14 keep it, and so does GCC when it
# may not assume that loops end, or when an empty `asm volatile` stands beside the prefetch.
# Seen with g++ 12.2.0-14+deb12u1 (prefetch instructions in the output):
#   -O1: 1
#   -O2: 0
#   -O3: 0
#   -O2 -fno-finite-loops: 1
#   -O2 -DKEEP: 1
set -euo pipefail
[[ $(g++ -dumpfullversion) == 12.2.0 ]] || { echo "this is about g++ 12.2.0, as Debian 12 has it"; exit 1; }
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cat >try.cpp <<'CPP'
inline void ahead(const char* const* texts, const unsigned long* sizes, int row, int rows) {
    if (row + 4 >= rows) return;
    for (unsigned long at = 0; at < sizes[row + 4]; at += 64) {
        __builtin_prefetch(texts[row + 4] + at);
#ifdef KEEP
        asm volatile("");
#endif
    }
}

long first_bytes(const char* const* texts, const unsigned long* sizes, int rows) {
    long sum = 0;
    for (int row = 0; row < rows; ++row) {
        ahead(texts, sizes, row, rows);
        sum += texts[row][0];
    }
    return sum;
}
CPP
for options in -O1 -O2 -O3 '-O2 -fno-finite-loops' '-O2 -DKEEP'; do
    # shellcheck disable=SC2086
    echo "$options: $(g++ $options -S -o - try.cpp | grep -c prefetcht0 || true)"
done | tee seen
diff - seen <<'SEEN'
-O1: 1
-O2: 0
-O3: 0
-O2 -fno-finite-loops: 1
-O2 -DKEEP: 1
SEEN
