#!/bin/bash
# notices.sh <folder>: installs THIRD_PARTY.md there, and below notices/ the copyright file of each Debian package in its
# section "In the server", with the licence texts that those files refer to. Fails if a copyright file is missing.
set -euo pipefail
list=$(dirname "$0")/../THIRD_PARTY.md
install -Dm644 -t "$1" "$list"

packages=$(awk -F '|' '/^## / { inside = $0 == "## In the server" } inside { print $3 }' "$list" | grep -oP '`\K[^`, ]+')
for package in $packages; do
    install -Dm644 "/usr/share/doc/$package/copyright" "$1/notices/$package.txt"
done
for licence in /usr/share/common-licenses/*; do
    if grep -qF "$licence" "$1"/notices/*.txt; then install -Dm644 -t "$1/notices/common-licenses" "$licence"; fi
done

cat > "$1/copyright" <<'END'
AerolithDB contains and links third-party software. THIRD_PARTY.md in this folder lists the components, and notices/
holds their copyright notices and licence terms. Those terms cover the components only, not AerolithDB itself.
END
