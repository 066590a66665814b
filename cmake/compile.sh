#!/bin/bash
# compile.sh <source folder> <compiler> <arguments>: runs one compilation through ccache, so that clones share the cache.
export CCACHE_BASEDIR=$1 CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1 CCACHE_PCH_EXTSUM=1
export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
shift
[[ " $* " == *" -emit-pch "* ]] || exec ccache "$@"

# A header that Clang has precompiled contains absolute paths, so each clone needs its own. In its place, ccache hashes
# the file <header>.sum, which is computed here from the options and the contents of the inputs.
set -e -o pipefail
"$@"
for argument; do
    case ${option:-} in -o) output=$argument ;; -MF) dependencies=$argument ;; esac
    option=$argument
done
{
    echo "${*//"$CCACHE_BASEDIR"/}"
    sed 's/^[^ ]*: //; s/\\$//' "$dependencies" | xargs cat
} | md5sum >"$output.sum"
