#include <algorithm>

#include "extensions/fuzzystrmatch/phonetic.h"
#include "types/type_parts.h"

namespace aerolith::phonetic {
namespace {

constexpr std::string_view kPlainVowels = "A|E|I|O|U", kFrontVowels = "E|I|Y";

/// The code of the letters at the position, and how many they are.
struct Phoneme {
    std::string_view code;
    int letters = 1;
};

bool is_letter(char c) {
    return c >= 'A' && c <= 'Z';
}

Phoneme initial_phoneme(const Letters& w) {
    const std::string_view rest = std::string_view(w.text).substr(static_cast<std::size_t>(w.at));
    if (w.has(0, "AE|GN|KN|PN|WH|WR")) return {rest.substr(1, 1), 2};
    if (w[0] == 'W' && w.has(1, kPlainVowels)) return {"W", 2};
    if (w.has(0, kPlainVowels)) return {rest.substr(0, 1)};
    return w[0] == 'X' ? Phoneme{"S"} : Phoneme{"", 0};
}

Phoneme next_phoneme(const Letters& w) {
    const Phoneme itself{std::string_view(w.text).substr(static_cast<std::size_t>(w.at), 1)};
    if (w[0] == w[-1] && w[0] != 'C') return {};
    switch (w[0]) {
        case 'B':
            return w[-1] == 'M' ? Phoneme{} : itself;
        case 'C':
            if (w.has(1, "IA")) return {"X", 2};
            if (w.has(1, kFrontVowels)) return {w[-1] == 'S' ? "" : "S"};
            if (w[1] == 'H') return {w[2] == 'R' || w[-1] == 'S' ? "K" : "X", 2};
            return {"K"};
        case 'D':
            return w.has(1, "GE|GI|GY") ? Phoneme{"J", 2} : Phoneme{"T"};
        case 'G':
            if (w[1] == 'H')
                return w.has(-3, "B|D|H") || w[-4] == 'H' ? Phoneme{} : Phoneme{"F", 2};
            if (w[1] == 'N' && (!is_letter(w[2]) || w.has(2, "ED"))) return {};
            return {w.has(1, kFrontVowels) ? "J" : "K"};
        case 'H':
            return w.has(1, kPlainVowels) && !w.has(-1, "C|G|P|S|T") ? itself : Phoneme{};
        case 'K':
            return w[-1] == 'C' ? Phoneme{} : itself;
        case 'P':
            return {w[1] == 'H' ? "F" : "P"};
        case 'Q':
            return {"K"};
        case 'S':
            if (w.has(1, "IO|IA|H")) return {"X", 2};
            return w.has(1, "CHW") ? Phoneme{"X", 3} : itself;
        case 'T':
            if (w.has(1, "IO|IA")) return {"X"};
            if (w[1] == 'H') return {"0", 2};
            return itself;
        case 'V':
            return {"F"};
        case 'W':
        case 'Y':
            return w.has(1, kPlainVowels) ? itself : Phoneme{};
        case 'X':
            return {"KS"};
        case 'Z':
            return {"S"};
        default:
            return w.has(0, "F|J|L|M|N|R") ? itself : Phoneme{};
    }
}

}  // namespace

Letters::Letters(std::string_view word) : text(with_ascii_upper(word)) {}

bool Letters::has(int offset, std::string_view choices) const {
    if (at + offset < 0) return false;
    int next = offset;
    bool matches = true;
    for (char wanted : choices) {
        if (wanted != '|') {
            matches &= wanted == (next < left() ? (*this)[next] : ' ');
            ++next;
        } else if (matches) {
            break;
        } else {
            matches = true;
            next = offset;
        }
    }
    return matches;
}

std::string metaphone(std::string_view word, std::size_t max_length) {
    Letters letters(word);
    while (letters.left() > 0 && !is_letter(letters[0])) ++letters.at;
    std::string code;
    for (bool is_first = true; letters.left() > 0; is_first = false) {
        const Phoneme phoneme = is_first ? initial_phoneme(letters) : next_phoneme(letters);
        code += phoneme.code;
        letters.at += phoneme.letters;
    }
    return code.substr(0, max_length);
}

}  // namespace aerolith::phonetic
