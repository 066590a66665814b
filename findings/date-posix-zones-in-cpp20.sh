#!/bin/bash
# Howard Hinnant's date 3.0.1: date/ptz.h, for zones written as POSIX does, compiles as C++17 and not as C++20, though date/tz.h does both.
# It opens the namespaces date and std::chrono at once, and since C++20 both have an hh_mm_ss. Declaring the one of date in the header's
# own namespace beforehand settles it. One would think that the library which <chrono> was made from compiles beside it.
# Seen with libhowardhinnant-date-dev 3.0.1+ds-5, g++ 12.2:
#   tz.h, c++20: compiles
#   ptz.h, c++17: compiles
#   ptz.h, c++20: reference to 'hh_mm_ss' is ambiguous
#   ptz.h with the declaration, c++20: compiles
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get -qq -o APT::Sandbox::User=root download libhowardhinnant-date-dev=3.0.1+ds-5
dpkg -x libhowardhinnant-date-dev_*.deb date
try() {  # LABEL STANDARD SOURCE
    if LC_ALL=C g++ -std="$2" -fsyntax-only -I date/usr/include -x c++ - <<<"$3" 2>log; then
        echo "$1, $2: compiles"
    else
        echo "$1, $2: $(sed -n 's/.*error: //p' log | head -1)"
    fi
}
{
    try tz.h c++20 '#include <date/tz.h>'
    try ptz.h c++17 '#include <date/ptz.h>'
    try ptz.h c++20 '#include <date/ptz.h>'
    try 'ptz.h with the declaration' c++20 $'#include <date/tz.h>\nnamespace Posix { using date::hh_mm_ss; }\n#include <date/ptz.h>'
} | tee seen
diff - seen <<'SEEN'
tz.h, c++20: compiles
ptz.h, c++17: compiles
ptz.h, c++20: reference to 'hh_mm_ss' is ambiguous
ptz.h with the declaration, c++20: compiles
SEEN
