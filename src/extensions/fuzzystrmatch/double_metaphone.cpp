#include "common/stop_point.h"
#include "extensions/fuzzystrmatch/phonetic.h"

namespace aerolith::phonetic {
namespace {

/// How many letters at the position form one sound, and its two codes.
struct Sound {
    int letters = 1;
    std::string_view primary = {}, alternate = primary;
};

/// Each method of_x() returns the sound at the letter X. The first rule that applies wins.
class SoundReader : public Letters {
  public:
    using Letters::Letters;

    Sound sound() const {
        if (is_vowel(0)) return {1, at == 0 ? "A" : ""};
        if (at == 0 && has(0, "GN|KN|PN|WR|PS")) return {};
        switch ((*this)[0]) {
            case 'B':
                return {with("B"), "P"};
            case 'C':
                return of_c();
            case 'D':
                if (has(1, "GI|GE|GY")) return {3, "J"};
                return {with("G|T|D"), has(1, "G") ? "TK" : "T"};
            case 'F':
                return {with("F"), "F"};
            case 'G':
                return has(1, "H") ? of_gh() : of_g();
            case 'H':
                return (at == 0 || is_vowel(-1)) && is_vowel(1) ? Sound{2, "H"} : Sound{};
            case 'J':
                return of_j();
            case 'K':
                return {with("K"), "K"};
            case 'L':
                return {with("L"), "L", is_spanish_ll() ? "" : "L"};
            case 'M':
                return {has(-1, "UMB") && (left() == 2 || has(2, "ER")) ? 2 : with("M"), "M"};
            case 'N':
                return {with("N"), "N"};
            case 'P':
                return {with("H|P|B"), has(1, "H") ? "F" : "P"};
            case 'Q':
                return {with("Q"), "K"};
            case 'R':
                return {with("R"),
                        left() == 1 && !is_slavic_ && has(-2, "IE") && !has(-4, "ME|MA") ? "" : "R",
                        "R"};
            case 'S':
                return of_s();
            case 'T':
                return of_t();
            case 'V':
                return {with("V"), "F"};
            case 'W':
                return of_w();
            case 'X':
                if (at == 0) return {1, "S"};
                return {with("C|X"), left() == 1 && has(-2, "AU|OU") ? "" : "KS"};
            case 'Z':
                if (has(1, "H")) return {2, "J"};
                return {with("Z"), "S",
                        has(1, "ZO|ZI|ZA") || (is_slavic_ && at > 0 && !has(-1, "T")) ? "TS" : "S"};
            // PostgreSQL reads these bytes as the Latin-1 letters C with cedilla and N with tilde.
            case '\xc7':
                return {1, "S"};
            case '\xd1':
                return {1, "N"};
            default:
                return {};
        }
    }

  private:
    bool is_vowel(int offset) const { return has(offset, "A|E|I|O|U|Y"); }
    bool is_germanic() const { return begins("VAN |VON |SCH"); }
    /// Returns the length of a sound that includes the next letter if that is one of `letters`.
    int with(std::string_view letters) const { return has(1, letters) ? 2 : 1; }
    bool is_spanish_ll() const {
        return (left() == 3 && has(-1, "ILLO|ILLA|ALLE")) ||
               (has(-1, "ALLE") && (has(left() - 2, "AS|OS") || has(left() - 1, "A|O")));
    }

    Sound of_ch() const {
        if (has(2, "IA")) return {2, "K"};
        if (at > 0 && has(2, "AE")) return {2, "K", "X"};
        const bool is_greek = at == 0 && has(2, "ARAC|ARIS|OR|YM|EM") && !begins("CHORE");
        if (is_greek || is_germanic() || has(-2, "ORCHES|ARCHIT|ORCHID") || has(2, "T|S") ||
            ((at == 0 || has(-1, "A|O|U|E")) && has(2, "L|R|N|M|B|H|F|V|W| ")) || begins("MC"))
            return {2, "K"};
        return {2, "X", at == 0 ? "X" : "K"};
    }

    Sound of_c() const {
        if (at > 1 && !is_vowel(-2) && has(-1, "ACH") &&
            (!has(2, "I|E") || has(-2, "BACHER|MACHER")))
            return {2, "K"};
        if (at == 0 && begins("CAESAR")) return {2, "S"};
        if (has(1, "H")) return of_ch();
        if (has(1, "Z") && !has(-2, "WI")) return {2, "S", "X"};
        if (has(1, "CIA")) return {3, "X"};
        if (has(1, "C") && !(at == 1 && begins("M"))) {
            if (!has(2, "I|E|H") || has(2, "HU")) return {2, "K"};
            return {3, (at == 1 && begins("A")) || has(-1, "UCCEE|UCCES") ? "KS" : "X"};
        }
        if (has(1, "I|E|Y")) return {2, "S", has(1, "IO|IE|IA") ? "X" : "S"};
        if (has(1, " C| Q| G")) return {3, "K"};
        return {has(1, "CE|CI") ? 1 : with("C|K|G|Q"), "K"};
    }

