#pragma once

#include <unordered_map>

#include "functions/full_text/dictionaries/affixes.h"

namespace aerolith::fts {

/// The words of a spelling dictionary, and the forms that affixes make of them. Immutable.
class Lexicon {
  public:
    /// Lines are "word/flags".
    static Result<std::unique_ptr<const Lexicon>> read(AffixFile file,
                                                       std::span<const std::string_view> lines);

    /// The words that a form may be of. `place`: where it stands in a compound (CompoundUse); 0:
    /// alone.
    Result<std::vector<std::string>> words_of(std::string_view form, unsigned place,
                                              EvalContext& context) const;

    bool has_compounds() const { return file_.has_compounds(); }
    /// Whether it is a word that may stand there.
    bool is_part(std::string_view word, unsigned place) const;
    bool begins_longer_word(std::string_view text) const;
    /// Affixes that may stand between the parts of a compound.
    const std::vector<const Affix*>& joints() const { return joints_; }

  private:
    struct Word {
        std::string text;
        const std::set<std::string>* flags;
        unsigned use;  // CompoundUse
    };
    using ByText = std::unordered_map<std::string_view, std::vector<const Affix*>>;

    explicit Lexicon(AffixFile file) : file_(std::move(file)) {}
    Status add_words(std::span<const std::string_view> lines);
    void add_affixes();
    const Word* find(std::string_view text) const;
    /// An empty flag: whichever it has.
    bool has(std::string_view text, const std::string& flag, unsigned place) const;
    /// Calls `each(affix, word)` for those at one end that the form may have, the shortest first.
    Status strip(std::string_view form, bool at_end, unsigned place, EvalContext& context,
                 const std::function<Status(const Affix&, const std::string&)>& each) const;

    const AffixFile file_;
    std::set<std::set<std::string>> flag_sets_;
    std::vector<Word> words_;  // ascending
    ByText prefixes_, suffixes_;
    std::vector<const Affix*> joints_;
};

}  // namespace aerolith::fts
