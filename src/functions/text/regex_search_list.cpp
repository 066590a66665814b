#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/regex_search.h"
#include "functions/vectorise.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

/// The start position of a search, and the match and capture group to return.
struct SearchOptions {
    std::int32_t start, nth, group;
    std::string_view letters;
};

Error bad_parameter(std::string_view name, std::int32_t value) {
    return error(SqlState::kInvalidParameterValue, "invalid value for parameter \"{}\": {}", name,
                 value);
}

/// Returns the byte offset of the 1-based character position `start`, or nullopt if the string is too short.
Result<std::optional<std::size_t>> start_offset(std::string_view text, std::int32_t start) {
    if (start <= 0) return bad_parameter("start", start);
    auto characters = static_cast<std::size_t>(start - 1);
    if (characters > count_characters(text)) return std::optional<std::size_t>();
    return std::optional(character_offset(text, characters));
}

/// Returns the requested group of the requested match, or an unmatched span if there is none.
Result<Regex::Span> find_match(EvalContext& context, std::string_view text,
                               std::string_view pattern, const SearchOptions& options,
                               std::string_view function) {
    if (options.start <= 0) return bad_parameter("start", options.start);
    if (options.nth <= 0) return bad_parameter("n", options.nth);
    if (options.group < 0) return bad_parameter("subexpr", options.group);
    RegexFlags flags = TRY(parse_regex_flags(options.letters, function, false));
    auto regex = TRY(Regex::compile(pattern, flags.options));
    Regex::Span found;
    auto from = TRY(start_offset(text, options.start));
    // If the pattern has no groups, group 1 means the whole match.
    std::size_t group = static_cast<std::size_t>(options.group);
    if (group == 1 && regex->group_count() == 0) group = 0;
    if (!from || group > regex->group_count()) return found;
    std::int32_t number = 0;
    auto want = group ? Regex::Want::kGroups : Regex::Want::kWhere;
    TRY(each_match(context, *regex, text, *from, want, [&](const std::vector<Regex::Span>& spans) {
        if (++number < options.nth) return true;
        found = spans[group];
        return false;
    }));
    return found;
}

Result<std::int32_t> count_matches(EvalContext& context, std::string_view text,
                                   std::string_view pattern, std::int32_t start = 1,
                                   std::string_view letters = {}) {
    auto from = TRY(start_offset(text, start));
    RegexFlags flags = TRY(parse_regex_flags(letters, "regexp_count()", false));
    auto regex = TRY(Regex::compile(pattern, flags.options));
    std::int32_t count = 0;
    if (!from) return count;
    TRY(each_match(context, *regex, text, *from, Regex::Want::kWhere,
                   [&](const std::vector<Regex::Span>&) {
                       ++count;
                       return true;
                   }));
    return count;
}
Result<std::int32_t> position_of(EvalContext& context, std::string_view text,
                                 std::string_view pattern, std::int32_t start = 1,
                                 std::int32_t nth = 1, std::int32_t at_end = 0,
                                 std::string_view letters = {}, std::int32_t group = 0) {
    if (start <= 0) return bad_parameter("start", start);
    if (nth <= 0) return bad_parameter("n", nth);
    if (at_end != 0 && at_end != 1) return bad_parameter("endoption", at_end);
    Regex::Span span =
        TRY(find_match(context, text, pattern, {start, nth, group, letters}, "regexp_instr()"));
    if (!span.matched()) return 0;
    std::size_t offset = at_end ? span.end : span.start;
    return static_cast<std::int32_t>(count_characters(text.substr(0, offset))) + 1;
}
using OptionalText = Result<std::optional<std::string_view>>;
OptionalText part_of(EvalContext& context, std::string_view text, std::string_view pattern,
                     std::int32_t start = 1, std::int32_t nth = 1, std::string_view letters = {},
                     std::int32_t group = 0) {
    Regex::Span span =
        TRY(find_match(context, text, pattern, {start, nth, group, letters}, "regexp_substr()"));
    if (!span.matched()) return std::optional<std::string_view>();
    return std::optional(text.substr(span.start, span.end - span.start));
}
/// The overloads whose arguments after the pattern are `Given`. The omitted arguments have their default values.
template <class... Given>
struct RegexOverload {
    static Result<std::int32_t> count(EvalContext& context, std::string_view text,
                                      std::string_view pattern, Given... given) {
        return count_matches(context, text, pattern, given...);
    }
    static Result<std::int32_t> instr(EvalContext& context, std::string_view text,
                                      std::string_view pattern, Given... given) {
        return position_of(context, text, pattern, given...);
    }
    static OptionalText substr(EvalContext& context, std::string_view text,
                               std::string_view pattern, Given... given) {
        return part_of(context, text, pattern, given...);
    }
};

