// The synonym dictionary template. Each line is "word synonym". A trailing * makes the synonym a prefix.
#include <unordered_map>

#include "functions/full_text/dictionaries/templates.h"

namespace aerolith::fts {
namespace {

struct SynonymDictionary final : Dictionary {
    std::string folded(std::string_view word) const {
        return case_sensitive ? std::string(word) : in_lower_case(word);
    }
    Result<std::optional<Stems>> lexize(std::string_view word, EvalContext&) const override {
        const auto found = synonyms.find(folded(word));
        if (found == synonyms.end()) return std::optional<Stems>();
        return std::optional(Stems{found->second});
    }

    bool case_sensitive = false;
    std::unordered_map<std::string, Stem> synonyms;
};

Result<DictionaryPtr> make_synonym(const DictionaryParts& parts) {
    auto dictionary = std::make_shared<SynonymDictionary>();
    dictionary->case_sensitive = TRY(parts.truth("casesensitive", false));
    for (std::string_view line : parts.lines("syn")) {
        const std::vector<std::string_view> words = fields_of(line);
        if (words.size() < 2) continue;
        Stem synonym{dictionary->folded(words[1])};
        synonym.is_prefix = synonym.text.size() > 1 && synonym.text.ends_with('*');
        if (synonym.is_prefix) synonym.text.pop_back();
        dictionary->synonyms.emplace(dictionary->folded(words[0]), std::move(synonym));
    }
    return DictionaryPtr(std::move(dictionary));
}

constexpr TemplateOption kSynonymOptions[] = {{"Synonyms", true, "syn", "synonym"},
                                              {"CaseSensitive"}};

}  // namespace

const Template kSynonymTemplate{"synonym",       3730,        3728, 3729, "synonym",
                                kSynonymOptions, make_synonym};

}  // namespace aerolith::fts
