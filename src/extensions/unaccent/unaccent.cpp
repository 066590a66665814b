#include <unicode/translit.h>

#include "extensions/extensions.h"
#include "functions/full_text/dictionaries/templates.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "postgresql/extension_comments.h"
#include "types/full_text/languages.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Uses CLDR's Latin-ASCII transliteration, from which PostgreSQL's unaccent rules are generated.
[[gnu::noinline]] Status without_accents(std::string_view text, std::string& out) {
    static thread_local const std::unique_ptr<icu::Transliterator> to_ascii = [] {
        UErrorCode status = U_ZERO_ERROR;
        return std::unique_ptr<icu::Transliterator>(
            icu::Transliterator::createInstance("Latin-ASCII", UTRANS_FORWARD, status));
    }();
    if (!to_ascii) return Error(SqlState::kSystemError, "could not remove accents: ICU does not provide the Latin-ASCII transliterator");
    // Transliterate in short pieces, so that the call can be canceled between them.
    constexpr std::size_t kPiece = 1024;
    while (!text.empty()) {
        std::size_t end = std::min(text.size(), kPiece);
        while (end < text.size() && end < 2 * kPiece && (text[end] & 0x80)) ++end;
        while (end < text.size() && (text[end] & 0xc0) == 0x80) ++end;
        auto piece = icu::UnicodeString::fromUTF8(text.substr(0, end));
        to_ascii->transliterate(piece);
        std::string plain;
        out += piece.toUTF8String(plain);
        text.remove_prefix(end);
    }
    return {};
}

struct UnaccentDictionary final : fts::Dictionary {
    Result<std::optional<fts::Stems>> lexize(std::string_view word, EvalContext&) const override {
        std::string plain;
        if (!is_ascii(word)) TRY(without_accents(word, plain));
        if (is_ascii(word) || plain == word) return std::optional<fts::Stems>();
        return std::optional(fts::Stems{{std::move(plain)}});
    }
    bool is_filter() const override { return true; }
};

Result<fts::DictionaryPtr> make_unaccent(const fts::DictionaryParts& parts) {
    if (parts.option("rules")->value != "unaccent")
        return not_supported("a custom rules file for unaccent");
    return fts::DictionaryPtr(std::make_shared<UnaccentDictionary>());
}

constexpr fts::TemplateOption kUnaccentOptions[] = {{"Rules", true}};

constexpr FunctionSpec kUnaccentFunctions[] = {
    function(15953, "aerolith.without_accents(text) -> text", vectorise<without_accents>,
             "Removes accents by transliterating Latin letters to ASCII.", {}),
};

}  // namespace

std::span<const FunctionSpec> unaccent_functions() {
    return kUnaccentFunctions;
}

const fts::Template fts::kUnaccentTemplate{
    "unaccent", 15410, 0, 0, "Unaccent", kUnaccentOptions, make_unaccent, "unaccent"};

AvailableExtension unaccent_extension() {
    using type_oid::kText;
    AvailableExtension extension{
        "unaccent",
        "1.1",
        extension_comment::unaccent,
        {{"unaccent", {kText}, kText, "aerolith.without_accents($1)", Volatility::kStable},
         {"unaccent",
          {fts::kRegdictionary, kText},
          kText,
          "coalesce((pg_catalog.ts_lexize($1, $2))[1], $2)",
          Volatility::kStable}}};
    extension.dictionary = {fts::kUnaccentTemplate.oid, {{"rules", "unaccent"}}};
    return extension;
}

}  // namespace aerolith