    Sound of_gh() const {
        if (at == 0) return {2, has(2, "I") ? "J" : "K"};
        if (!is_vowel(-1)) return {2, "K"};
        if (has(-2, "B|H|D") || has(-3, "B|H|D") || has(-4, "B|H") || has(-1, "I")) return {2};
        return {2, has(-1, "U") && has(-3, "C|G|L|R|T") ? "F" : "K"};
    }

    Sound of_g() const {
        if (has(1, "N")) {
            if (at == 1 && is_vowel(-1) && !is_slavic_) return {2, "KN", "N"};
            return {2, is_slavic_ || has(2, "EY") ? "KN" : "N", "KN"};
        }
        if (has(1, "LI") && !is_slavic_) return {2, "KL", "L"};
        if (at == 0 && has(1, "Y|ES|EP|EB|EL|EY|IB|IL|IN|IE|EI|ER")) return {2, "K", "J"};
        if (has(1, "ER|Y") && !begins("DANGER|RANGER|MANGER") && !has(-1, "E|I|RGY|OGY"))
            return {2, "K", "J"};
        if (!has(1, "E|I|Y") && !has(-1, "AGGI|OGGI")) return {with("G"), "K"};
        if (is_germanic() || has(1, "ET")) return {2, "K"};
        return {2, "J", has(1, "IER ") ? "J" : "K"};
    }

    Sound of_j() const {
        if (begins("SAN ") || (at == 0 && begins("JOSE "))) return {1, "H"};
        if (has(1, "OSE")) return {1, "J", "H"};
        if (at == 0) return {with("J"), "J", "A"};
        if (is_vowel(-1) && !is_slavic_ && has(1, "A|O")) return {1, "J", "H"};
        if (left() == 1) return {1, "J", ""};
        return {with("J"), has(1, "L|T|K|S|N|M|B|Z") || has(-1, "S|K|L") ? "" : "J"};
    }

    Sound of_s() const {
        if (has(-1, "ISL|YSL")) return {};
        if (at == 0 && begins("SUGAR")) return {1, "X", "S"};
        if (has(1, "H")) return {2, has(2, "EIM|OEK|OLM|OLZ") ? "S" : "X"};
        if (has(1, "IO|IA")) return {3, "S", is_slavic_ ? "S" : "X"};
        if ((at == 0 && has(1, "M|N|L|W")) || has(1, "Z")) return {with("Z"), "S", "X"};
        if (has(1, "CHER|CHEN")) return {3, "X", "SK"};
        if (has(1, "CHOO|CHUY|CHED|CHEM")) return {3, "SK"};
        if (has(1, "CH")) return {3, "X", at == 0 && !is_vowel(3) && !has(3, "W") ? "S" : "X"};
        if (has(1, "C")) return {3, has(2, "I|E|Y") ? "S" : "SK"};
        return {with("S"), left() == 1 && has(-2, "AI|OI") ? "" : "S", "S"};
    }

    Sound of_t() const {
        if (has(1, "ION|IA|CH")) return {3, "X"};
        if (has(1, "H|TH")) return {2, has(2, "OM|AM") || is_germanic() ? "T" : "0", "T"};
        return {with("T|D"), "T"};
    }

    Sound of_w() const {
        if (has(1, "R")) return {2, "R"};
        if (at == 0 && has(1, "ICZ|ITZ")) return {4, "ATS", "FFX"};
        if (at == 0 && is_vowel(1)) return {1, "A", "F"};
        if (at == 0 && has(1, "H")) return {1, "A"};
        if ((left() == 1 && is_vowel(-1)) || has(-1, "EWSKI|EWSKY|OWSKI|OWSKY") || begins("SCH"))
            return {1, "", "F"};
        return has(1, "ICZ|ITZ") ? Sound{4, "TS", "FX"} : Sound{};
    }

    const bool is_slavic_ = text.find_first_of("WK") != text.npos || text.find("CZ") != text.npos;
};

}  // namespace

std::string double_metaphone(std::string_view word, bool is_alternate) {
    constexpr std::size_t kLength = 4;
    std::string code;
    for (SoundReader reader(word); reader.left() > 0 && code.size() < kLength; stop_point()) {
        const Sound sound = reader.sound();
        code += is_alternate ? sound.alternate : sound.primary;
        reader.at += sound.letters;
    }
    return code.substr(0, kLength);
}

}  // namespace aerolith::phonetic
