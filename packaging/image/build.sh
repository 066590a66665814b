#!/bin/bash
# build.sh <aerolith> <folder>: writes an image of that program to aerolith-image.tar there, and prints its path.
# The archive is an OCI image layout, with the manifest.json that `docker load` needs. Its files are copies from this
# machine's Debian packages, so the build needs no container runtime, no network and no root.
set -euo pipefail
program=$(realpath "$1")
out=$(realpath "$2")
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022
version=$("$program" version | grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1)
readonly user=999 # of the image `postgres`

# The layer that changes only with Debian's packages: libraries, their data, and the programs that scripts commonly use.
system_layer() {
    local root=$work/system lib=/usr/lib/$(uname -m)-linux-gnu programs libraries data file
    mkdir -p "$root"/{usr/{bin,lib/ssl,lib64},etc/ssl/certs,dev,proc,sys,run,var/lib/dpkg,docker-entrypoint-initdb.d}
    ln -s usr/{bin,lib,lib64} "$root"
    ln -s ../run "$root/var"
    install -dm1777 "$root"/{tmp,run/postgresql}

    mapfile -t programs < <(dpkg -L coreutils | grep -E '^(/usr)?/bin/' | grep -v '\.')
    programs+=(/usr/bin/{awk,bash,curl,find,getent,grep,gzip,hostname,jq,sed,sh,tar,xargs,xz,zstd}
        /usr/lib/postgresql/15/bin/{createdb,createuser,dropdb,pg_dump,pg_dumpall,pg_isready,pg_restore,psql})
    install -t "$root/usr/bin" "${programs[@]}"
    # These refuse a newer server, so they request the announcement of their own version.
    mkdir -p "$root/usr/libexec"
    for file in pg_dump pg_dumpall; do
        mv "$root/usr/bin/$file" "$root/usr/libexec"
        printf '#!/bin/sh\nPGOPTIONS="-c aerolith.announced_version=15 $PGOPTIONS" exec /usr/libexec/%s "$@"\n' "$file" |
            install /dev/stdin "$root/usr/bin/$file"
    done
    mapfile -t libraries < <(ldd "$program" "${programs[@]}" | grep -oP '\s\K/\S+(?= \()' | sort -u)
    for file in "${libraries[@]}"; do install -D "$file" "$root$file"; done
    data=("$lib"/{gconv,ossl-modules} /usr/lib/locale/C.utf8 /usr/share/zoneinfo /usr/lib/os-release
        /usr/share/proj /etc/debian_version)
    (cd / && cp -a --parents "${data[@]#/}" "$root")
    rm -rf "$root"/usr/share/zoneinfo/right
    ln -s ../usr/share/zoneinfo/Etc/UTC "$root/etc/localtime"
    ln -s ../usr/lib/os-release "$root/etc"

    # Not the machine's bundle, which may have private authorities.
    awk 1 /usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"
    ln -s /etc/ssl/certs/ca-certificates.crt "$root/usr/lib/ssl/cert.pem"
    printf '%s\n' root:x:0:0::/:/bin/bash "postgres:x:$user:$user::/var/lib/postgresql:/bin/bash" >"$root/etc/passwd"
    printf '%s\n' root:x:0: "postgres:x:$user:" >"$root/etc/group"
    echo 'hosts: files dns' >"$root/etc/nsswitch.conf"

    ../notices.sh "$root/usr/share/doc/aerolith" "${programs[@]}" "${libraries[@]}" "${data[@]}" \
        /usr/share/ca-certificates/mozilla
    cp "$root/usr/share/doc/aerolith/packages.txt" "$root/var/lib/dpkg/status" # for vulnerability scanners
    archive "$root" 0 .
}

server_layer() {
    local root=$work/server
    install -Ds "$program" "$root/usr/local/bin/aerolith"
    install entrypoint.sh "$root/usr/local/bin/docker-entrypoint.sh"
    # The server tells by its own size and time whether it wrote the cached column segments.
    archive "$root" 0 usr/local --mtime="$program"
}

# A new volume takes its owner and mode from this directory. With the mode, any user can run the image.
volume_layer() {
    install -dm1777 "$work"/volume/var/lib/postgresql{,/data}
    archive "$work/volume" $user var/lib/postgresql
}

# archive <root> <owner> <path> [options]: prints a tar file that depends only on names, modes and contents.
archive() { tar -C "$1" --sort=name --mtime=@0 --owner="$2" --group="$2" --numeric-owner "${@:4}" -c "$3"; }

# add_blob <media type>: stores standard input, and prints its OCI descriptor.
add_blob() {
    local digest
    digest=$(tee "$work/blob" | sha256sum | cut -d' ' -f1)
    jq -nc --arg type "application/vnd.oci.image.$1" --arg digest "sha256:$digest" \
        --argjson size "$(stat -c %s "$work/blob")" '{mediaType: $type, digest: $digest, size: $size}'
    mv "$work/blob" "$work/image/blobs/sha256/$digest"
}

mkdir -p "$work/image/blobs/sha256"
for layer in system volume server; do
    "${layer}_layer" >"$work/layer"
    sha256sum "$work/layer" | jq -R '"sha256:" + .[:64]' >>"$work/contents"
    gzip -n <"$work/layer" | add_blob layer.v1.tar+gzip >>"$work/layers"
done

config=$(jq -sc --arg architecture "$(dpkg --print-architecture)" --arg user "$user:$user" --arg version "$version" '{
    architecture: $architecture, os: "linux", rootfs: {type: "layers", diff_ids: .},
    config: {
        User: $user, Entrypoint: ["docker-entrypoint.sh"], Cmd: ["postgres"], WorkingDir: "/", StopSignal: "SIGTERM",
        Env: ["PATH=/usr/local/bin:/usr/bin", "LANG=C.UTF-8", "PGDATA=/var/lib/postgresql/data",
              "PGHOST=/var/run/postgresql", "PGPORT=5432", "PGUSER=postgres"],
        ExposedPorts: {"5432/tcp": {}, "7433/tcp": {}, "9433/tcp": {}}, Volumes: {"/var/lib/postgresql/data": {}},
        Labels: {"org.opencontainers.image.title": "AerolithDB", "org.opencontainers.image.version": $version}
    }}' "$work/contents" | add_blob config.v1+json)
manifest=$(jq -sc --argjson config "$config" \
    '{schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", config: $config, layers: .}' \
    "$work/layers")

add_blob manifest.v1+json <<<"$manifest" | jq --arg version "$version" \
    '{schemaVersion: 2, manifests: [. + {annotations: {
    "org.opencontainers.image.ref.name": $version,
    "io.containerd.image.name": "docker.io/library/aerolith:\($version)"}}]}' \
    >"$work/image/index.json"
echo '{"imageLayoutVersion": "1.0.0"}' >"$work/image/oci-layout"
jq --arg version "$version" 'def file: "blobs/" + (.digest | sub(":"; "/"));
    [{Config: (.config | file), RepoTags: ["aerolith:\($version)"], Layers: (.layers | map(file))}]' \
    <<<"$manifest" >"$work/image/manifest.json"
tar -C "$work/image" --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -cf "$out/aerolith-image.tar" \
    blobs index.json manifest.json oci-layout
echo "$out/aerolith-image.tar"
