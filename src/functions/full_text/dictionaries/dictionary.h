#pragma once

#include <boost/container/small_vector.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "functions/eval_context.h"

namespace aerolith::fts {

/// A lexeme that a dictionary makes of a word.
struct Stem {
    std::string text;
    int variant = 0;         ///< those of one variant are together one reading of the word
    bool is_prefix = false;  ///< in queries
    bool follows = false;    ///< it takes the next position
};
/// None: a stop word.
using Stems = boost::container::small_vector<Stem, 1>;

/// As a text[].
void append_stems(const Stems& stems, std::string& out);

/// The words behind one, for a dictionary of phrases.
class FollowingWords {
  public:
    enum class Next : std::uint8_t { kWord, kEnd, kOfAnotherDictionary };
    virtual ~FollowingWords() = default;
    virtual Next next(std::string_view& word) = 0;
};

/// PostgreSQL's manual, 12.6. Immutable.
class Dictionary {
  public:
    virtual ~Dictionary() = default;
    /// Nothing: it does not know the word.
    virtual Result<std::optional<Stems>> lexize(std::string_view word,
                                                EvalContext& context) const = 0;
    /// The same where they may stand for `taken` of the words that follow, too.
    virtual Result<std::optional<Stems>> lexize_phrase(std::string_view word, FollowingWords&,
                                                       std::size_t& /*taken*/,
                                                       EvalContext& context) const {
        return lexize(word, context);
    }
    /// What it makes is given to the next dictionary.
    virtual bool is_filter() const { return false; }
};
using DictionaryPtr = std::shared_ptr<const Dictionary>;

}  // namespace aerolith::fts
