#include "functions/text/regex_search.h"

#include "functions/regex/options.h"
#include "types/array/array.h"

namespace aerolith {

Result<RegexFlags> parse_regex_flags(std::string_view letters, std::string_view function,
                                     bool allow_global) {
    RegexFlags flags;
    for (std::size_t at = 0; at < letters.size();) {
        std::size_t start = at;
        char32_t letter = next_character(letters, at);
        if (letter == 'g') {
            flags.global = true;
            continue;
        }
        // As a function flag, e acts like b, because PostgreSQL clears one option bit too many.
        if (apply_option(letter == 'e' ? U'b' : letter, flags.options)) continue;
        return error(SqlState::kInvalidParameterValue, "invalid regular expression option: \"{}\"",
                     letters.substr(start, at - start));
    }
    if (flags.global && !allow_global) {
        return error(SqlState::kInvalidParameterValue, "{} does not support the \"global\" option",
                     function);
    }
    return flags;
}

void append_groups(std::string_view text, const std::vector<Regex::Span>& spans, std::string& out) {
    ArrayBuilder builder(type_oid::kText);
    for (std::size_t group = spans.size() > 1 ? 1 : 0; group < spans.size(); ++group) {
        Regex::Span span = spans[group];
        if (span.matched())
            builder.add(Datum::of(text.substr(span.start, span.end - span.start)));
        else
            builder.add_null();
    }
    builder.finish(out);
}

Result<std::optional<std::string_view>> RegexSplitter::next(EvalContext& context) {
    if (done_) return std::optional<std::string_view>();
    std::optional<std::string_view> found;
    TRY(each_match(context, *regex_, text_, from_, Regex::Want::kWhere,
                   [&](const std::vector<Regex::Span>& spans) {
                       Regex::Span whole = spans[0];
                       bool splits = whole.start < text_.get().size() && whole.end > last_end_;
                       last_end_ = whole.end;
                       if (!splits) return true;
                       found = text_.get().substr(part_, whole.start - part_);
                       part_ = whole.end;
                       from_ = next_search_offset(text_.get(), whole);
                       return false;
                   }));
    if (found) return found;
    done_ = true;
    return std::optional(text_.get().substr(part_));
}

}  // namespace aerolith
