#include "features/logical_decoding/output/wal2json_options.h"

#include <algorithm>

namespace aerolith {
namespace {

constexpr std::pair<std::string_view, bool Wal2JsonOptions::*> kWal2JsonFlags[] = {
    {"include-transaction", &Wal2JsonOptions::transaction},
    {"include-xids", &Wal2JsonOptions::xids},
    {"include-timestamp", &Wal2JsonOptions::timestamp},
    {"include-origin", &Wal2JsonOptions::origin},
    {"include-lsn", &Wal2JsonOptions::lsn},
    {"include-schemas", &Wal2JsonOptions::schemas},
    {"include-types", &Wal2JsonOptions::types},
    {"include-type-oids", &Wal2JsonOptions::type_oids},
    {"include-typmod", &Wal2JsonOptions::typmod},
    {"include-domain-data-type", &Wal2JsonOptions::domain_data_type},
    {"include-column-positions", &Wal2JsonOptions::positions},
    {"include-not-null", &Wal2JsonOptions::not_null},
    {"include-default", &Wal2JsonOptions::defaults},
    {"include-pk", &Wal2JsonOptions::primary_key},
    {"numeric-data-types-as-string", &Wal2JsonOptions::numbers_as_strings},
    {"pretty-print", &Wal2JsonOptions::pretty},
    {"write-in-chunks", &Wal2JsonOptions::in_chunks},
};

/// Removes and returns the text before the first of `delimiters` that no backslash escapes.
std::string_view take_until_unescaped(std::string_view& text, std::string_view delimiters) {
    std::size_t end = 0;
    while (end < text.size() && delimiters.find(text[end]) == delimiters.npos)
        end += text[end] == '\\' ? 2 : 1;
    const std::string_view taken = text.substr(0, end);
    text.remove_prefix(taken.size());
    return taken;
}

/// Splits a comma-separated value. The elements keep their backslashes.
Result<std::vector<std::string>> wal2json_list(const OutputOption& option) {
    std::string_view rest = option.value ? std::string_view(*option.value) : "";
    const auto has_more = [&] {
        rest.remove_prefix(std::min(rest.find_first_not_of(" \t\r\n"), rest.size()));
        return !rest.empty();
    };
    std::vector<std::string> elements;
    if (!has_more()) return elements;
    for (; has_more() && rest[0] != ','; rest.remove_prefix(1)) {
        elements.emplace_back(take_until_unescaped(rest, ", \t\r\n"));
        if (!has_more()) return elements;
        if (rest[0] != ',') break;
    }
    return option.bad_value(SqlState::kInvalidName);
}

std::optional<std::string> table_pattern_part(std::string_view text) {
    if (text == "*") return std::nullopt;
    std::string name;
    for (std::size_t at = 0; at < text.size(); ++at)
        if (text[at] != '\\' || ++at < text.size()) name += text[at];
    return name;
}

Result<std::vector<Wal2JsonOptions::TablePattern>> table_patterns(const OutputOption& option) {
    const std::vector<std::string> elements = TRY(wal2json_list(option));
    std::vector<Wal2JsonOptions::TablePattern> patterns;
    for (std::string_view rest : elements) {
        const std::string_view schema = take_until_unescaped(rest, ".");
        if (rest.empty()) return option.bad_value(SqlState::kInvalidName);
        patterns.push_back({table_pattern_part(schema), table_pattern_part(rest.substr(1))});
    }
    return patterns;
}

Result<std::set<StreamChange::Kind>> unlisted_actions(const OutputOption& option) {
    using Kind = StreamChange::Kind;
    constexpr std::pair<std::string_view, Kind> kActions[] = {{"insert", Kind::kInsert},
                                                              {"update", Kind::kUpdate},
                                                              {"delete", Kind::kDelete},
                                                              {"truncate", Kind::kTruncate}};
    std::vector<std::string> listed = TRY(wal2json_list(option));
    std::set<Kind> omitted;
    for (const auto& [word, kind] : kActions)
        if (option.value && std::erase(listed, word) == 0) omitted.insert(kind);
    if (!listed.empty()) return OutputOption{option.name, listed[0]}.bad_value();
    return omitted;
}

Result<std::int64_t> wal2json_format_version(const OutputOption& option) {
    const std::optional<std::int64_t> version = option.value ? option.integer() : 2;
    if (!version) return option.bad_value();
    if (*version == 1 || *version == 2) return *version;
    return error(SqlState::kFeatureNotSupported,
                 "client sent format_version={} but we only support format {}", *version,
                 *version < 1 ? "1 or higher" : "2 or lower");
}

Status set_wal2json_option(const OutputOption& option, Wal2JsonOptions& options) {
    const std::string& name = option.name;
    const auto* flag =
        std::ranges::find_if(kWal2JsonFlags, [&](const auto& each) { return each.first == name; });
    if (flag != std::end(kWal2JsonFlags))
        options.*flag->second = TRY(option.boolean());
    else if (name == "format-version")
        options.format_version = TRY(wal2json_format_version(option));
    else if (name == "actions")
        options.omitted_actions = TRY(unlisted_actions(option));
    else if (name == "add-tables")
        options.added_tables = TRY(table_patterns(option));
    else if (name == "filter-tables")
        options.filtered_tables = TRY(table_patterns(option));
    else if (name == "add-msg-prefixes")
        options.added_prefixes = TRY(wal2json_list(option));
    else if (name == "filter-msg-prefixes")
        options.filtered_prefixes = TRY(wal2json_list(option));
    else if (name == "filter-origins")
        options.filtered_origins = TRY(wal2json_list(option));
    else if (name == "include-unchanged-toast")
        return error(SqlState::kInvalidName, "parameter \"{}\" was deprecated", name);
    else
        return option.unknown();
    return {};
}

}  // namespace

Result<Wal2JsonOptions> Wal2JsonOptions::parse(const OutputOptions& options) {
    Wal2JsonOptions parsed;
    for (const OutputOption& option : options) TRY(set_wal2json_option(option, parsed));
    return parsed;
}

bool Wal2JsonOptions::selects_table(std::string_view schema, std::string_view table) const {
    const auto matches = [&](const TablePattern& pattern) {
        return (!pattern.schema || *pattern.schema == schema) &&
               (!pattern.table || *pattern.table == table);
    };
    return std::ranges::any_of(added_tables, matches) &&
           std::ranges::none_of(filtered_tables, matches);
}

bool Wal2JsonOptions::selects_message(const std::string& prefix) const {
    return std::ranges::count(filtered_prefixes, prefix) == 0 &&
           (added_prefixes.empty() || std::ranges::count(added_prefixes, prefix) > 0);
}

}  // namespace aerolith
