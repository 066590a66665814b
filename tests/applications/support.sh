# For the applications that come as packages of Debian. They are unpacked, not installed.
set -euo pipefail
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# unpack <version> <package>...: says where their files are. Debian's own revision of the version may be any.
unpack() {
    local version=$1 place=$PWD/$2 file
    if [[ ! -d $place ]]; then
        (cd "$scratch" && apt-get -qq download "${@:2}" 2>/dev/null)
        for file in "$scratch"/*.deb; do
            [[ $(dpkg-deb -f "$file" Version) == *"$version"* ]] || { echo "apt has no $2 $version" >&2; return 1; }
            dpkg-deb -x "$file" "$place"
        done
    fi
    echo "$place"
}

sql() { psql -XqAt -v ON_ERROR_STOP=1 "$@"; }

expect() {
    [[ $1 == "$2" ]] || { printf 'expected: %s\nbut got:  %s\n' "$1" "$2" >&2; exit 1; }
}

# Makes later connections use a new database `app` as its owner, who is not a superuser.
become_database_owner() {
    sql -c 'CREATE ROLE app CREATEDB' -c 'CREATE DATABASE app OWNER app'
    export PGDATABASE=app PGOPTIONS='-c role=app'
}
