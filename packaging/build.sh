#!/bin/bash
# build.sh <aerolith> <folder>: writes the Debian package of that program there, and prints its path.
# AEROLITH_REVISION: what follows the program's version (default: the number of commits).
set -euo pipefail
program=$(realpath "$1")
out=$(realpath "$2")
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
umask 022

install -Ds "$program" "$root/usr/bin/aerolith"
install -Dm644 -t "$root/lib/systemd/system" aerolith.service
install -Dm600 aerolith.default "$root/etc/default/aerolith"
install -Dm644 aerolith.logrotate "$root/etc/logrotate.d/aerolith"
install -Dm644 -t "$root/usr/share/aerolith" grafana-dashboard.json prometheus-alerts.yml
(cd ../docs && find . -name "*.md" -exec install -Dm644 {} "$root/usr/share/doc/aerolith/{}" \;)
install -Dm644 -t "$root/usr/share/doc/aerolith/pictures" ../docs/pictures/*
./notices.sh "$root/usr/share/doc/aerolith"
install -Dm755 -t "$root/DEBIAN" debian/{postinst,prerm,postrm}
printf '%s\n' /etc/{default,logrotate.d}/aerolith >"$root/DEBIAN/conffiles"

# The manual is the program's own help.
mkdir -p "$root/usr/share/man/man1"
{
    printf '.TH AEROLITH 1\n.SH NAME\naerolith \\- a SQL and JSON database for PostgreSQL clients\n'
    for command in "" start status stop sql backup restore cluster cert demo doc migrate decrypt verify completion; do
        printf '.SH "aerolith %s"\n.nf\n' "$command"
        "$root/usr/bin/aerolith" $command --help | sed 's/\\/\\e/g; s/^/\\\&/'
        echo .fi
    done
    printf '.SH SEE ALSO\n/usr/share/doc/aerolith/start/install.md, psql(1)\n'
} | gzip -9n >"$root/usr/share/man/man1/aerolith.1.gz"

mkdir "$work/debian"
echo 'Source: aerolith' >"$work/debian/control"
libraries=$(cd "$work" && dpkg-shlibdeps -O root/usr/bin/aerolith | sed 's/^shlibs:Depends=//')
version=$("$program" version | grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1)-${AEROLITH_REVISION:-$(git rev-list --count HEAD)}
architecture=$(dpkg --print-architecture)
sed "s/@VERSION@/$version/; s/@ARCHITECTURE@/$architecture/; s/@LIBRARIES@/$libraries/; s/@SIZE@/$(du -sk "$root" | cut -f1)/" \
    debian/control >"$root/DEBIAN/control"
package=$out/aerolith_${version}_$architecture.deb
dpkg-deb --root-owner-group -Zzstd --build "$root" "$package" >/dev/null
echo "$package"
