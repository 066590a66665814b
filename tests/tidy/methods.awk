# Prints "class count" for each top-level class with more than 50 methods. Relies on the layout of clang-format.
/^(class|struct) (\[\[[a-z]+\]\] )?[A-Z][A-Za-z0-9:]*( final)?( :.*| \{.*)?$/ && !/\};/ {
    name = $2 ~ /^\[/ ? $3 : $2
    count = 0
}
name && /^    [A-Za-z~[][^=]*[A-Za-z0-9_]\(/ && !/^    (using|static_assert|friend|typedef) |^    std::function<.*> [a-z_]+[;{ ]/ {
    count++
}
name && /^\};/ {
    if (count > 50) print name, count
    name = ""
}
