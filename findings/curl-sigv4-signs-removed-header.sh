#!/usr/bin/env bash
# "Expect:" without a value is the usual way to keep curl from sending that header. With --aws-sigv4, curl 7.88.1 (Debian 12's)
# leaves it out of the request and still lists it as signed; SeaweedFS 4.18 answers such a request with 403 SignatureDoesNotMatch.
# Seen, with the header sent by neither:   7.88.1  SignedHeaders=expect;host;x-amz-date      8.23.0  SignedHeaders=host;x-amz-content-sha256;x-amz-date
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
signed_by() {
    micromamba create -qy -p "$work/$1" -c conda-forge "curl=$1" >/dev/null
    python3 - "$work/$1/bin/curl" <<'TEXT'
import re, socket, subprocess, sys
listener = socket.create_server(("127.0.0.1", 0))
client = subprocess.Popen([sys.argv[1], "-s", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", "id:secret",
                           "-H", "Expect:", f"http://127.0.0.1:{listener.getsockname()[1]}/bucket/key"])
connection, _ = listener.accept()
request = connection.recv(65536).decode()
connection.sendall(b"HTTP/1.1 204 No Content\r\n\r\n")
client.wait()
assert "\nexpect" not in request.lower()
print(re.search("SignedHeaders=([^,]*)", request)[1])
TEXT
}
old=$(signed_by 7.88.1) new=$(signed_by 8.23.0)
echo "7.88.1 $old, 8.23.0 $new"
[ "$old" = "expect;host;x-amz-date" ] && [ "$new" = "host;x-amz-content-sha256;x-amz-date" ]
