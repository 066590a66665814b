#include "functions/text/collated_case.h"

#include <unicode/locid.h>
#include <unicode/stringoptions.h>
#include <unicode/unistr.h>

#include "common/stop_point.h"
#include "types/text/database_encoding.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

void append_in_ascii_case(LetterCase wanted, std::string_view text, std::string& out) {
    bool in_word = false;
    WorkCounter work;
    for (const char byte : text) {
        work.add();
        const char lower = static_cast<char>(byte | 0x20);
        const bool is_letter = lower >= 'a' && lower <= 'z';
        const bool is_upper =
            wanted == LetterCase::kUpper || (wanted == LetterCase::kInitials && !in_word);
        out += !is_letter ? byte : is_upper ? static_cast<char>(lower ^ 0x20) : lower;
        in_word = is_letter || (byte >= '0' && byte <= '9');
    }
}

void append_in_locale_case(LetterCase wanted, const Collation& collation, const icu::Locale& locale,
                           std::string_view text, std::string& out) {
    auto wide = icu::UnicodeString::fromUTF8(text);
    if (wanted == LetterCase::kLower)
        wide.toLower(locale);
    else if (wanted == LetterCase::kUpper)
        wide.toUpper(locale);
    else if (wanted == LetterCase::kFolded)
        wide.foldCase(has_special_letter_i(collation) && !collation.locale.starts_with("lt")
                          ? U_FOLD_CASE_EXCLUDE_SPECIAL_I
                          : U_FOLD_CASE_DEFAULT);
    else
        wide.toTitle(nullptr, locale);
    if (const Encoding& database = database_encoding(); database.number != Encoding::kUtf8) {
        // As in PostgreSQL, ICU's substitute replaces a character that the encoding lacks.
        for (std::int32_t i = 0; i < wide.length(); ++i)
            if (const char16_t unit = wide.charAt(i);
                unit < 0xD800 && !is_in_repertoire(unit, database))
                wide.setCharAt(i, u'\x1A');
    }
    wide.toUTF8String(out);
}

}  // namespace

Status append_in_case(LetterCase wanted, const Collation& collation, std::string_view text,
                      std::string& out) {
    if (collation.case_mapping == CaseMapping::kAscii ||
        (wanted != LetterCase::kInitials && !has_special_letter_i(collation) && is_ascii(text))) {
        append_in_ascii_case(wanted, text, out);
        return {};
    }
    const icu::Locale locale(collation.locale.c_str());
    // An ICU call cannot be interrupted. No mapping depends on the text beyond one of these characters.
    constexpr std::string_view kSeparators = " \t\n\",<";
    constexpr std::size_t kPieceBytes = 16 * 1024, kMaxWordBytes = 4 << 20;
    while (!text.empty()) {
        const std::string_view piece = text.substr(0, text.find_first_of(kSeparators, kPieceBytes));
        if (wanted == LetterCase::kInitials && piece.size() > kPieceBytes + kMaxWordBytes)
            return error(SqlState::kProgramLimitExceeded,
                         "word is too long for initcap() with an ICU collation (maximum {} bytes)",
                         kMaxWordBytes);
        append_in_locale_case(wanted, collation, locale, piece, out);
        text.remove_prefix(piece.size());
        stop_point();
    }
    return {};
}

}  // namespace aerolith
