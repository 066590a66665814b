#include "functions/regex/regex.h"

#include <list>

#include "functions/regex/parser.h"
#include "functions/regex/unambiguous.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxCached = 32;
constexpr std::size_t kMaxCachedPatternBytes =
    256 * 1024;                                     // of the sources of all entries of a thread
constexpr std::size_t kMaxKeptMemory = 512 * 1024;  // DFA memory kept per regex between matches

struct Cached {
    std::string pattern;
    RegexOptions options;
    std::int32_t encoding;  // see byte_codes.h
    std::shared_ptr<const Regex> regex;
};

}  // namespace

Regex::Regex(RegexSyntax syntax)
    : syntax_(std::move(syntax)),
      perl_(PerlMatcher::make(syntax_)),
      perl_finds_positions_(perl_ && is_unambiguous(syntax_)) {}

Regex::~Regex() {
    delete idle_.load();
}

// Not inlined: a fiber may move to another thread between two calls, so the address of the cache must not be reused.
[[gnu::noinline]] Result<std::shared_ptr<const Regex>> Regex::compile(std::string_view pattern,
                                                                      const RegexOptions& options) {
    thread_local std::list<Cached> cache;
    const std::int32_t encoding = database_encoding().number;
    for (auto entry = cache.begin(); entry != cache.end(); ++entry) {
        if (entry->pattern != pattern || entry->options != options || entry->encoding != encoding)
            continue;
        if (entry != cache.begin()) cache.splice(cache.begin(), cache, entry);
        return cache.front().regex;
    }
    RegexSyntax syntax = TRY(parse_regex(pattern, options));
    std::shared_ptr<const Regex> regex(new Regex(std::move(syntax)));
    cache.push_front({std::string(pattern), options, encoding, regex});
    std::size_t cached_bytes = 0;
    for (const Cached& entry : cache) cached_bytes += entry.pattern.size();
    for (; cache.size() > kMaxCached || cached_bytes > kMaxCachedPatternBytes; cache.pop_back())
        cached_bytes -= cache.back().pattern.size();
    return regex;
}

Result<bool> Regex::matches(EvalContext& context, std::string_view text) const {
    std::size_t from = 0;
    if (perl_) {
        auto answer = TRY(perl_->match(context, text, from, {}));
        if (answer != PerlMatcher::Answer::kUnknown) return answer == PerlMatcher::Answer::kMatch;
    }
    return !TRY(match_with_dfa(context, text, from, Want::kExistsOnly)).empty();
}

Result<std::vector<Regex::Span>> Regex::match(EvalContext& context, const RegexText& text,
                                              std::size_t from, Want want) const {
    if (text.should_check_interrupts()) TRY(context.check_interrupts());
    if (perl_finds_positions_) {
        std::vector<Span> spans(want == Want::kGroups ? group_count() + 1 : 1);
        auto answer = TRY(perl_->match(context, text, from, spans));
        if (answer == PerlMatcher::Answer::kMatch) return spans;
        if (answer == PerlMatcher::Answer::kNoMatch) return std::vector<Span>();
    }
    return match_with_dfa(context, text.get(), from, want);
}

Result<std::vector<Regex::Span>> Regex::match_with_dfa(EvalContext& context, std::string_view text,
                                                       std::size_t from, Want want) const {
    std::unique_ptr<RegexMatcher> matcher(idle_.exchange(nullptr));
    if (!matcher) matcher = std::make_unique<RegexMatcher>(syntax_);
    auto spans = matcher->match(context, text, from, want);
    if (matcher->memory() <= kMaxKeptMemory) delete idle_.exchange(matcher.release());
    return spans;
}

}  // namespace aerolith
