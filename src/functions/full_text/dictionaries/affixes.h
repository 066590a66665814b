#pragma once

#include <map>
#include <set>

#include "functions/regex/regex.h"

namespace aerolith::fts {

/// What the flags of a word or an affix say of compounds.
enum CompoundUse : unsigned {
    kOnlyInCompounds = 1,
    kAtBeginning = 2,
    kInMiddle = 4,
    kAtEnd = 8,
    kAnywhereInCompounds = kAtBeginning | kInMiddle | kAtEnd,
    kPermittedInCompounds = 16,
    kForbiddenInCompounds = 32,
};

/// A word with the flag becomes another: `strip` goes at one end, and `add` takes its place.
struct Affix {
    bool is_suffix = false;
    bool combines = false;  ///< with one at the other end
    unsigned use = 0;       ///< CompoundUse
    std::string flag, strip, add;
    /// What that end of the word has to be: characters, or else a pattern.
    struct Characters {
        std::u32string listed;
        bool are_excluded = false;
    };
    std::vector<Characters> ends_in;
    std::shared_ptr<const Regex> pattern;

    Result<bool> fits(std::string_view word, EvalContext& context) const;
};

/// An affix file of Ispell or of Hunspell, as far as PostgreSQL reads them (its manual, 12.6.5).
/// Errors are F0000.
class AffixFile {
  public:
    static Result<AffixFile> read(std::span<const std::string_view> lines);

    /// Flags as they stand behind a word of the dictionary; the number of an alias becomes its own.
    Result<std::string_view> resolve_alias(std::string_view flags) const;
    Result<std::set<std::string>> split_flags(std::string_view flags) const;
    unsigned use_of(const std::set<std::string>& flags) const;
    bool has_compounds() const { return !uses_.empty(); }

    std::vector<Affix> affixes;

  private:
    enum class FlagForm : std::uint8_t { kCharacter, kTwoCharacters, kNumber };

    Status read_ispell(std::span<const std::string_view> lines);
    Status read_hunspell(std::span<const std::string_view> lines);
    Status read_setting(std::span<const std::string_view> fields);
    Status add(Affix affix, std::string_view condition);

    FlagForm form_ = FlagForm::kCharacter;
    std::map<std::string, unsigned> uses_;  // by flag
    std::optional<std::vector<std::string>> aliases_;
};

}  // namespace aerolith::fts
