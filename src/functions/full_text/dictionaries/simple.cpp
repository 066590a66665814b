// The simple dictionary template: converts words to lower case and drops stop words.
#include "functions/full_text/dictionaries/templates.h"

namespace aerolith::fts {
namespace {

struct SimpleDictionary final : Dictionary {
    Result<std::optional<Stems>> lexize(std::string_view word, EvalContext&) const override {
        std::string lower = in_lower_case(word);
        if (lower.empty() || stop_words.contains(lower)) return std::optional(Stems());
        if (!accepts) return std::optional<Stems>();
        return std::optional(Stems{{std::move(lower)}});
    }

    std::unordered_set<std::string> stop_words;
    bool accepts = true;
};

Result<DictionaryPtr> make_simple(const DictionaryParts& parts) {
    auto dictionary = std::make_shared<SimpleDictionary>();
    dictionary->stop_words = parts.stop_words();
    dictionary->accepts = TRY(parts.truth("accept", true));
    return DictionaryPtr(std::move(dictionary));
}

constexpr TemplateOption kSimpleOptions[] = {{"StopWords", false, "stop", "stop-word"}, {"Accept"}};

}  // namespace

const Template kSimpleTemplate{"simple",       3727,       3725, 3726, "simple dictionary",
                               kSimpleOptions, make_simple};

}  // namespace aerolith::fts
