#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/regex_search.h"
#include "functions/text/similar.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

template <bool ignore_case, bool negate>
Result<bool> matches(EvalContext& context, std::string_view text, std::string_view pattern) {
    auto regex = TRY(Regex::compile(pattern, {.ignore_case = ignore_case}));
    return TRY(regex->matches(context, text)) != negate;
}

/// \1..\9 and \& of a replacement refer to groups.
void append_replacement(std::string_view text, std::string_view replacement,
                        const std::vector<Regex::Span>& spans, std::string& out) {
    for (std::size_t at = 0; at < replacement.size(); ++at) {
        char c = replacement[at];
        if (c != '\\' || at + 1 == replacement.size()) {
            out += c;
            continue;
        }
        char next = replacement[++at];
        std::size_t group = next == '&' ? 0 : static_cast<std::size_t>(next - '0');
        if (next == '&' || (next >= '1' && next <= '9')) {
            if (group < spans.size() && spans[group].matched())
                out.append(text.substr(spans[group].start, spans[group].end - spans[group].start));
        } else if (next == '\\') {
            out += '\\';
        } else {
            out.append({'\\', next});
        }
    }
}

/// Returns true if `replacement` refers to a capture group (\1 to \9).
bool names_groups(std::string_view replacement) {
    for (std::size_t at = 0; at + 1 < replacement.size(); ++at) {
        if (replacement[at] != '\\') continue;
        char next = replacement[++at];
        if (next >= '1' && next <= '9') return true;
    }
    return false;
}

/// Replaces the `nth` match at or after byte offset `start`, or all such matches if `nth` is 0.
Status replace_matches(EvalContext& context, std::string_view text, std::string_view pattern,
                       std::string_view replacement, const RegexOptions& options, std::size_t start,
                       int nth, std::string& out) {
    auto regex = TRY(Regex::compile(pattern, options));
    auto want = names_groups(replacement) ? Regex::Want::kGroups : Regex::Want::kWhere;
    std::size_t copied = 0;
    int number = 0;
    TRY(each_match(context, *regex, text, start, want, [&](const std::vector<Regex::Span>& spans) {
        stop_point();
        ++number;
        if (nth != 0 && number < nth) return true;
        out.append(text.substr(copied, spans[0].start - copied));
        append_replacement(text, replacement, spans, out);
        copied = spans[0].end;
        return nth == 0;
    }));
    out.append(text.substr(copied));
    return {};
}

Status replace_from(EvalContext& context, std::string_view text, std::string_view pattern,
                    std::string_view replacement, const RegexOptions& options, std::int32_t start,
                    std::int32_t nth, std::string& out) {
    if (start <= 0) {
        return error(SqlState::kInvalidParameterValue, "invalid value for parameter \"start\": {}",
                     start);
    }
    if (nth < 0) {
        return error(SqlState::kInvalidParameterValue, "invalid value for parameter \"n\": {}",
                     nth);
    }
    auto characters = static_cast<std::size_t>(start - 1);
    std::size_t from =
        characters > count_characters(text) ? text.size() + 1 : character_offset(text, characters);
    return replace_matches(context, text, pattern, replacement, options, from, nth, out);
}
Status regexp_replace_from(EvalContext& context, std::string_view text, std::string_view pattern,
                           std::string_view replacement, std::int32_t start, std::string& out) {
    return replace_from(context, text, pattern, replacement, {}, start, 1, out);
}
Status regexp_replace_nth(EvalContext& context, std::string_view text, std::string_view pattern,
                          std::string_view replacement, std::int32_t start, std::int32_t nth,
                          std::string& out) {
    return replace_from(context, text, pattern, replacement, {}, start, nth, out);
}
Status regexp_replace_nth_flags(EvalContext& context, std::string_view text,
                                std::string_view pattern, std::string_view replacement,
                                std::int32_t start, std::int32_t nth, std::string_view letters,
                                std::string& out) {
    RegexFlags flags = TRY(parse_regex_flags(letters, "regexp_replace()", true));
    return replace_from(context, text, pattern, replacement, flags.options, start, nth, out);
}
Status regexp_replace(EvalContext& context, std::string_view text, std::string_view pattern,
                      std::string_view replacement, std::string& out) {
    return replace_matches(context, text, pattern, replacement, {}, 0, 1, out);
}
Status regexp_replace_flags(EvalContext& context, std::string_view text, std::string_view pattern,
                            std::string_view replacement, std::string_view letters,
                            std::string& out) {
    if (!letters.empty() && letters[0] >= '0' && letters[0] <= '9') {
        return error(SqlState::kInvalidParameterValue, "invalid regular expression option: \"{}\"",
                     letters[0])
            .hint(
                "If you meant to use regexp_replace() with a start parameter, cast the fourth "
                "argument to integer explicitly.");
    }
    RegexFlags flags = TRY(parse_regex_flags(letters, "regexp_replace()", true));
    return replace_matches(context, text, pattern, replacement, flags.options, 0,
                           flags.global ? 0 : 1, out);
}

