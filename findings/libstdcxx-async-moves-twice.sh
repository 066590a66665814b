#!/bin/bash
# libstdc++ of GCC 12.2: where std::async may choose and no thread can be started, it defers the call, as the standard allows; but the
# attempt has moved the arguments and the function object away by then, and the deferred call gets what is left of them. Nothing says so.
# What is passed as an lvalue is copied each time, and arrives.
# Seen with g++ 12.2.0-14+deb12u1 (the size of a string of 100 bytes, as the function sees it):
#   temporary argument: deferred, 0
#   captured by a temporary lambda: deferred, 0
#   named argument: deferred, 100
set -euo pipefail
[[ $(g++ -dumpfullversion) == 12.2.0 ]] || { echo "this is about g++ 12.2.0, as Debian 12 has it"; exit 1; }
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
cat >try.cpp <<'CPP'
#include <sys/resource.h>
#include <unistd.h>

#include <future>
#include <iostream>

void tell(const char* name, std::future<std::size_t> size) {
    const bool is_deferred = size.wait_for(std::chrono::seconds(0)) == std::future_status::deferred;
    std::cout << name << (is_deferred ? ": deferred, " : ": on a thread, ") << size.get() << '\n';
}

int main() {
    const rlimit no_threads{0, 0};
    // The limit does not hold for root.
    if ((getuid() == 0 && setuid(65534) != 0) || setrlimit(RLIMIT_NPROC, &no_threads) != 0) return 1;
    const auto size_of = [](std::string text) { return text.size(); };
    const std::string named(100, 'x');
    tell("temporary argument", std::async(size_of, std::string(named)));
    tell("captured by a temporary lambda", std::async([text = std::string(named)] { return text.size(); }));
    tell("named argument", std::async(size_of, named));
}
CPP
g++ -O2 -o try try.cpp
./try | tee seen
diff - seen <<'SEEN'
temporary argument: deferred, 0
captured by a temporary lambda: deferred, 0
named argument: deferred, 100
SEEN
