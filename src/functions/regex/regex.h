#pragma once

#include <atomic>

#include "functions/regex/matcher.h"
#include "functions/regex/perl_matcher.h"
#include "functions/regex/text.h"

namespace aerolith {

/// A compiled regular expression with PostgreSQL's syntax, semantics and errors. Thread-safe.
class Regex {
  public:
    using Span = RegexSpan;
    using Want = RegexMatchDetail;

    /// Compiles `pattern`, or returns it from a per-thread LRU cache. Fails with 2201B if the pattern is invalid.
    static Result<std::shared_ptr<const Regex>> compile(std::string_view pattern,
                                                        const RegexOptions& options = {});
    ~Regex();

    /// Returns whether the pattern matches anywhere in `text`.
    Result<bool> matches(EvalContext& context, std::string_view text) const;
    /// Finds the first match that begins at or after byte offset `from`. Returns the span of the whole match and, for
    /// kGroups, the span of each group. Returns an empty vector if there is no match.
    Result<std::vector<Span>> match(EvalContext& context, const RegexText& text,
                                    std::size_t from = 0, Want want = Want::kGroups) const;
    std::size_t group_count() const { return static_cast<std::size_t>(syntax_.groups); }

  private:
    explicit Regex(RegexSyntax syntax);
    Result<std::vector<Span>> match_with_dfa(EvalContext& context, std::string_view text,
                                             std::size_t from, Want want) const;

    RegexSyntax syntax_;
    std::unique_ptr<PerlMatcher> perl_;
    bool perl_finds_positions_ = false;
    /// A cached matcher that no thread is currently using.
    mutable std::atomic<RegexMatcher*> idle_ = nullptr;
};

}  // namespace aerolith
