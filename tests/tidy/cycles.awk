# Prints "layer a b" for each two subfolders of a layer that include each other. The arguments are the files of src/.
FILENAME !~ /_test\.(cpp|h)$/ && match($0, /^#include "[a-z_]+\/[a-z_0-9]+\//) {
    split(substr($0, 11, RLENGTH - 10), target, "/")
    if (split(FILENAME, path, "/") > 3 && path[2] == target[1] && path[3] != target[2])
        includes[path[2], path[3], target[2]] = 1
}
END {
    for (key in includes) {
        split(key, each, SUBSEP)
        if (each[2] < each[3] && (each[1], each[3], each[2]) in includes) print each[1], each[2], each[3]
    }
}