Result<bool> match_groups(EvalContext& context, std::string_view text, std::string_view pattern,
                          const RegexOptions& options, std::string& out) {
    auto regex = TRY(Regex::compile(pattern, options));
    std::vector<Regex::Span> spans = TRY(regex->match(context, text));
    if (spans.empty()) return false;
    append_groups(text, spans, out);
    return true;
}
Result<bool> regexp_match(EvalContext& context, std::string_view text, std::string_view pattern,
                          std::string& out) {
    return match_groups(context, text, pattern, {}, out);
}
Result<bool> regexp_match_flags(EvalContext& context, std::string_view text,
                                std::string_view pattern, std::string_view letters,
                                std::string& out) {
    auto flags = parse_regex_flags(letters, "regexp_match()", true);
    if (!flags.ok()) return flags.take_error();
    if (flags->global) {
        return Error(SqlState::kInvalidParameterValue,
                     "regexp_match() does not support the \"global\" option")
            .hint("Use the regexp_matches function instead.");
    }
    return match_groups(context, text, pattern, flags->options, out);
}

Status split_to_array(EvalContext& context, std::string_view text, std::string_view pattern,
                      std::string_view letters, std::string& out) {
    ArrayBuilder builder(type_oid::kText);
    RegexFlags flags = TRY(parse_regex_flags(letters, "regexp_split_to_array()", false));
    RegexSplitter parts(TRY(Regex::compile(pattern, flags.options)), text);
    while (auto part = TRY(parts.next(context))) builder.add(Datum::of(*part));
    builder.finish(out);
    return {};
}
Status regexp_split_to_array(EvalContext& context, std::string_view text, std::string_view pattern,
                             std::string& out) {
    return split_to_array(context, text, pattern, "", out);
}

constexpr std::string_view
    kCount = "Number of matches of a regular expression.",
    kInstr = "Position of a match of a regular expression, or 0 if there is none.",
    kSubstr = "Extracts the substring that matches a regular expression.",
    kMatch = "Captured substrings of the first match of a regular expression.",
    kSplit = "Splits a string into an array at the matches of a regular expression.";

constexpr FunctionSpec kRegexSearchFunctions[] = {
    function(6254, "regexp_count(text, text) -> integer", vectorise<RegexOverload<>::count>, kCount,
             {"SELECT regexp_count('123456789012', '\\d\\d\\d')", "4"}),
    function(6255, "regexp_count(text, text, integer) -> integer",
             vectorise<RegexOverload<int>::count>, kCount),
    function(6256, "regexp_count(text, text, integer, text) -> integer", vectorise<count_matches>,
             kCount, {"SELECT regexp_count('ABCABCAXYaxy', 'A.', 1, 'i')", "4"}),
    function(6257, "regexp_instr(text, text) -> integer", vectorise<RegexOverload<>::instr>, kInstr,
             {"SELECT regexp_instr('ABCDEF', 'C.')", "3"}),
    function(6258, "regexp_instr(text, text, integer) -> integer",
             vectorise<RegexOverload<int>::instr>, kInstr),
    function(6259, "regexp_instr(text, text, integer, integer) -> integer",
             vectorise<RegexOverload<int, int>::instr>, kInstr),
    function(6260, "regexp_instr(text, text, integer, integer, integer) -> integer",
             vectorise<RegexOverload<int, int, int>::instr>, kInstr),
    function(6261, "regexp_instr(text, text, integer, integer, integer, text) -> integer",
             vectorise<RegexOverload<int, int, int, std::string_view>::instr>, kInstr),
    function(6262, "regexp_instr(text, text, integer, integer, integer, text, integer) -> integer",
             vectorise<RegexOverload<int, int, int, std::string_view, int>::instr>, kInstr),
    function(6265, "regexp_substr(text, text) -> text", vectorise<RegexOverload<>::substr>, kSubstr,
             {"SELECT regexp_substr('ABCDEF', 'c.', 1, 1, 'i')", "CD"}),
    function(6266, "regexp_substr(text, text, integer) -> text",
             vectorise<RegexOverload<int>::substr>, kSubstr),
    function(6267, "regexp_substr(text, text, integer, integer) -> text",
             vectorise<RegexOverload<int, int>::substr>, kSubstr),
    function(6268, "regexp_substr(text, text, integer, integer, text) -> text",
             vectorise<RegexOverload<int, int, std::string_view>::substr>, kSubstr),
    function(6269, "regexp_substr(text, text, integer, integer, text, integer) -> text",
             vectorise<RegexOverload<int, int, std::string_view, int>::substr>, kSubstr),
    function(3396, "regexp_match(text, text) -> text[]", vectorise<regexp_match>, kMatch,
             {"SELECT regexp_match('foobarbequebaz', '(bar)(beque)')", "{bar,beque}"}),
    function(3397, "regexp_match(text, text, text) -> text[]", vectorise<regexp_match_flags>,
             kMatch),
    function(2767, "regexp_split_to_array(text, text) -> text[]", vectorise<regexp_split_to_array>,
             kSplit, {"SELECT regexp_split_to_array('hello world', '\\s+')", "{hello,world}"}),
    function(2768, "regexp_split_to_array(text, text, text) -> text[]", vectorise<split_to_array>,
             kSplit),
};

}  // namespace

std::span<const FunctionSpec> regex_search_functions() {
    return kRegexSearchFunctions;
}

}  // namespace aerolith
