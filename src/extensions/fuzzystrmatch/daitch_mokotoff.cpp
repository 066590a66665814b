#include <algorithm>
#include <map>
#include <utility>

#include "common/name_list.h"
#include "common/stop_point.h"
#include "extensions/fuzzystrmatch/phonetic.h"
#include "types/text/utf8.h"

namespace aerolith::phonetic {
namespace {

/// The digits of a sound in each position. They are empty where the sound is not coded.
struct SoundDigits {
    std::string_view initial, before_vowel = initial, elsewhere = before_vowel;

    bool is_vowel() const { return initial == "0" || initial == "1"; }
};
using Pronunciations = std::vector<SoundDigits>;

/// The spellings of each sound. An ambiguous spelling appears twice. "n" stands for Ą and Ę, and "t" for Ţ.
constexpr std::pair<SoundDigits, std::string_view> kSoundSpellings[] = {
    {{"0", ""}, "A,E,I,O,U"},
    {{"0", "1", ""}, "AI,AJ,AY,EI,EJ,EY,OI,OJ,OY,UE,UI,UJ,UY"},
    {{"0", "7", ""}, "AU"},
    {{"1", ""}, "IA,IE,IO,IU,J,Y"},
    {{"1", "1", ""}, "EU"},
    {{"2", "4"}, "SC,SCHTCH,SCHTSCH,SCHTSH,SHCH,SHTCH,SHTSH,STCH,STRS,STRZ,STSCH,STSH,SZCS,SZCZ"},
    {{"2", "4"}, "ZDZ,ZDZH,ZHDZH"},
    {{"2", "43"}, "SCHD,SCHT,SD,SHD,SHT,ST,SZD,SZT,ZD,ZHD"},
    {{"3"}, "D,DT,T,TH,t"},
    {{"5"}, "C,CH,CK,G,K,KH,Q"},
    {{"5", "5", ""}, "H"},
    {{"5", "54"}, "CHS,KS,X"},
    {{"6"}, "M,N"},
    {{"66"}, "MN,NM"},
    {{"7"}, "B,F,FB,P,PF,PH,V,W"},
    {{"8"}, "L"},
    {{"9"}, "R"},
    {{"94"}, "RS,RZ"},
    {{"4"}, "C,CH,CS,CSZ,CZ,CZS,DRS,DRZ,DS,DSH,DSZ,DZ,DZH,DZS,J,RS,RZ,S,SCH,SH,SZ"},
    {{"4"}, "TC,TCH,TRS,TRZ,TS,TSCH,TSH,TSZ,TTCH,TTS,TTSCH,TTSZ,TTZ,TZ,TZS,t,Z,ZH,ZS,ZSCH,ZSH"},
    {{"45"}, "CK"},
    {{"", "", "6"}, "n"},
    {{""}, "n"},
};

/// Returns the letter of kSoundSpellings for a character, or a space if the character is ignored.
char spelling_letter(char32_t c) {
    constexpr std::string_view kUnaccented = "AAAAAAECEEEEIIIIDNOOOOO OUUUUYDY";  // à to ÿ
    if (c == U'ß') return 'S';
    if (c >= U'À' && c <= U'ÿ') return kUnaccented[c % 32];
    if ((c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z'))
        return static_cast<char>('A' + c % 32 - 1);
    if (std::u32string_view(U"ĄąĘę").find(c) != std::u32string_view::npos) return 'n';
    return std::u32string_view(U"ŢţȚț").find(c) != std::u32string_view::npos ? 't' : ' ';
}

/// Splits a name into its longest spellings.
class SpellingReader {
  public:
    explicit SpellingReader(std::string_view name) : name_(name) {}

    /// Returns nullptr at the end of the name.
    const Pronunciations* next() {
        static const auto* const sounds = [] {
            auto all = std::make_unique<std::map<std::string_view, Pronunciations>>();
            for (const auto& [digits, spellings] : kSoundSpellings)
                for (const std::string_view each : split_names(spellings))
                    (*all)[each].push_back(digits);
            return all.release();
        }();
        constexpr std::size_t kLongestSpelling = 7;
        while (letters_.size() < kLongestSpelling && at_ < name_.size()) {
            stop_point();
            if (const char letter = spelling_letter(next_character(name_, at_)); letter != ' ')
                letters_ += letter;
        }
        for (std::size_t length = letters_.size(); length > 0; --length) {
            const auto found = sounds->find(letters_.substr(0, length));
            if (found == sounds->end()) continue;
            letters_.erase(0, length);
            return &found->second;
        }
        return nullptr;
    }

  private:
    std::string_view name_;
    std::size_t at_ = 0;
    std::string letters_;  // read but not consumed
};

/// The codes of all pronunciations of a name, built one spelling at a time.
class SoundCodes {
  public:
    bool is_complete() const { return open_.empty(); }

    void add(const Pronunciations& sounds, const Pronunciations& following, bool is_initial) {
        for (const Prefix& prefix : std::exchange(open_, {})) {
            for (const SoundDigits& sound : sounds) {
                if (!(prefix.next_kinds & kind_of(sound))) continue;
                if (is_initial) {
                    extend(prefix, sound.initial, kVowel | kConsonant);
                    continue;
                }
                for (const SoundDigits& next : following)
                    extend(prefix, next.is_vowel() ? sound.before_vowel : sound.elsewhere,
                           kind_of(next));
            }
        }
    }

    std::vector<std::string> finish() {
        for (const Prefix& prefix : open_) complete(prefix.digits);
        return std::move(codes_);
    }

  private:
    static constexpr std::size_t kLength = 6;
    static constexpr unsigned kVowel = 1, kConsonant = 2;
    static unsigned kind_of(const SoundDigits& sound) {
        return sound.is_vowel() ? kVowel : kConsonant;
    }

    /// An incomplete code. It stands for all pronunciations that have led to its digits.
    struct Prefix {
        std::string digits;
        unsigned next_kinds = 0;  // the kinds of the next sound for which the digits are right
        bool ends_coded = false, ends_uncoded = false;  // whether the last sound had digits
    };

    /// Adjacent sounds share an equal digit, unless an uncoded sound separates them.
    void extend(const Prefix& prefix, std::string_view digits, unsigned next_kinds) {
        const auto keep = [&](std::string_view added) {
            const std::string code = prefix.digits + std::string(added);
            if (code.size() >= kLength) return complete(code);
            auto kept = std::ranges::find(open_, code, &Prefix::digits);
            if (kept == open_.end()) kept = open_.insert(kept, Prefix{code});
            kept->next_kinds |= next_kinds;
            (digits.empty() ? kept->ends_uncoded : kept->ends_coded) = true;
        };
        const bool repeats = prefix.ends_coded && digits.starts_with(prefix.digits.back());
        keep(repeats ? digits.substr(1) : digits);
        // PostgreSQL omits the second digit of this alternative, and stored codes must still match after a migration.
        if (repeats && prefix.ends_uncoded) keep(digits.substr(0, 1));
    }

    void complete(std::string code) {
        code.resize(kLength, '0');
        if (std::ranges::count(codes_, code) == 0) codes_.push_back(std::move(code));
    }

    std::vector<Prefix> open_{{"", kVowel | kConsonant, false, true}};
    std::vector<std::string> codes_;
};

}  // namespace

std::vector<std::string> daitch_mokotoff(std::string_view name) {
    SpellingReader reader(name);
    const Pronunciations* sounds = reader.next();
    if (!sounds) return {};
    const Pronunciations silence(1);
    SoundCodes codes;
    for (bool is_initial = true; sounds && !codes.is_complete(); is_initial = false) {
        const Pronunciations* following = reader.next();
        codes.add(*sounds, following ? *following : silence, is_initial);
        sounds = following;
    }
    return codes.finish();
}

}  // namespace aerolith::phonetic
