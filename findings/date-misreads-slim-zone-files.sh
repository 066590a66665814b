#!/bin/bash
# With USE_OS_TZDB, Howard Hinnant's date library ignores TZDIR, and also the rule at the end of a zone file. zic's default
# format ("slim") leaves all years after the last change of the law to that rule, so the library reports no error and a
# wrong offset. glibc reads the same file correctly. Debian's files are "fat".
# Seen with libhowardhinnant-date-dev 3.0.1, for New York on 2026-01-15:
#   fat: date -0500, glibc -0500
#   slim in TZDIR: date -0500, glibc -0500
#   slim: date -0400, glibc -0500
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >try.cpp <<'CPP'
#include <date/tz.h>
#include <iostream>
int main() {
    using namespace date;
    std::cout << format("%z", make_zoned("America/New_York", sys_days(2026_y / 1 / 15)));
}
CPP
g++ -std=c++17 -DUSE_OS_TZDB=1 -DONLY_C_LOCALE=1 -DHAS_STRING_VIEW=1 try.cpp -o try -ldate-tz
/usr/sbin/zic -b slim -d slim /usr/share/zoneinfo/tzdata.zi
show='echo "$0: date $(./try), glibc $(TZ=America/New_York date -d 2026-01-15 +%z)"'
{
    sh -c "$show" fat
    TZDIR=$work/slim sh -c "$show" "slim in TZDIR"
    unshare -rm sh -c "mount --bind slim/America /usr/share/zoneinfo/America && $show" slim
} | tee seen
diff - seen <<'SEEN'
fat: date -0500, glibc -0500
slim in TZDIR: date -0500, glibc -0500
slim: date -0400, glibc -0500
SEEN
