#include "functions/full_text/dictionaries/estonian.h"

#include <algorithm>
#include <unordered_map>

#include "common/name_list.h"
#include "types/text/utf8.h"

namespace aerolith::fts {
namespace {

/// A verb that is too short or too irregular for the suffix rules, by its principal parts.
struct EstonianVerb {
    std::string_view stem;
    std::string_view present;  // takes the endings of the present and conditional
    std::string_view past;     // takes the endings of the simple past
    std::string_view supine;   // takes -ma and -mata
    std::string_view other_forms;
    bool has_conditional = true;
};

constexpr EstonianVerb kEstonianVerbs[] = {
    {"joo", "joo", "jõi", "joo", "joodakse,juua,juuakse", false},
    {"jääma", "jää", "jäi", "jää", "jääda,jäädakse,jäädi"},
    {"keesi", "kee", "", "kee", "keedakse,kees,keeta"},
    {"käisi", "käi", "", "käi", "käia,käiakse,käidi,käis"},
    {"ladu", "lao", "", "", ""},
    {"loo", "loo", "", "loo", "loodi,luua,luuakse"},
    {"luge", "loe", "", "", ""},
    {"lõi", "", "lõi", "", ""},
    {"löö", "löö", "", "löö", "löödakse,löödi,lüüa,lüüakse"},
    {"müüsi", "müü", "", "müü", "müüa,müüakse,müüdi,müüs"},
    {"nägi", "näe", "", "näge", "näha,nähakse,nähti"},
    {"põde", "põe", "", "", ""},
    {"saa", "saa", "sai", "saa", "saada,saadakse,saadi"},
    {"söö", "söö", "sõi", "söö", "söödakse,söödi,süüa,süüakse"},
    {"tegi", "tee", "", "tege", "teha,tehakse,tehti"},
    {"too", "too", "tõi", "too", "toodi,tuua,tuuakse"},
    {"viima", "vii", "", "vii", "viia,viiakse,viidi,viisime,viisin,viisite"},
    {"võisi", "või", "", "või", "võida,võidakse,võidi,võis"},
};

/// Maps every form of kEstonianVerbs to its stem.
std::unordered_map<std::string, std::string_view> conjugate_estonian_verbs() {
    std::unordered_map<std::string, std::string_view> stems;
    for (const EstonianVerb& verb : kEstonianVerbs) {
        const auto add = [&](std::string_view part, std::initializer_list<const char*> endings) {
            if (part.empty()) return;
            for (const char* ending : endings) stems[std::string(part) + ending] = verb.stem;
        };
        add(verb.present, {"n", "d", "b", "me", "te", "vad"});
        if (verb.has_conditional) add(verb.present, {"ksin", "ksid", "ks", "ksime", "ksite"});
        add(verb.past, {"n", "d", "", "me", "te"});
        add(verb.supine, {"ma", "mata"});
        for (const std::string_view form : split_names(verb.other_forms)) add(form, {""});
    }
    return stems;
}

/// Removes the suffixes of a regular word, outermost first. Each step considers only its longest matching suffix.
class EstonianStemmer {
  public:
    explicit EstonianStemmer(std::string& word) : word_(word) {
        for (bool has_vowel = false; region_ < word_.size();) {
            next_character(word_, region_);
            cut_ = region_;
            if (has_vowel && !follows_vowel()) break;
            has_vowel = follows_vowel();
        }
    }

    void run() {
        remove_clitic();
        if (!remove_verb_ending()) {
            unify_derived_noun();
            remove_case();
            remove_plural();
            if (match({"ma"}) || (match({"mai", "m"}) && follows_plain_vowel()))
                replace();                                         // comparative
            if (match({"i"}) && follows_plain_vowel()) replace();  // short plural
            if (match({"du", "nu", "tu", "va"})) replace();        // participle
        }
        if (match_vowel() && follows({"kk", "pp", "tt"})) word_.erase(cut_ - 1, 1);
    }

  private:
    using Endings = std::initializer_list<std::string_view>;

    void remove_clitic() {
        const bool is_voiced =
            match({"gi"}) && !follows_long_vowel() &&
            (follows_vowel() || follows({"c", "j", "l", "m", "n", "q", "r", "v", "w", "x"}));
        const bool is_voiceless =
            match({"ki"}) && follows({"b", "d", "f", "g", "h", "k", "p", "s", "š", "t", "z", "ž"});
        if ((is_voiced || is_voiceless) && leaves_long_stem()) replace();
    }

    bool remove_verb_ending() {
        if (match({"nuksime", "nuksite", "nuksid", "nuksin", "dakse", "ksime", "ksite", "takse",
                   "daks", "ksid", "ksin", "mata", "sime", "site", "taks", "sin"}) ||
            (match({"da", "me", "b", "n"}) && follows_vowel()))
            replace();
        else if (match({"akse"}))
            replace("a");
        else
            return false;
        return true;
    }

    /// Puts words in -lane, -line and -mine into the genitive.
    void unify_derived_noun() {
        if (match({"sse", "ne", "si", "st"}) && cut_ >= region_ + 2 && follows({"la", "li", "mi"}))
            replace("se");
    }

    void remove_case() {
        if (match({"sse", "ga", "ks", "le", "lt", "st", "ta", "l", "s"})
                ? follows_stem_vowel()
                : match({"t"}) && leaves_long_stem())
            replace();
    }

    void remove_plural() {
        if (match({"ikkude", "ikke", "ike"})) {
            replace("iku");
        } else if (match({"te"})) {
            if (!leaves_long_stem())
                replace("t");
            else if (!follows({"t"}))
                replace(follows({"las", "lis", "mis"}) ? "e" : "");
        } else if (match({"sid"}) ? !follows_long_vowel()
                                  : match({"de", "d"}) && follows_stem_vowel()) {
            replace();
        }
    }

    /// Moves the cut to the first of `suffixes` that ends the word within the region. Returns false if none does.
    bool match(Endings suffixes) {
        for (const std::string_view suffix : suffixes) {
            if (word_.size() < region_ + suffix.size() || !word_.ends_with(suffix)) continue;
            cut_ = word_.size() - suffix.size();
            return true;
        }
        return false;
    }
    bool match_vowel() { return match({"a", "e", "i", "o", "u", "õ", "ä", "ö", "ü"}); }
    void replace(std::string_view suffix = {}) { word_.erase(cut_).append(suffix); }

    std::string_view head() const { return std::string_view(word_).substr(0, cut_); }
    bool leaves_long_stem() const { return count_characters(head()) >= 4; }
    bool follows(Endings endings) const {
        return std::ranges::any_of(endings,
                                   [&](std::string_view each) { return head().ends_with(each); });
    }
    bool follows_plain_vowel() const { return follows({"a", "e", "i", "o", "u"}); }
    bool follows_vowel() const { return follows_plain_vowel() || follows({"õ", "ä", "ö", "ü"}); }
    bool follows_long_vowel() const {
        return follows({"aa", "ee", "ii", "oo", "uu", "õõ", "ää", "öö", "üü"});
    }
    bool follows_stem_vowel() const { return follows_plain_vowel() || follows_long_vowel(); }

    std::string& word_;
    std::size_t region_ =
        0;                 // start of Snowball's R1: after the first consonant that follows a vowel
    std::size_t cut_ = 0;  // start of the suffix that matched last
};

}  // namespace

std::string estonian_stem(std::string word) {
    static const auto* const verbs = new auto(conjugate_estonian_verbs());
    if (const auto verb = verbs->find(word); verb != verbs->end()) return std::string(verb->second);
    EstonianStemmer(word).run();
    return word;
}

}  // namespace aerolith::fts
