#include "functions/full_text/headline.h"
#include "types/full_text/lexeme_text.h"

namespace aerolith::fts {
namespace {

/// Reads a word in single or double quotes, or an unquoted word up to a space or `end`.
std::optional<std::string> option_word(TextReader& in, char end) {
    if (!in.skip_spaces()) return std::nullopt;
    const char quote = in.take('"') ? '"' : in.take('\'') ? '\'' : '\0';
    std::string word;
    for (; !in.rest.empty(); in.rest.remove_prefix(1)) {
        if (quote ? in.take(quote) && !in.rest.starts_with(quote)
                  : !word.empty() && (is_space(in.rest[0]) || in.rest[0] == end))
            return word;
        word += in.rest[0];
    }
    return quote ? std::nullopt : std::optional(word);
}

Status set_option(std::string_view name, const std::string& value, HeadlineOptions& options) {
    auto is = [&](std::string_view known) { return equals_ignoring_case(name, known); };
    for (auto [known, number] : {std::pair("minwords", &options.min_words),
                                 {"maxwords", &options.max_words},
                                 {"shortword", &options.short_word},
                                 {"maxfragments", &options.max_fragments}}) {
        if (!is(known)) continue;
        std::string unused;
        *number = TRY(type_info(type_oid::kInt4).parse(value, -1, {}, unused)).as<std::int32_t>();
        return {};
    }
    for (auto [known, text] : {std::pair("startsel", &options.start),
                               {"stopsel", &options.stop},
                               {"fragmentdelimiter", &options.delimiter}}) {
        if (!is(known)) continue;
        *text = value;
        return {};
    }
    if (!is("highlightall"))
        return error(SqlState::kInvalidParameterValue, "unrecognized headline parameter: \"{}\"",
                     name);
    options.highlights_all =
        std::ranges::any_of(std::array{"1", "on", "true", "t", "y", "yes"},
                            [&](const char* yes) { return equals_ignoring_case(value, yes); });
    return {};
}

}  // namespace

Result<HeadlineOptions> HeadlineOptions::parse(std::string_view text) {
    HeadlineOptions options;
    for (TextReader in({}, text); in.skip_spaces();) {
        if (in.take(',')) continue;
        const auto name = option_word(in, '=');
        const auto value = in.skip_spaces() && in.take('=') ? option_word(in, ',') : std::nullopt;
        if (!name || !value)
            return error(SqlState::kSyntaxError, "invalid parameter list format: \"{}\"", text);
        TRY(set_option(*name, *value, options));
    }
    for (auto [name, value] : {std::pair("StartSel", &options.start),
                               {"StopSel", &options.stop},
                               {"FragmentDelimiter", &options.delimiter}})
        if (value->size() > INT16_MAX)
            return error(SqlState::kInvalidParameterValue, "value for \"{}\" is too long", name);
    const char* fault = options.min_words >= options.max_words
                            ? "MinWords should be less than MaxWords"
                        : options.min_words <= 0    ? "MinWords should be positive"
                        : options.short_word < 0    ? "ShortWord should be >= 0"
                        : options.max_fragments < 0 ? "MaxFragments should be >= 0"
                                                    : nullptr;
    if (fault && !options.highlights_all) return Error(SqlState::kInvalidParameterValue, fault);
    return options;
}

}  // namespace aerolith::fts
