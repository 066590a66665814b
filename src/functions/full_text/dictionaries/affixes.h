#pragma once

#include <map>
#include <set>

#include "functions/regex/regex.h"

namespace aerolith::fts {

/// Bit flags for where a word or an affix may appear in a compound word.
enum CompoundUse : unsigned {
    kOnlyInCompounds = 1,
    kAtBeginning = 2,
    kInMiddle = 4,
    kAtEnd = 8,
    kAnywhereInCompounds = kAtBeginning | kInMiddle | kAtEnd,
    kPermittedInCompounds = 16,
    kForbiddenInCompounds = 32,
};

/// A prefix or suffix rule. It applies to words that have `flag`, and replaces `strip` at one end of the word with
/// `add`.
struct Affix {
    bool is_suffix = false;
    bool combines = false;  ///< may be combined with an affix at the other end
    unsigned use = 0;  ///< CompoundUse bits
    std::string flag, strip, add;
    /// The characters allowed at one position of an affix condition, such as [aeiou] or [^y]. A condition is held in
    /// `ends_in`, one element per position, or in `pattern` if it needs a regular expression.
    struct Characters {
        std::u32string listed;
        bool are_excluded = false;
    };
    std::vector<Characters> ends_in;
    std::shared_ptr<const Regex> pattern;

    /// Returns whether `word` satisfies the rule's condition.
    Result<bool> fits(std::string_view word, EvalContext& context) const;
};

/// An Ispell or Hunspell affix file, limited to the features that PostgreSQL supports (PostgreSQL manual, section
/// 12.6.5). Syntax errors fail with F0000.
class AffixFile {
  public:
    static Result<AffixFile> read(std::span<const std::string_view> lines);

    /// Resolves the flags that follow a dictionary word. If the file defines aliases (AF), `flags` is an alias number
    /// and its flags are returned. Otherwise `flags` is returned unchanged.
    Result<std::string_view> resolve_alias(std::string_view flags) const;
    /// Splits a string of flags according to the file's FLAG setting.
    Result<std::set<std::string>> split_flags(std::string_view flags) const;
    /// Returns the CompoundUse bits that `flags` imply.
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
    std::map<std::string, unsigned> uses_;  // CompoundUse bits, by affix flag
    std::optional<std::vector<std::string>> aliases_;
};

}  // namespace aerolith::fts
