#include "functions/regex/perl_matcher.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <algorithm>
#include <chrono>

#include "common/stop_point.h"
#include "functions/regex/perl_syntax.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

constexpr std::size_t kUnlimited = PCRE2_UNSET;
constexpr std::uint64_t kLargestPattern = 5'000;
// In ranges. PCRE2 is slow to compile and match larger sets; \w has 772 ranges.
constexpr std::size_t kLargestSet = 16;
constexpr std::uint32_t kMatchLimit = 100'000;
// PCRE2's default JIT stack is 32 kB, which ordinary patterns exceed on a text of a few thousand bytes.
constexpr std::size_t kFirstStack = 32 * 1024, kLargestStack = 8 << 20;
constexpr std::uint32_t kUsualSpans = 16;

// A PCRE2 call cannot be interrupted, so long texts are searched in batches of start positions. The first batch
// examines at most this many characters.
constexpr std::size_t kLooksAtOnce = 4 << 20, kMoreEachTime = 8;
constexpr std::size_t kLongestLook = 16 << 20;
// Each start position may backtrack up to the match limit, and examine its characters again each time. These bound
// the characters of one batch without and with backtracking.
constexpr std::size_t kMaxLooks = 32 << 20, kMaxLooksWithBacktracking = 1 << 30;
// If PCRE2 is slower than this, RegexMatcher is faster.
constexpr std::chrono::nanoseconds kSlowPerByte{5}, kTimeout{20'000};

/// Per-thread PCRE2 state.
struct Workspace {
    pcre2_match_context* context = pcre2_match_context_create(nullptr);
    pcre2_jit_stack* stack = pcre2_jit_stack_create(kFirstStack, kLargestStack, nullptr);
    pcre2_match_data* data = pcre2_match_data_create(kUsualSpans, nullptr);
    Workspace() { pcre2_jit_stack_assign(context, nullptr, stack); }
    Workspace(const Workspace&) = delete;
    ~Workspace() {
        pcre2_match_data_free(data);
        pcre2_match_context_free(context);
        pcre2_jit_stack_free(stack);
    }
};

/// Returns the maximum number of characters that a match of `node` examines, including lookarounds.
std::size_t reach(const RegexNode& node) {
    using Kind = RegexNode::Kind;
    if (node.kind == Kind::kSet || node.kind == Kind::kEdge) return 1;
    std::size_t all = 0;
    for (const RegexNode* part : node.parts) {
        std::size_t one = reach(*part);
        if (one == kUnlimited) return kUnlimited;
        all = node.kind == Kind::kChoice ? std::max(all, one) : all + one;
    }
    if (node.kind != Kind::kRepeat) return all;
    return node.max == RegexNode::kNoLimit ? kUnlimited : all * static_cast<std::size_t>(node.max);
}

}  // namespace

std::unique_ptr<PerlMatcher> PerlMatcher::make(const RegexSyntax& syntax) {
    if (syntax.has_references || syntax.root->size > kLargestPattern) return nullptr;
    std::unique_ptr<PerlMatcher> matcher(new PerlMatcher);
    matcher->ascii_only_ =
        std::any_of(syntax.sets.begin(), syntax.sets.end(),
                    [](const CharacterSet& set) { return set.ranges().size() > kLargestSet; });
    std::string pattern = write_for_perl(syntax, matcher->ascii_only_);
    std::uint32_t encoding = matcher->ascii_only_ ? 0 : PCRE2_UTF | PCRE2_NO_UTF_CHECK;
    int error = 0;
    PCRE2_SIZE error_offset = 0;
    pcre2_code* code = pcre2_compile(reinterpret_cast<PCRE2_SPTR>(pattern.data()), pattern.size(),
                                     encoding | PCRE2_DOTALL | PCRE2_USE_OFFSET_LIMIT, &error,
                                     &error_offset, nullptr);
    if (!code) return nullptr;  // e.g. a variable-length lookbehind
    matcher->code_ = code;
    if (pcre2_jit_compile(code, PCRE2_JIT_COMPLETE) != 0) return nullptr;
    std::uint32_t options = 0;
    pcre2_pattern_info(code, PCRE2_INFO_ALLOPTIONS, &options);
    matcher->anchored_ = options & PCRE2_ANCHORED;
    matcher->reach_ = reach(*syntax.root);
    return matcher;
}

