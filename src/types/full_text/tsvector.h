#pragma once

#include <boost/container/small_vector.hpp>
#include <span>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith::fts {

inline constexpr int kLastPosition = 16383;

struct Position {
    int at = 0;      // from 1
    int weight = 0;  // 3 for A to 0 for D

    static constexpr int kWeightShift = 14;
    /// As it is stored.
    static Position of(int both) { return {both & kLastPosition, both >> kWeightShift}; }
};

struct Lexeme {
    std::string text;
    boost::container::small_vector<Position, 2> positions;  // ascending; perhaps none
};

/// A tsvector: lexemes by their bytes. It is stored in PostgreSQL's binary wire form.
struct TsVector {
    std::vector<Lexeme> lexemes;

    static Result<TsVector> parse(std::string_view text);
    static Result<TsVector> decode(std::string_view bytes);
    /// Sorts, and makes one of equal lexemes and positions.
    void normalise(std::size_t most_positions = 256);
    /// Normalises. 54000: it is too long.
    Status encode(std::string& out);
    void print(std::string& out) const;
    void encode_key(std::string& out) const;

    std::span<const Lexeme> find(std::string_view text, bool is_prefix) const;
};

}  // namespace aerolith::fts
