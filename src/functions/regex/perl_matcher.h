#pragma once

#include <memory>
#include <span>

#include "functions/eval_context.h"
#include "functions/regex/span.h"
#include "functions/regex/syntax.h"
#include "functions/regex/text.h"

namespace aerolith {

/// A fast path that uses PCRE2's JIT where its result equals PostgreSQL's: to test whether a pattern without back
/// references matches and, if the pattern is unambiguous, to locate the match. PCRE2 backtracks, so the matcher gives
/// up when that takes too long. Thread-safe.
class PerlMatcher {
  public:
    /// Returns nullptr if PCRE2 cannot match the pattern, or cannot match it quickly.
    static std::unique_ptr<PerlMatcher> make(const RegexSyntax& syntax);
    ~PerlMatcher();

    enum class Answer : std::uint8_t { kMatch, kNoMatch, kUnknown };
    /// Searches for a match that begins at or after byte offset `from`. If backtracking takes too long, returns
    /// kUnknown and advances `from` past the offsets that it has ruled out. A non-empty `spans` receives the whole
    /// match and as many groups as fit.
    Result<Answer> match(EvalContext& context, const RegexText& searched, std::size_t& from,
                         std::span<RegexSpan> spans) const;

  private:
    PerlMatcher() = default;
    int run(std::string_view text, std::size_t from, std::size_t last_start,
            std::size_t match_limit, std::span<RegexSpan> spans) const;

    void* code_ = nullptr;
    std::size_t reach_ = 0;  // maximum number of characters that a match examines
    bool anchored_ = false, ascii_only_ = false;
};

}  // namespace aerolith
