#include "functions/full_text/dictionaries/lexicon.h"

#include "common/stop_point.h"
#include "functions/full_text/dictionaries/templates.h"
#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

bool is_allowed_at(const Affix& affix, unsigned place) {
    if (place == 0) return !(affix.use & kOnlyInCompounds);
    if (affix.use & kForbiddenInCompounds) return false;
    const bool is_outside = place == (affix.is_suffix ? kAtEnd : kAtBeginning);
    return is_outside || (affix.use & place);
}

/// Returns the characters of the affix, ordered from the edge of the word inward.
std::string inward(const Affix& affix) {
    return affix.is_suffix ? std::string(affix.add.rbegin(), affix.add.rend()) : affix.add;
}

}  // namespace

Result<std::unique_ptr<const Lexicon>> Lexicon::read(AffixFile file,
                                                     std::span<const std::string_view> lines) {
    std::unique_ptr<Lexicon> lexicon(new Lexicon(std::move(file)));
    TRY(lexicon->add_words(lines));
    lexicon->add_affixes();
    return std::unique_ptr<const Lexicon>(std::move(lexicon));
}

Status Lexicon::add_words(std::span<const std::string_view> lines) {
    std::vector<std::pair<std::string, std::string_view>> entries;
    for (std::string_view line : lines) {
        if (line.empty() || is_space(line[0]) || line[0] == '/') continue;
        const std::string_view entry = fields_of(line)[0];
        const std::size_t slash = entry.find('/');
        const std::string_view flags = slash == entry.npos ? "" : entry.substr(slash + 1);
        entries.emplace_back(in_lower_case(entry.substr(0, slash)),
                             TRY(file_.resolve_alias(flags)));
    }
    std::ranges::sort(entries);
    for (auto& [text, written] : entries) {
        stop_point();
        std::set<std::string> flags = TRY(file_.split_flags(written));
        unsigned use = file_.use_of(flags);
        if ((use & kOnlyInCompounds) && !(use & kAnywhereInCompounds)) use |= kAnywhereInCompounds;
        // Merge duplicate entries: the word is allowed wherever either entry is.
        if (!words_.empty() && words_.back().text == text) {
            const Word& before = words_.back();
            flags.insert(before.flags->begin(), before.flags->end());
            use = ((use | before.use) & kAnywhereInCompounds) | (use & before.use);
            words_.pop_back();
        }
        words_.push_back({std::move(text), &*flag_sets_.insert(std::move(flags)).first, use});
    }
    return {};
}

void Lexicon::add_affixes() {
    std::set<std::string_view> in_use;
    for (const std::set<std::string>& flags : flag_sets_) in_use.insert(flags.begin(), flags.end());
    for (const Affix& affix : file_.affixes) {
        (affix.is_suffix ? suffixes_ : prefixes_)[affix.add].push_back(&affix);
        if ((affix.use & kAnywhereInCompounds) && !affix.add.empty() && in_use.contains(affix.flag))
            joints_.push_back(&affix);
    }
    std::ranges::sort(joints_, {}, [](const Affix* affix) {
        return std::pair(affix->is_suffix, inward(*affix));
    });
    // Given "s" and "ings", the shorter affix suffices to find where a part may end.
    const Affix* kept = nullptr;
    std::erase_if(joints_, [&](const Affix* affix) {
        if (kept && kept->is_suffix == affix->is_suffix && affix->add.ends_with(kept->add))
            return true;
        kept = affix;
        return false;
    });
}

const Lexicon::Word* Lexicon::find(std::string_view text) const {
    const auto found = std::ranges::lower_bound(words_, text, std::less<>(), &Word::text);
    return found != words_.end() && found->text == text ? &*found : nullptr;
}

bool Lexicon::has(std::string_view text, const std::string& flag, unsigned place) const {
    const Word* word = find(text);
    if (!word || (place == 0 ? word->use & kOnlyInCompounds : !(word->use & place))) return false;
    return flag.empty() || word->flags->contains(flag);
}

bool Lexicon::is_part(std::string_view word, unsigned place) const {
    return has(word, {}, place);
}

bool Lexicon::begins_longer_word(std::string_view text) const {
    const auto next = std::ranges::upper_bound(words_, text, std::less<>(), &Word::text);
    return next != words_.end() && next->text.starts_with(text);
}

Status Lexicon::strip(std::string_view form, bool at_end, unsigned place, EvalContext& context,
                      const std::function<Status(const Affix&, const std::string&)>& each) const {
    const ByText& affixes = at_end ? suffixes_ : prefixes_;
    for (std::size_t size = 0; size <= form.size(); ++size) {
        const std::size_t rest = form.size() - size;
        const auto found = affixes.find(form.substr(at_end ? rest : 0, size));
        if (found == affixes.end()) continue;
        for (const Affix* affix : found->second) {
            if (!is_allowed_at(*affix, place)) continue;
            const std::string word = at_end ? std::string(form.substr(0, rest)) + affix->strip
                                            : affix->strip + std::string(form.substr(size));
            if (TRY(affix->fits(word, context))) TRY(each(*affix, word));
        }
    }
    return {};
}

Result<std::vector<std::string>> Lexicon::words_of(std::string_view form, unsigned place,
                                                   EvalContext& context) const {
    constexpr std::size_t kLongestForm = 256;
    std::vector<std::string> words;
    if (form.size() > kLongestForm) return words;
    stop_point();
    auto consider = [&](const std::string& word, const std::string& flag) {
        if (has(word, flag, place) && (words.empty() || words.back() != word))
            words.push_back(word);
        return Status();
    };
    TRY(consider(std::string(form), {}));
    TRY(strip(form, false, place, context, [&](const Affix& prefix, const std::string& word) {
        return consider(word, prefix.flag);
    }));
    TRY(strip(
        form, true, place, context, [&](const Affix& suffix, const std::string& stem) -> Status {
            TRY(consider(stem, suffix.flag));
            const std::size_t kept = form.size() - suffix.add.size();
            return strip(
                stem, false, place, context, [&](const Affix& prefix, const std::string& word) {
                    if (kept + prefix.strip.size() <= prefix.add.size()) return Status();
                    return consider(
                        word, prefix.combines && suffix.combines ? std::string() : prefix.flag);
                });
        }));
    return words;
}

}  // namespace aerolith::fts
