#include <bit>
#include <optional>
#include <string_view>
#include <vector>

#include "common/bytes.h"
#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "functions/vectorise.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// A fast matcher for LIKE patterns whose only wildcard is %. It stores views of the literal substrings between the
/// wildcards, so the pattern must outlive it.
class LikePieces {
  public:
    /// Returns nullopt if `pattern` has no %, contains _ or a backslash, or is longer than 4096 bytes.
    static std::optional<LikePieces> of(std::string_view pattern);
    bool matches(std::string_view text) const;

  private:
    std::string_view first_, last_;
    std::vector<std::string_view> between_;
};

/// Tests eight positions at once for the first and last byte of `piece` (Muła, "SIMD-friendly algorithms for substring
/// searching", 2016). For short strings this is faster than calling memchr.
std::size_t find_piece(std::string_view text, std::string_view piece) {
    constexpr std::size_t kShortText = 512;
    constexpr std::uint64_t kOnes = 0x0101010101010101;
    if (text.size() > kShortText) stop_point();
    if (text.size() > kShortText || text.size() < piece.size() + 7) return find_part(text, piece);
    const std::uint64_t first = kOnes * static_cast<unsigned char>(piece.front()),
                        last = kOnes * static_cast<unsigned char>(piece.back());
    for (std::size_t at = 0, end = text.size() - piece.size() - 7;; at = std::min(at + 8, end)) {
        const std::uint64_t unlike =
            (load_little<std::uint64_t>(&text[at]) ^ first) |
            (load_little<std::uint64_t>(&text[at + piece.size() - 1]) ^ last);
        for (std::uint64_t zeros = (unlike - kOnes) & ~unlike & kOnes << 7; zeros != 0;
             zeros &= zeros - 1) {
            const std::size_t place = at + static_cast<std::size_t>(std::countr_zero(zeros)) / 8;
            if (text.substr(place).starts_with(piece)) return place;
        }
        if (at == end) return text.npos;
    }
}

std::optional<LikePieces> LikePieces::of(std::string_view pattern) {
    constexpr std::size_t kLongestPattern = 4096;
    if (pattern.size() > kLongestPattern || pattern.find('%') == pattern.npos ||
        pattern.find_first_of("_\\") != pattern.npos)
        return std::nullopt;
    LikePieces pieces;
    pieces.first_ = pattern.substr(0, pattern.find('%'));
    pattern.remove_prefix(pieces.first_.size() + 1);
    for (std::size_t end; (end = pattern.find('%')) != pattern.npos; pattern.remove_prefix(end + 1))
        if (end > 0) pieces.between_.push_back(pattern.substr(0, end));
    pieces.last_ = pattern;
    return pieces;
}

bool LikePieces::matches(std::string_view text) const {
    if (!text.starts_with(first_)) return false;
    text.remove_prefix(first_.size());
    if (!text.ends_with(last_)) return false;
    text.remove_suffix(last_.size());
    for (const std::string_view piece : between_) {
        const std::size_t at = find_piece(text, piece);
        if (at == text.npos) return false;
        text.remove_prefix(at + piece.size());
    }
    return true;
}

Error pattern_ends_with_escape() {
    return Error(SqlState::kInvalidEscapeSequence,
                 "LIKE pattern must not end with escape character");
}

/// Returns the byte length of the unit that `_` or an escape matches: one character for text, one byte for bytea.
using StepLength = std::size_t (*)(char first);
std::size_t character_width(char first) {
    return utf8_length(first);
}
std::size_t byte_width(char) {
    return 1;
}

/// Avoids memcmp() in the common cases of a single-byte character or a differing first byte.
bool stands_at(std::string_view text, std::size_t at, std::string_view character) {
    return text[at] == character[0] &&
           (character.size() == 1 || text.substr(at).starts_with(character));
}

