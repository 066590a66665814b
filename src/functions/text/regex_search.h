#pragma once

#include "functions/regex/regex.h"

namespace aerolith {

struct RegexFlags {
    RegexOptions options;
    bool global = false;
};
/// Parses PostgreSQL's regular expression flags, such as "gi". Fails with 22023 for an unknown flag, and for g unless
/// `allow_global` is true. `function` names the SQL function in the error.
Result<RegexFlags> parse_regex_flags(std::string_view letters, std::string_view function,
                                     bool allow_global);

/// Returns the offset at which to resume searching after the match `whole`. Skips one character after an empty match,
/// so that it is not found again.
inline std::size_t next_search_offset(std::string_view text, Regex::Span whole) {
    if (whole.end > whole.start) return whole.end;
    return whole.end + (whole.end < text.size() ? utf8_length(text[whole.end]) : 1);
}

/// Calls `visit` with the spans of each successive match from byte offset `from`, until `visit` returns false.
template <class Visit>
Status each_match(EvalContext& context, const Regex& regex, const RegexText& text, std::size_t from,
                  Regex::Want want, Visit&& visit) {
    while (from <= text.get().size()) {
        std::vector<Regex::Span> spans = TRY(regex.match(context, text, from, want));
        if (spans.empty() || !visit(spans)) break;
        from = next_search_offset(text.get(), spans[0]);
    }
    return {};
}

/// Appends the capture groups of a match as a text[] value, or the whole match if there are no groups.
void append_groups(std::string_view text, const std::vector<Regex::Span>& spans, std::string& out);

/// Iterates over the substrings between the matches of a regular expression. Empty matches at either end of the string
/// or directly after another match are ignored.
class RegexSplitter {
  public:
    /// `text` must outlive the splitter.
    RegexSplitter(std::shared_ptr<const Regex> regex, std::string_view text)
        : regex_(std::move(regex)), text_(text) {}
    /// Returns the next substring, or nullopt after the last one.
    Result<std::optional<std::string_view>> next(EvalContext& context);

  private:
    std::shared_ptr<const Regex> regex_;
    RegexText text_;
    std::size_t part_ = 0, last_end_ = 0, from_ = 0;
    bool done_ = false;
};

}  // namespace aerolith
