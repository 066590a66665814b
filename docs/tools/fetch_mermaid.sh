#!/bin/bash
# fetch_mermaid.sh <folder>: downloads Mermaid from npm unless the folder has it, and prints the path of its script.
# Debian 12 has no package of Mermaid, and the manual's theme would load it from the network in the reader's browser.
set -euo pipefail
version=11.12.0
sha256=93492e4d609be83653a41c435f4cbd7e74419f7fa6b4fc90a8c983195f64af82
folder=$1/mermaid-$version
if [[ ! -f $folder/mermaid.min.js ]]; then
    mkdir -p "$folder"
    archive=$folder/$(npm pack --loglevel=error --pack-destination "$folder" "mermaid@$version")
    sha256sum --check --quiet <<< "$sha256  $archive" >&2
    # The manual distributes the script, so the script carries its licence.
    {
        printf '/*!\n%s\n*/\n' "$(tar -xzOf "$archive" package/LICENSE)"
        tar -xzOf "$archive" package/dist/mermaid.min.js
    } > "$folder/partial.js"
    mv "$folder/partial.js" "$folder/mermaid.min.js"
    rm "$archive"
fi
echo "$folder/mermaid.min.js"