/// After a %, PostgreSQL skips the adjacent wildcards and reads the next pattern character before searching for it. A
/// trailing escape there is therefore an error even if matching would never reach it.
template <StepLength length_of>
bool ends_in_escape_after_wildcards(std::string_view text, std::string_view pattern,
                                    std::string_view escape) {
    stop_point();
    for (std::size_t at = 0;; pattern.remove_prefix(1)) {
        if (pattern.empty() || pattern == escape) return !pattern.empty();
        if (pattern[0] != '%' && pattern[0] != '_') return false;
        if (pattern[0] == '%') continue;
        if (at >= text.size()) return false;
        at += length_of(text[at]);
    }
}

template <StepLength length_of>
Result<bool> matches_pattern(std::string_view text, std::string_view pattern,
                             std::string_view escape) {
    // Greedy matching with one backtracking point: only the most recent % needs to be retried.
    std::size_t at = 0, place = 0, retry_text = std::string_view::npos, retry_pattern = 0;
    const auto is_literal = [&](char byte) {
        return byte != '%' && byte != '_' && !escape.starts_with(byte);
    };
    for (WorkCounter work;; work.add()) {
        if (place < pattern.size() && pattern[place] == '%') {
            retry_pattern = ++place;
            retry_text = at;
            if (at < text.size() && !escape.empty() && pattern.ends_with(escape) &&
                ends_in_escape_after_wildcards<length_of>(text.substr(at), pattern.substr(place),
                                                          escape))
                return pattern_ends_with_escape();
            const std::string_view rest = pattern.substr(place);
            if (std::ranges::all_of(rest, is_literal)) return text.substr(at).ends_with(rest);
            continue;
        }
        if (at == text.size()) {
            return place == pattern.size();
        }
        bool matched = false;
        std::size_t length = length_of(text[at]), consumed = 0;
        if (place < pattern.size()) {
            bool escaped = !escape.empty() && stands_at(pattern, place, escape);
            std::size_t from = place + (escaped ? escape.size() : 0);
            if (escaped && from >= pattern.size()) return pattern_ends_with_escape();
            std::size_t width = length_of(pattern[from]);
            matched = (!escaped && pattern[from] == '_') ||
                      stands_at(text, at, pattern.substr(from, width));
            consumed = from + width - place;
        }
        if (matched) {
            at += length;
            place += consumed;
        } else if (retry_text != std::string_view::npos) {
            std::size_t next = retry_text + length_of(text[retry_text]);
            if (is_literal(pattern[retry_pattern]))
                next = std::min(text.find(pattern[retry_pattern], next), text.size());
            work.add(next - retry_text);
            at = retry_text = next;
            place = retry_pattern;
        } else {
            return false;
        }
    }
}

template <bool negate>
Result<bool> like_bytes(std::string_view bytes, std::string_view pattern) {
    return TRY(matches_pattern<byte_width>(bytes, pattern, "\\")) != negate;
}

template <bool ignore_case, bool negate>
Result<bool> like(std::string_view text, std::string_view pattern) {
    if constexpr (ignore_case) {
        std::string lower_subject, lower_pattern;
        lower_text(text, lower_subject);
        lower_text(pattern, lower_pattern);
        return TRY(matches_like(lower_subject, lower_pattern, "\\")) != negate;
    } else {
        return TRY(matches_like(text, pattern, "\\")) != negate;
    }
}

template <bool ignore_case, bool negate>
Status like_rows(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                 Vector& out) {
    const Vector& pattern = arguments[1];
    std::string lower_pattern, lower_row;
    const auto folded = [](std::string_view text, std::string& lower) -> std::string_view {
        if (!ignore_case) return text;
        lower.clear();
        lower_text(text, lower);
        return lower;
    };
    const auto pieces =
        count > 1 && pattern.is_constant() && !pattern.is_null(0)
            ? LikePieces::of(folded(pattern.view().get<std::string_view>(0), lower_pattern))
            : std::nullopt;
    if (!pieces) return vectorise<like<ignore_case, negate>>(context, arguments, count, out);
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    const VectorView texts = arguments[0].view();
    bool* results = out.data<bool>();
    for (std::size_t row = 0; row < count; ++row)
        if (!has_nulls || !texts.is_null(row))
            results[row] =
                pieces->matches(folded(texts.get<std::string_view>(row), lower_row)) != negate;
    return {};
}

