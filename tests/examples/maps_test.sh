#!/bin/bash
# maps_test.sh <source folder>: loads examples/maps, and looks for a city in the tile that covers it and in another.
set -euo pipefail
psql -Xq -v ON_ERROR_STOP=1 -f "$1/examples/maps/load.sql"
[[ $(psql -XAtc "SELECT position('Zurich' IN tile(4, 8, 5)) > 0 AND position('Zurich' IN tile(4, 3, 5)) = 0") == t ]]
echo "1 passed, 0 failed"
