#include "functions/text/like_pieces.h"

#include <bit>

#include "common/bytes.h"
#include "common/stop_point.h"
#include "functions/text/text_functions.h"

namespace aerolith {
namespace {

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

}  // namespace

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

}  // namespace aerolith
