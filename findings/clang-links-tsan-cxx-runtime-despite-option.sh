#!/bin/bash
# One would expect -fno-sanitize-link-c++-runtime to omit ThreadSanitizer's C++ runtime, whose operator new is a strong
# symbol and so conflicts with a program's own. clang++ accepts the option without a warning, and links that runtime
# anyway. The C driver omits it.
# Seen with Debian 12's clang-19 19.1.7 on x86-64 (needs the libraries of that package, libclang-cpp19 and libllvm19):
#   links tsan_cxx: no option yes, -fno-sanitize-link-c++-runtime yes, --driver-mode=gcc no
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get -qq -o "APT::Sandbox::User=$(id -un)" download clang-19=1:19.1.7-3~deb12u1
dpkg-deb -x ./*.deb root
echo 'int main() {}' >main.cpp
links() {
    local commands
    commands=$(root/usr/lib/llvm-19/bin/clang++ -fsanitize=thread "$@" -### main.cpp 2>&1) || return
    if [[ $commands == *tsan_cxx* ]]; then echo yes; else echo no; fi
}
option=-fno-sanitize-link-c++-runtime
seen="links tsan_cxx: no option $(links), $option $(links $option), --driver-mode=gcc $(links --driver-mode=gcc)"
echo "$seen"
[[ $seen == "links tsan_cxx: no option yes, $option yes, --driver-mode=gcc no" ]]