/// Rewrites a pattern with another escape character to one with a backslash (LIKE ... ESCAPE).
template <StepLength length_of>
Status like_escape(std::string_view pattern, std::string_view escape, std::string& out) {
    if (!escape.empty() && length_of(escape[0]) < escape.size()) {
        return Error(SqlState::kInvalidEscapeSequence, "invalid escape string")
            .hint("Escape string must be empty or one character.");
    }
    if (escape == "\\") {
        out.append(pattern);
        return {};
    }
    for (std::size_t at = 0; at < pattern.size();) {
        std::size_t length = length_of(pattern[at]);
        std::string_view character = pattern.substr(at, length);
        at += length;
        if (!escape.empty() && character == escape) {
            out += '\\';
            if (at < pattern.size()) {
                length = length_of(pattern[at]);
                out.append(pattern.substr(at, length));
                at += length;
            }
        } else {
            if (character == "\\") out += '\\';
            out.append(character);
        }
    }
    return {};
}

constexpr ScalarKernel kMatchesLike = like_rows<false, false>,
                       kMatchesNotLike = like_rows<false, true>,
                       kMatchesILike = like_rows<true, false>,
                       kMatchesNotILike = like_rows<true, true>;

constexpr FunctionSpec kLikeFunctions[] = {
    internal(850, "textlike(text, text) -> boolean", kMatchesLike),
    internal(851, "textnlike(text, text) -> boolean", kMatchesNotLike),
    internal(1633, "texticlike(text, text) -> boolean", kMatchesILike),
    internal(1634, "texticnlike(text, text) -> boolean", kMatchesNotILike),
    internal(858, "namelike(name, text) -> boolean", kMatchesLike),
    internal(859, "namenlike(name, text) -> boolean", kMatchesNotLike),
    internal(1635, "nameiclike(name, text) -> boolean", kMatchesILike),
    internal(1636, "nameicnlike(name, text) -> boolean", kMatchesNotILike),
    internal(1631, "bpcharlike(character, text) -> boolean", kMatchesLike),
    internal(1632, "bpcharnlike(character, text) -> boolean", kMatchesNotLike),
    internal(1660, "bpchariclike(character, text) -> boolean", kMatchesILike),
    internal(1661, "bpcharicnlike(character, text) -> boolean", kMatchesNotILike),
    function(1569, "like(text, text) -> boolean", kMatchesLike,
             "Tests whether a string matches a LIKE pattern.",
             {"SELECT \"like\"('abc', 'a%')", "t"}),
    function(1570, "notlike(text, text) -> boolean", kMatchesNotLike,
             "Tests whether a string does not match a LIKE pattern."),
    function(1571, "like(name, text) -> boolean", kMatchesLike,
             "Tests whether a string matches a LIKE pattern."),
    function(1572, "notlike(name, text) -> boolean", kMatchesNotLike,
             "Tests whether a string does not match a LIKE pattern."),
    function(1637, "like_escape(text, text) -> text", vectorise<like_escape<character_width>>,
             "Rewrites a LIKE pattern to use a backslash instead of the given escape character.",
             {"SELECT like_escape('a#%', '#')", "a\\%"}),
    internal(2005, "bytealike(bytea, bytea) -> boolean", vectorise<like_bytes<false>>),
    internal(2006, "byteanlike(bytea, bytea) -> boolean", vectorise<like_bytes<true>>),
    function(2007, "like(bytea, bytea) -> boolean", vectorise<like_bytes<false>>,
             "Tests whether a byte string matches a LIKE pattern."),
    function(2008, "notlike(bytea, bytea) -> boolean", vectorise<like_bytes<true>>,
             "Tests whether a byte string does not match a LIKE pattern."),
    function(2009, "like_escape(bytea, bytea) -> bytea", vectorise<like_escape<byte_width>>,
             "Rewrites a LIKE pattern to use a backslash instead of the given escape character."),
};

}  // namespace

Result<bool> matches_like(std::string_view text, std::string_view pattern,
                          std::string_view escape) {
    return matches_pattern<character_width>(text, pattern, escape);
}

std::span<const FunctionSpec> like_functions() {
    return kLikeFunctions;
}

}  // namespace aerolith
