#!/bin/bash
# The operators @? and @@ cannot be given variables. PostgreSQL 15.18 takes one in their path for JSON's null; 15.20 raises an error,
# though these operators are known for suppressing errors. One would not expect a minor release to make a query fail that had an answer.
# Seen with Debian 12's packages (the libraries that they need have to be installed):
#   15.18 answer = "t"
#   15.20 could not find jsonpath variable "x"
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 777 "$folder"
cd "$folder"
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
for version in 15.18 15.20; do
    apt-get -qq download "postgresql-15=$version-0+deb12u1"
    dpkg -x postgresql-15_"$version"*.deb "$version"
    programs=$version/usr/lib/postgresql/15/bin
    "${as_user[@]}" "$programs/initdb" -D "data$version" --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
    "${as_user[@]}" "$programs/postgres" --single -D "data$version" postgres 2>&1 <<<"SELECT jsonb 'null' @@ '\$ == \$x' AS answer" |
        sed -n "s/.* 1: \(.* = \".*\"\).*/$version \1/p; s/.*ERROR:  /$version /p"
done | tee seen
diff - seen <<'SEEN'
15.18 answer = "t"
15.20 could not find jsonpath variable "x"
SEEN
