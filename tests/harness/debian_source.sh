#!/bin/bash
# debian_source.sh <suite> <package> <folder> <pattern>...: unpacks the matching files of a source package into a new folder.
# Uses the machine's Debian mirrors with a private package list, which leaves apt's configuration as it is.
set -euo pipefail
suite=$1 package=$2 folder=$(realpath -m "$3") scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
echo "Downloading the source of $package"
cd "$scratch"
mkdir -p lists/partial unpacked "$(dirname "$folder")"
apt-get indextargets --format "deb-src \$(REPO_URI) $suite main" 'Created-By: Packages' 'Origin: Debian' \
    'Label: Debian' | sort -u >sources.list
options=(-qq -o "Dir::Etc::sourcelist=$scratch/sources.list" -o Dir::Etc::sourceparts=-
    -o "Dir::State::lists=$scratch/lists" -o "Dir::Cache=$scratch" -o "APT::Sandbox::User=$(id -un)")
apt-get "${options[@]}" update
apt-get "${options[@]}" source --download-only "$package"
tar -xf "$package"_*.orig.tar.* -C unpacked --strip-components=1 --wildcards "${@:4}"
mv unpacked "$folder"
