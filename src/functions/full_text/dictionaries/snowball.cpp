// The Snowball dictionary template, based on libstemmer.
#include <libstemmer.h>

#include <map>

#include "functions/full_text/dictionaries/estonian.h"
#include "functions/full_text/dictionaries/templates.h"

namespace aerolith::fts {
namespace {

/// Returns the calling thread's stemmer, or nullptr if the language is unknown.
[[gnu::noinline]] sb_stemmer* stemmer_of(const std::string& language) {
    using Stemmer = std::unique_ptr<sb_stemmer, decltype(&sb_stemmer_delete)>;
    thread_local std::map<std::string, Stemmer> stemmers;
    if (const auto known = stemmers.find(language); known != stemmers.end())
        return known->second.get();
    Stemmer made(sb_stemmer_new(language.c_str(), nullptr), sb_stemmer_delete);
    return made ? stemmers.emplace(language, std::move(made)).first->second.get() : nullptr;
}

struct SnowballDictionary final : Dictionary {
    Result<std::optional<Stems>> lexize(std::string_view word, EvalContext&) const override {
        constexpr std::size_t kLongestStemmed = 1000;
        std::string lower = in_lower_case(word);
        if (word.size() > kLongestStemmed) return std::optional(Stems{{std::move(lower)}});
        if (lower.empty() || stop_words.contains(lower)) return std::optional(Stems());
        if (language == "estonian") return std::optional(Stems{{estonian_stem(std::move(lower))}});
        sb_stemmer* stemmer = stemmer_of(language);
        const sb_symbol* stem =
            stemmer ? sb_stemmer_stem(stemmer, reinterpret_cast<const sb_symbol*>(lower.data()),
                                      static_cast<int>(lower.size()))
                    : nullptr;
        if (!stem) return Error(SqlState::kOutOfMemory, "out of memory");
        if (*stem) lower = reinterpret_cast<const char*>(stem);
        return std::optional(Stems{{std::move(lower)}});
    }

    std::string language;
    std::unordered_set<std::string> stop_words;
};

Result<DictionaryPtr> make_snowball(const DictionaryParts& parts) {
    auto dictionary = std::make_shared<SnowballDictionary>();
    const std::string& language = parts.option("language")->value;
    dictionary->language = in_lower_case(language);
    bool is_known = dictionary->language == "estonian";
    for (const char** name = sb_stemmer_list(); *name; ++name)
        is_known |= dictionary->language == *name;
    if (!is_known)
        return error(SqlState::kUndefinedObject,
                     "no Snowball stemmer available for language \"{}\" and encoding \"UTF8\"",
                     language);
    dictionary->stop_words = parts.stop_words();
    return DictionaryPtr(std::move(dictionary));
}

constexpr TemplateOption kSnowballOptions[] = {{"Language", true},
                                               {"StopWords", false, "stop", "stop-word"}};

}  // namespace

const Template kSnowballTemplate{"snowball",       13150,        13148, 13149, "Snowball",
                                 kSnowballOptions, make_snowball};

}  // namespace aerolith::fts
