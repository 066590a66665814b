// The thesaurus dictionary template, which replaces phrases. Each line is "sample words : substitute words", and both
// sides are normalized by the subdictionary. ? matches any stop word, and a leading * exempts a substitute word from
// normalization.
#include <set>
#include <unordered_map>

#include "common/stop_point.h"
#include "functions/full_text/dictionaries/templates.h"
#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

/// The variants of a word. Each is a string of its lexemes, each followed by a space. A stop word has the single
/// variant "".
using Readings = std::set<std::string>;

Readings readings_of(const Stems& stems) {
    std::map<int, std::string> variants;
    for (const Stem& stem : stems) (variants[stem.variant] += stem.text) += ' ';
    Readings readings;
    for (auto& [variant, text] : variants) readings.insert(std::move(text));
    return stems.empty() ? Readings{""} : readings;
}

class Thesaurus final : public Dictionary {
  public:
    explicit Thesaurus(DictionaryPtr inner) : inner_(std::move(inner)) {}

    Status add_rule(std::string_view line, EvalContext& context) {
        const std::size_t colon = line.find(':');
        if (colon == 0) return Error(SqlState::kConfigFileError, "unexpected delimiter");
        const auto substitutes = fields_of(colon == line.npos ? "" : line.substr(colon + 1));
        if (substitutes.empty()) return Error(SqlState::kConfigFileError, "unexpected end of line");
        Rule rule;
        for (std::string_view word : fields_of(line.substr(0, colon)))
            rule.sample.push_back(word == "?" ? Readings{""}
                                              : readings_of(TRY(known(word, "sample", context))));
        for (std::string_view word : substitutes) {
            const bool stays = word.starts_with('*');
            if (stays || word.starts_with('\\')) word.remove_prefix(1);
            if (word.empty())
                return Error(SqlState::kConfigFileError, "unexpected end of line or lexeme");
            Stems stems =
                stays ? Stems{{std::string(word)}} : TRY(known(word, "substitute", context));
            stems[0].follows = !rule.substitute.empty();
            rule.substitute.insert(rule.substitute.end(), stems.begin(), stems.end());
        }
        for (const std::string& reading : rule.sample[0])
            by_first_[reading].push_back(rules_.size());
        rules_.push_back(std::move(rule));
        return {};
    }

    Result<std::optional<Stems>> lexize(std::string_view word,
                                        EvalContext& context) const override {
        struct : FollowingWords {
            Next next(std::string_view&) override { return Next::kEnd; }
        } none;
        std::size_t taken = 0;
        return lexize_phrase(word, none, taken, context);
    }

    /// Applies the longest matching rule. Among equally long rules, the last one wins.
    Result<std::optional<Stems>> lexize_phrase(std::string_view word, FollowingWords& following,
                                               std::size_t& taken,
                                               EvalContext& context) const override {
        std::optional<Stems> best;
        std::set<std::size_t> open;
        for (std::size_t at = 0;; ++at) {
            const std::optional<Stems> stems = TRY(inner_->lexize(word, context));
            if (!stems) return best;
            narrow(open, at, readings_of(*stems));
            std::erase_if(open, [&](std::size_t rule) {
                if (rules_[rule].sample.size() > at + 1) return false;
                best = rules_[rule].substitute;
                taken = at;
                return true;
            });
            const auto next = open.empty() ? FollowingWords::Next::kEnd : following.next(word);
            if (next == FollowingWords::Next::kEnd) return best;
            // In this case PostgreSQL discards any shorter phrase that has already matched.
            if (next == FollowingWords::Next::kOtherDictionary) return std::optional<Stems>();
        }
    }

  private:
    struct Rule {
        std::vector<Readings> sample;
        Stems substitute;
    };

    /// Reduces `open` to the rules whose sample has `word` at index `at`.
    void narrow(std::set<std::size_t>& open, std::size_t at, const Readings& word) const {
        stop_point();
        for (const std::string& reading : word)
            if (const auto found = at == 0 ? by_first_.find(reading) : by_first_.end();
                found != by_first_.end())
                open.insert(found->second.begin(), found->second.end());
        std::erase_if(open, [&](std::size_t rule) {
            return std::ranges::find_first_of(rules_[rule].sample[at], word) ==
                   rules_[rule].sample[at].end();
        });
    }

    Result<Stems> known(std::string_view word, std::string_view role, EvalContext& context) const {
        std::optional<Stems> stems = TRY(inner_->lexize(word, context));
        if (stems && !stems->empty()) return std::move(*stems);
        Error failure = error(
            SqlState::kConfigFileError, "thesaurus {} word \"{}\" {} (rule {})", role, word,
            stems ? "is a stop word" : "isn't recognized by subdictionary", rules_.size() + 1);
        if (!stems || role != "sample") return failure;
        return std::move(failure).hint(
            "Use \"?\" to represent a stop word within a sample phrase.");
    }

    const DictionaryPtr inner_;
    std::vector<Rule> rules_;
    std::unordered_map<std::string, std::vector<std::size_t>> by_first_;
};

Result<DictionaryPtr> make_thesaurus(const DictionaryParts& parts) {
    auto thesaurus = std::make_shared<Thesaurus>(parts.inner);
    for (std::string_view line : parts.lines("ths")) {
        line = trim_spaces(line);
        if (!line.empty() && line[0] != '#') TRY(thesaurus->add_rule(line, parts.context));
    }
    return DictionaryPtr(std::move(thesaurus));
}

constexpr TemplateOption kThesaurusOptions[] = {{"DictFile", true, "ths", "thesaurus"},
                                                {"Dictionary", true}};

}  // namespace

const Template kThesaurusTemplate{"thesaurus",       3742,          3740, 3741, "Thesaurus",
                                  kThesaurusOptions, make_thesaurus};

}  // namespace aerolith::fts
