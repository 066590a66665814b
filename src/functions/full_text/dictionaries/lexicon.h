#pragma once

#include <unordered_map>

#include "functions/full_text/dictionaries/affixes.h"

namespace aerolith::fts {

/// The word list of an Ispell dictionary, with the affix rules that derive inflected forms from it. Immutable.
class Lexicon {
  public:
    /// Builds a lexicon from an affix file and from dictionary lines of the form "word/flags".
    static Result<std::unique_ptr<const Lexicon>> read(AffixFile file,
                                                       std::span<const std::string_view> lines);

    /// Returns the base words from which `form` can be derived. `place` is its position in a compound word (a
    /// CompoundUse bit), or 0 if it stands alone.
    Result<std::vector<std::string>> words_of(std::string_view form, unsigned place,
                                              EvalContext& context) const;

    bool has_compounds() const { return file_.has_compounds(); }
    /// Returns whether `word` is in the lexicon and may appear at `place` (a CompoundUse bit) in a compound word.
    bool is_part(std::string_view word, unsigned place) const;
    /// Returns whether `text` is a proper prefix of a word in the lexicon.
    bool begins_longer_word(std::string_view text) const;
    /// Returns the linking affixes, which may appear between the parts of a compound word.
    const std::vector<const Affix*>& linking_affixes() const { return joints_; }

  private:
    struct Word {
        std::string text;
        const std::set<std::string>* flags;
        unsigned use;  // CompoundUse bits
    };
    using ByText = std::unordered_map<std::string_view, std::vector<const Affix*>>;

    explicit Lexicon(AffixFile file) : file_(std::move(file)) {}
    Status add_words(std::span<const std::string_view> lines);
    void add_affixes();
    const Word* find(std::string_view text) const;
    /// Returns whether the word `text` exists, may appear at `place` (a CompoundUse bit, or 0 outside compounds) and
    /// has the affix flag `flag`. An empty `flag` matches any word.
    bool has(std::string_view text, const std::string& flag, unsigned place) const;
    /// Calls `each(affix, base_word)` for every suffix (if `at_end`) or prefix that can be removed from `form`,
    /// shortest first.
    Status strip(std::string_view form, bool at_end, unsigned place, EvalContext& context,
                 const std::function<Status(const Affix&, const std::string&)>& each) const;

    const AffixFile file_;
    std::set<std::set<std::string>> flag_sets_;
    std::vector<Word> words_;  // sorted by text
    ByText prefixes_, suffixes_;
    std::vector<const Affix*> joints_;
};

}  // namespace aerolith::fts