Result<std::optional<std::string_view>> substring_matching(EvalContext& context,
                                                           std::string_view text,
                                                           std::string_view pattern) {
    auto regex = TRY(Regex::compile(pattern));
    auto want = regex->group_count() ? Regex::Want::kGroups : Regex::Want::kWhere;
    std::vector<Regex::Span> spans = TRY(regex->match(context, text, 0, want));
    if (spans.empty()) return std::optional<std::string_view>();
    Regex::Span span = spans[regex->group_count() ? 1 : 0];
    if (!span.matched()) return std::optional<std::string_view>();
    return std::optional(text.substr(span.start, span.end - span.start));
}
Result<std::optional<std::string_view>> substring_similar(EvalContext& context,
                                                          std::string_view text,
                                                          std::string_view pattern,
                                                          std::string_view escape) {
    std::string advanced;
    TRY(similar_to_escape_by(pattern, escape, advanced));
    return substring_matching(context, text, advanced);
}

Result<bool> regexp_like(EvalContext& context, std::string_view text, std::string_view pattern,
                         std::string_view letters) {
    RegexFlags flags = TRY(parse_regex_flags(letters, "regexp_like()", false));
    auto regex = TRY(Regex::compile(pattern, flags.options));
    return regex->matches(context, text);
}

constexpr ScalarKernel kMatches = vectorise<matches<false, false>>,
                       kMatchesNot = vectorise<matches<false, true>>,
                       kMatchesIgnoringCase = vectorise<matches<true, false>>,
                       kMatchesNotIgnoringCase = vectorise<matches<true, true>>;

constexpr std::string_view kSimilar =
    "Converts a SIMILAR TO pattern to a POSIX regular expression.";

constexpr FunctionSpec kRegexFunctions[] = {
    internal(1254, "textregexeq(text, text) -> boolean", kMatches),
    internal(1256, "textregexne(text, text) -> boolean", kMatchesNot),
    internal(1238, "texticregexeq(text, text) -> boolean", kMatchesIgnoringCase),
    internal(1239, "texticregexne(text, text) -> boolean", kMatchesNotIgnoringCase),
    internal(79, "nameregexeq(name, text) -> boolean", kMatches),
    internal(1252, "nameregexne(name, text) -> boolean", kMatchesNot),
    internal(1240, "nameicregexeq(name, text) -> boolean", kMatchesIgnoringCase),
    internal(1241, "nameicregexne(name, text) -> boolean", kMatchesNotIgnoringCase),
    internal(1658, "bpcharregexeq(character, text) -> boolean", kMatches),
    internal(1659, "bpcharregexne(character, text) -> boolean", kMatchesNot),
    internal(1656, "bpcharicregexeq(character, text) -> boolean", kMatchesIgnoringCase),
    internal(1657, "bpcharicregexne(character, text) -> boolean", kMatchesNotIgnoringCase),
    function(2284, "regexp_replace(text, text, text) -> text", vectorise<regexp_replace>,
             "Replaces the first match of a regular expression.",
             {"SELECT regexp_replace('Thomas', '.[mN]a.', 'M')", "ThM"}),
    function(2285, "regexp_replace(text, text, text, text) -> text",
             vectorise<regexp_replace_flags>,
             "Replaces the first match of a regular expression, or every match with the g flag.",
             {"SELECT regexp_replace('foobar', 'o', '0', 'g')", "f00bar"}),
    function(6253, "regexp_replace(text, text, text, integer) -> text",
             vectorise<regexp_replace_from>,
             "Replaces the first match of a regular expression at or after a start position.",
             {"SELECT regexp_replace('A PostgreSQL function', 'a|e|i|o|u', 'X', 4)",
              "A PXstgreSQL function"}),
    function(6252, "regexp_replace(text, text, text, integer, integer) -> text",
             vectorise<regexp_replace_nth>,
             "Replaces the n-th match of a regular expression from a start position, or all "
             "matches if n is 0.",
             {"SELECT regexp_replace('A PostgreSQL function', 'a|e|i|o|u', 'X', 1, 2)",
              "A PostgrXSQL function"}),
    function(6251, "regexp_replace(text, text, text, integer, integer, text) -> text",
             vectorise<regexp_replace_nth_flags>,
             "Replaces the n-th match of a regular expression from a start position, or all "
             "matches if n is 0, with flags."),
    function(2073, "substring(text, text) -> text", vectorise<substring_matching>,
             "Extracts the first match of a regular expression, or its first capture group if it "
             "has one.",
             {"SELECT substring('Thomas' FROM '...$')", "mas"}),
    function(2074, "substring(text, text, text) -> text", vectorise<substring_similar>,
             "Extracts the substring that matches the marked part of a SIMILAR TO pattern.",
             {"SELECT substring('Thomas' SIMILAR '%#\"o_a#\"_' ESCAPE '#')", "oma"}),
    function(1987, "similar_to_escape(text) -> text", vectorise<similar_to_escape>, kSimilar,
             {"SELECT similar_to_escape('a%')", "^(?:a.*)$"}),
    function(1986, "similar_to_escape(text, text) -> text", vectorise<similar_to_escape_by>,
             kSimilar),
    function(6263, "regexp_like(text, text) -> boolean", kMatches,
             "Tests whether a regular expression matches within a string.",
             {"SELECT regexp_like('Hello World', 'world')", "f"}),
    function(6264, "regexp_like(text, text, text) -> boolean", vectorise<regexp_like>,
             "Tests whether a regular expression matches within a string, with flags.",
             {"SELECT regexp_like('Hello World', 'world', 'i')", "t"}),
};

}  // namespace

std::span<const FunctionSpec> regex_functions() {
    return kRegexFunctions;
}

}  // namespace aerolith
