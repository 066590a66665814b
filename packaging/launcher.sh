#!/bin/sh
# bin/aerolith of the relocatable archive: replaces the paths that are compiled into Debian's libraries.
root=$(dirname "$(dirname "$(readlink -f "$0")")")

# The time zone library reads only this directory, and ignores the rule at the end of a file. A file in zic's "slim"
# format relies on that rule for recent years, so the server would compute wrong times from it.
zone=/usr/share/zoneinfo/America/New_York
if [ ! -r $zone ] || [ "$(wc -c <$zone)" -lt 3000 ]; then
    echo "aerolith: $zone is missing or in the \"slim\" format" >&2
    echo "Install the package tzdata, or compile the time zone database with \`zic -b fat\`." >&2
    exit 1
fi

export PROJ_DATA="${PROJ_DATA:-$root/share/proj}"
export OPENSSL_MODULES="${OPENSSL_MODULES:-$root/lib/ossl-modules}"
for roots in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt \
    /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem /etc/ssl/ca-bundle.pem; do
    [ ! -r $roots ] || export SSL_CERT_FILE="${SSL_CERT_FILE:-$roots}"
done
exec "$root/libexec/aerolith" "$@"
