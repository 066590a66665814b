#pragma once

#include <boost/container/small_vector.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "functions/eval_context.h"

namespace aerolith::fts {

/// A lexeme that a dictionary produces for a word.
struct Stem {
    std::string text;
    int variant = 0;         ///< Stems with the same variant form one interpretation of the word.
    bool is_prefix = false;  ///< matches as a prefix in queries
    bool follows = false;  ///< goes at the word position after that of the previous stem
};
/// The lexemes of a word. Empty for a stop word.
using Stems = boost::container::small_vector<Stem, 1>;

/// Appends `stems` to `out` as an encoded text[].
void append_stems(const Stems& stems, std::string& out);

/// Supplies the words that follow the current one to a dictionary that matches phrases.
class FollowingWords {
  public:
    enum class Next : std::uint8_t { kWord, kEnd, kOtherDictionary };
    virtual ~FollowingWords() = default;
    /// Stores the next word in `word` and returns kWord. Returns kEnd at the end of the text, and kOtherDictionary
    /// if the next token is not mapped to this dictionary.
    virtual Next next(std::string_view& word) = 0;
};

/// A text search dictionary (PostgreSQL manual, section 12.6). Immutable.
class Dictionary {
  public:
    virtual ~Dictionary() = default;
    /// Returns the lexemes of `word`, or `nullopt` if the dictionary does not recognize it.
    virtual Result<std::optional<Stems>> lexize(std::string_view word,
                                                EvalContext& context) const = 0;
    /// Like lexize(), but may match a phrase. Sets `taken` to the number of following words that the match consumed.
    virtual Result<std::optional<Stems>> lexize_phrase(std::string_view word, FollowingWords&,
                                                       std::size_t& /*taken*/,
                                                       EvalContext& context) const {
        return lexize(word, context);
    }
    /// Returns whether this is a filtering dictionary, whose output is passed on to the next dictionary.
    virtual bool is_filter() const { return false; }
};
using DictionaryPtr = std::shared_ptr<const Dictionary>;

}  // namespace aerolith::fts
