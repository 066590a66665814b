#!/bin/bash
# notices.sh <folder> [files]: installs THIRD_PARTY.md there, and below notices/ the copyright file of each Debian
# package in its section "In the server", with the licence texts that those files refer to. Fails if a copyright file is
# missing. `files` are copies from this machine that are distributed too. Their packages get notices as well, and
# packages.txt lists them in the format of dpkg's status file.
set -euo pipefail
list=$(dirname "$0")/../THIRD_PARTY.md
install -Dm644 -t "$1" "$list"

packages=$(awk -F '|' '/^## / { inside = $0 == "## In the server" } inside { print $3 }' "$list" \
    | grep -oP '`\K[^`, ]+')
if [[ $# -gt 1 ]]; then
    # dpkg knows a file in /usr/lib or /usr/bin under only one of its two names.
    mapfile -t names < <(realpath "${@:2}" | sed -E 'p; s#^/usr/(lib|bin)#/\1#')
    copied=$({ dpkg -S "${names[@]}" 2>/dev/null || true; } | grep -v '^diversion' \
        | cut -d: -f1 | tr -s ', ' '\n' | sort -u)
    format='Package: ${Package}\nStatus: install ok installed\nArchitecture: ${Architecture}\n'
    format+='Source: ${source:Package} (${source:Version})\nVersion: ${Version}\n\n'
    dpkg-query -W -f "$format" $copied >"$1/packages.txt"
    packages+=" $copied"
fi
for package in $packages; do
    package=$(awk -v release="$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" -v name="$package" \
        '$1 == release && $2 == name { name = $3 } END { print name }' "$(dirname "$0")/../packages.txt")
    install -Dm644 "/usr/share/doc/$package/copyright" "$1/notices/$package.txt"
done
for licence in /usr/share/common-licenses/*; do
    if grep -qF "$licence" "$1"/notices/*.txt; then install -Dm644 -t "$1/notices/common-licenses" "$licence"; fi
done

cat > "$1/copyright" <<'END'
AerolithDB contains and links third-party software. THIRD_PARTY.md in this folder lists the components, and notices/
holds their copyright notices and licence terms. Those terms cover the components only, not AerolithDB itself.
END
