#pragma once

#include <boost/container/small_vector.hpp>
#include <span>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith::fts {

inline constexpr int kMaxPosition = 16383;

struct Position {
    int at = 0;      // word position, starting at 1
    int weight = 0;  // 3 for A to 0 for D

    static constexpr int kWeightShift = 14;
    /// Decodes the stored 16-bit form, which has the weight in its top two bits.
    static Position of(int both) { return {both & kMaxPosition, both >> kWeightShift}; }
};

struct Lexeme {
    std::string text;
    boost::container::small_vector<Position, 2> positions;  // ascending; may be empty
};

/// A decoded tsvector. Once normalized, its lexemes are sorted bytewise. Values are stored in PostgreSQL's binary wire
/// format, followed by the offset (u32, big endian) of every kLexemesPerGroup-th lexeme after the first, for bisection.
struct TsVector {
    std::vector<Lexeme> lexemes;

    static Result<TsVector> parse(std::string_view text);
    static constexpr std::size_t kLexemesPerGroup = 8;
    /// Returns the leading part of a stored value that is its wire format.
    static std::string_view wire_form(std::string_view stored);
    static Result<TsVector> from_wire(std::string_view bytes);
    static Result<TsVector> decode(std::string_view stored) { return from_wire(wire_form(stored)); }
    /// Sorts the lexemes and positions and merges duplicates, keeping at most `max_positions` positions per lexeme.
    void normalise(std::size_t max_positions = 256);
    /// Normalizes the vector and appends its storage format to `out`. Fails with 54000 if the vector or a lexeme is too
    /// long.
    Status encode(std::string& out);
    void print(std::string& out) const;
    void encode_key(std::string& out) const;

    /// Returns the lexemes that equal `text` or, if `is_prefix`, start with it. REQUIRES: the vector is normalized.
    std::span<const Lexeme> find(std::string_view text, bool is_prefix) const;
};

}  // namespace aerolith::fts