PerlMatcher::~PerlMatcher() {
    pcre2_code_free(static_cast<pcre2_code*>(code_));
}

Result<PerlMatcher::Answer> PerlMatcher::match(EvalContext& context, const RegexText& searched,
                                               std::size_t& from,
                                               std::span<RegexSpan> spans) const {
    const std::string_view text = searched.get();
    std::size_t look = std::min(reach_, text.size() - from);
    if (look > kLongestLook || (ascii_only_ && !searched.has_only_ascii())) return Answer::kUnknown;
    for (std::size_t starts = kLooksAtOnce / (look + 1) + 1;;
         starts = std::min(starts * kMoreEachTime, kMaxLooks / (look + 1))) {
        stop_point();
        std::size_t last = anchored_ ? text.size() : std::min(from + starts, text.size());
        while (last < text.size() && is_continuation(text[last])) ++last;
        bool to_the_end = last == text.size();
        auto began =
            to_the_end ? std::chrono::steady_clock::time_point() : std::chrono::steady_clock::now();
        const std::size_t looks = (anchored_ ? 1 : last - from + 1) * (look + 1);
        const std::size_t match_limit = looks <= kMaxLooksWithBacktracking / kMatchLimit
                                            ? kMatchLimit
                                            : kMaxLooksWithBacktracking / looks;
        int found = run(text, from, to_the_end ? kUnlimited : last, match_limit, spans);
        if (found >= 0) return Answer::kMatch;
        if (found != PCRE2_ERROR_NOMATCH) return Answer::kUnknown;
        if (to_the_end) return Answer::kNoMatch;
        auto took = std::chrono::steady_clock::now() - began;
        bool slow = took > kTimeout + kSlowPerByte * (last - from);
        from = last + utf8_length(text[last]);
        TRY(context.check_interrupts());
        if (slow) return Answer::kUnknown;
    }
}

// Not inlined: between two calls a fiber may change its thread, and with it the workspace.
[[gnu::noinline]] int PerlMatcher::run(std::string_view text, std::size_t from,
                                       std::size_t last_start, std::size_t match_limit,
                                       std::span<RegexSpan> spans) const {
    thread_local const Workspace workspace;
    pcre2_set_offset_limit(workspace.context, last_start);
    pcre2_set_match_limit(workspace.context, static_cast<std::uint32_t>(match_limit));
    pcre2_match_data* data = workspace.data;
    std::unique_ptr<pcre2_match_data, decltype(&pcre2_match_data_free)> larger(
        nullptr, pcre2_match_data_free);
    if (spans.size() > kUsualSpans) {
        larger.reset(pcre2_match_data_create(static_cast<std::uint32_t>(spans.size()), nullptr));
        data = larger.get();
    }
    int found =
        pcre2_match(static_cast<pcre2_code*>(code_), reinterpret_cast<PCRE2_SPTR>(text.data()),
                    text.size(), from, PCRE2_NO_UTF_CHECK, data, workspace.context);
    if (found < 0) return found;
    const PCRE2_SIZE* offsets = pcre2_get_ovector_pointer(data);
    std::size_t known = found == 0 ? spans.size() : static_cast<std::size_t>(found);
    for (std::size_t i = 0; i < spans.size(); ++i) {
        bool matched = i < known && offsets[2 * i] != PCRE2_UNSET;
        spans[i] = matched ? RegexSpan{offsets[2 * i], offsets[2 * i + 1]} : RegexSpan();
    }
    return found;
}

}  // namespace aerolith
