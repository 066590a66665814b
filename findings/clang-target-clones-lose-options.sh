#!/bin/bash
# One would expect a function with target_clones to inline its helpers, whatever -m options the file is compiled with.
# Clang's clones do not inherit these options, and a helper that has them is then called for each element of a loop.
# Even the clone for x86-64-v3 is affected by -mpclmul, which that level does not include. There is no warning.
# Seen with Debian 12's clang-19 19.1.7 on x86-64 (needs the libraries of that package, libclang-cpp19 and libllvm19):
#   clones that call the helper: no option 0, -msse4.2 1, -mpclmul 2
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get -qq -o "APT::Sandbox::User=$(id -un)" download clang-19=1:19.1.7-3~deb12u1
dpkg-deb -x ./*.deb root
cat >sum.cpp <<'SOURCE'
static int twice(int value) { return 2 * value; }
[[gnu::target_clones("default", "arch=x86-64-v3")]] int sum(const int* values, int count) {
    int total = 0;
    for (int i = 0; i < count; ++i) total += twice(values[i]);
    return total;
}
SOURCE
calls() { root/usr/lib/llvm-19/bin/clang++ -O2 "$@" -S -o - sum.cpp | awk '/call.*twice/ { n++ } END { print n + 0 }'; }
seen="clones that call the helper: no option $(calls), -msse4.2 $(calls -msse4.2), -mpclmul $(calls -mpclmul)"
echo "$seen"
[[ $seen == "clones that call the helper: no option 0, -msse4.2 1, -mpclmul 2" ]]
