#!/bin/bash
# compile.sh <source folder> <compiler> <arguments>: runs one compilation through ccache, so that clones share the cache.
export CCACHE_BASEDIR=$1 CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1 CCACHE_PCH_EXTSUM=1
export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime,locale
shift
if [[ " $* " != *" -emit-pch "* ]]; then
    # ccache makes the paths relative, except for that of the header behind `-Xclang -include`.
    exec ccache "${@/#"$PWD"\/CMakeFiles\/pch_/CMakeFiles/pch_}"
fi

# A header that Clang has precompiled contains absolute paths, so each clone needs its own. In its place, ccache hashes
# the file <header>.sum, which is computed here from the options and the contents of the inputs.
set -e -o pipefail
for argument; do
    case ${option:-} in -o) output=$argument ;; -MF) dependencies=$argument ;; esac
    option=$argument
done
touch "$output.sum"
"$@"
inputs=$(sed 's/^[^ ]*: //; s/\\$//' "$dependencies")
# If an input changed during the compilation, its contents do not describe the output, and the sum must match no other.
salt=$(find -L $inputs -newer "$output.sum" -printf '%T@')
{
    echo "${*//"$CCACHE_BASEDIR"/}$salt"
    cat $inputs
} | md5sum >"$output.sum"
