#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace aerolith::testing {

/// One word of a transcript line. A 'quoted' word may contain the escapes \n \t \\ \' \0 and \xHH.
struct Word {
    std::string text;
    bool quoted = false;
};

/// Splits a line into words. Throws std::runtime_error if a quote is not closed.
std::vector<Word> split_words(std::string_view line);
/// Returns the text as one word, quoted and escaped if necessary.
std::string quote_word(std::string_view text);

}  // namespace aerolith::testing
