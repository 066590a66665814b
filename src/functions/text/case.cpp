#include <unicode/uchar.h>

#include "common/stop_point.h"
#include "functions/text/text_functions.h"
#include "types/text/database_encoding.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

template <class F>
void map_characters(std::string_view text, std::string& out, F&& map) {
    const Encoding& database = database_encoding();
    const bool has_all = database.number == Encoding::kUtf8;
    out.reserve(out.size() + text.size());
    WorkCounter work;
    for (std::size_t at = 0; at < text.size();) {
        std::size_t start = at;
        const char32_t code = next_character(text, at);
        const auto mapped = static_cast<char32_t>(map(static_cast<UChar32>(code)));
        append_character(has_all || is_in_repertoire(mapped, database) ? mapped : code, out);
        work.add(at - start);
    }
}

template <char first, char last>
void flip_ascii(std::string_view text, std::string& out) {
    std::size_t start = out.size();
    out.append(text);
    for (std::size_t at = start; at < out.size(); ++at)
        if (out[at] >= first && out[at] <= last) out[at] = static_cast<char>(out[at] ^ 0x20);
}

}  // namespace

void lower_text(std::string_view text, std::string& out) {
    if (is_ascii(text)) return flip_ascii<'A', 'Z'>(text, out);
    map_characters(text, out, [](UChar32 c) { return u_tolower(c); });
}

void casefold_text(std::string_view text, std::string& out) {
    map_characters(text, out, [](UChar32 c) { return u_foldCase(c, U_FOLD_CASE_DEFAULT); });
}

void upper_text(std::string_view text, std::string& out) {
    if (is_ascii(text)) return flip_ascii<'a', 'z'>(text, out);
    map_characters(text, out, [](UChar32 c) { return u_toupper(c); });
}

void initcap_text(std::string_view text, std::string& out) {
    bool in_word = false;
    map_characters(text, out, [&](UChar32 c) {
        UChar32 mapped = in_word ? u_tolower(c) : u_toupper(c);
        in_word = u_isalnum(c);
        return mapped;
    });
}

}  // namespace aerolith
