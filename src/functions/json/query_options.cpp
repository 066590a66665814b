#include "functions/json/query_options.h"

#include "types/json/json_tree.h"

namespace aerolith {

std::string_view JsonQueryOptions::words(Behavior behavior) {
    switch (behavior) {
        case Behavior::kError:
            return "ERROR";
        case Behavior::kNull:
            return "NULL";
        case Behavior::kTrue:
            return "TRUE";
        case Behavior::kFalse:
            return "FALSE";
        case Behavior::kEmptyArray:
            return "EMPTY ARRAY";
        case Behavior::kEmptyObject:
            return "EMPTY OBJECT";
        default:
            return "DEFAULT";
    }
}

std::string JsonQueryOptions::text() const {
    std::string out =
        fmt::format("[\"{}{}{}{}\", ", static_cast<char>(on_empty), static_cast<char>(on_error),
                    static_cast<char>(wrapper), omits_quotes ? 'o' : 'k');
    append_json_string(column, out);
    for (const std::string& name : names) append_json_string(name, out += ", ");
    return out + ']';
}

JsonQueryOptions JsonQueryOptions::parse(std::string_view text) {
    JsonTree tree = parse_json(text).value();
    const std::string& codes = tree.items[0].text;
    JsonQueryOptions options{.on_empty = static_cast<Behavior>(codes[0]),
                             .on_error = static_cast<Behavior>(codes[1]),
                             .wrapper = static_cast<Wrapper>(codes[2]),
                             .omits_quotes = codes[3] == 'o',
                             .column = std::move(tree.items[1].text)};
    for (std::size_t i = 2; i < tree.items.size(); ++i)
        options.names.push_back(std::move(tree.items[i].text));
    return options;
}

}  // namespace aerolith
