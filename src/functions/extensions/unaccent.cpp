#include <unicode/translit.h>

#include "functions/extensions/extensions.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

/// By CLDR's transliteration, which PostgreSQL's rules are made from.
Status without_accents(std::string_view text, std::string& out) {
    static thread_local const std::unique_ptr<icu::Transliterator> to_ascii = [] {
        UErrorCode status = U_ZERO_ERROR;
        return std::unique_ptr<icu::Transliterator>(
            icu::Transliterator::createInstance("Latin-ASCII", UTRANS_FORWARD, status));
    }();
    if (!to_ascii) return Error(SqlState::kSystemError, "ICU has no transliteration Latin-ASCII");
    // In pieces, between which the call can be ended.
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

constexpr FunctionSpec kUnaccentFunctions[] = {
    function(15953, "aerolith.without_accents(text) -> text", vectorise<without_accents>,
             "Latin letters as those of ASCII.", {}),
};

}  // namespace

std::span<const FunctionSpec> unaccent_functions() {
    return kUnaccentFunctions;
}

AvailableExtension unaccent_extension() {
    return {"unaccent",
            "1.1",
            "text search dictionary that removes accents",
            {{"unaccent",
              {type_oid::kText},
              type_oid::kText,
              "aerolith.without_accents($1)",
              Volatility::kStable}}};
}

}  // namespace aerolith
