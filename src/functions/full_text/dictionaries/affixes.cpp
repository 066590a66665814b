#include "functions/full_text/dictionaries/affixes.h"

#include <charconv>

#include "functions/full_text/dictionaries/templates.h"
#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

constexpr SqlState kBadFile = SqlState::kConfigFileError;

std::u32string characters_of(std::string_view text) {
    std::u32string characters;
    for (std::size_t at = 0; at < text.size();) characters += next_character(text, at);
    return characters;
}

/// Parses a condition of letters, dots and bracket lists. Returns `nullopt` if it needs a regular expression.
std::optional<std::vector<Affix::Characters>> plain_condition(std::string_view text) {
    if (text.find_first_of("*+?{}()|\\$-") != text.npos) return std::nullopt;
    std::vector<Affix::Characters> condition;
    const std::u32string characters = characters_of(text);
    for (std::u32string_view rest = characters; !rest.empty();) {
        const std::size_t last = rest[0] == '[' ? rest.find(']') : 0;
        if (last == rest.npos || rest[0] == '^') return std::nullopt;
        std::u32string_view listed = last == 0 ? rest.substr(0, 1) : rest.substr(1, last - 1);
        const bool excludes = listed.starts_with(last == 0 ? '.' : '^');
        condition.push_back({std::u32string(listed.substr(excludes)), excludes});
        rest.remove_prefix(last + 1);
    }
    return condition;
}

/// Consumes a number from the front of `text`.
std::optional<long> take_flag_number(std::string_view& text) {
    long number = 0;
    const auto [end, failure] = std::from_chars(text.begin(), text.end(), number);
    text = {end, text.end()};
    return failure == std::errc() ? std::optional(number) : std::nullopt;
}

/// For an Ispell line such as "flag *A:", returns the text between "flag" and the colon.
std::optional<std::string_view> ispell_flag(std::string_view line) {
    if (!equals_ignoring_case(line.substr(0, 4), "flag")) return std::nullopt;
    const std::string_view rest = trim_spaces(line.substr(4));
    std::size_t last = rest.starts_with('*') || rest.starts_with('~');
    last += rest.substr(last).starts_with('\\');
    const bool ends = last + 1 == rest.size() ||
                      (last < rest.size() && (is_space(rest[last + 1]) || rest[last + 1] == ':' ||
                                              rest[last + 1] == '#'));
    return ends ? std::optional(rest.substr(0, last + 1)) : std::nullopt;
}

bool is_of_ispell(std::string_view line) {
    return ispell_flag(line) ||
           std::ranges::any_of(
               std::array{"compoundwords", "prefixes", "suffixes"},
               [lower = in_lower_case(line)](const char* word) { return lower.starts_with(word); });
}

bool is_of_hunspell(std::string_view line) {
    if (equals_ignoring_case(line.substr(0, 4), "flag")) return !ispell_flag(line);
    return std::ranges::any_of(std::array{"COMPOUNDFLAG", "COMPOUNDMIN", "PFX", "SFX"},
                               [&](const char* word) { return line.starts_with(word); });
}

/// Returns the fields before any comment, or none if the line begins with a space.
std::vector<std::string_view> hunspell_fields(std::string_view line) {
    if (line.empty() || is_space(line[0])) return {};
    std::vector<std::string_view> fields = fields_of(line);
    fields.erase(std::ranges::find(fields, '#', &std::string_view::front), fields.end());
    return fields;
}

}  // namespace

Result<bool> Affix::fits(std::string_view word, EvalContext& context) const {
    if (pattern) return pattern->matches(context, word);
    if (ends_in.empty()) return true;
    const std::u32string characters = characters_of(word);
    if (characters.size() < ends_in.size()) return false;
    const std::size_t first = is_suffix ? characters.size() - ends_in.size() : 0;
    for (std::size_t i = 0; i < ends_in.size(); ++i) {
        const bool is_listed = ends_in[i].listed.find(characters[first + i]) != characters.npos;
        if (is_listed == ends_in[i].are_excluded) return false;
    }
    return true;
}

Result<AffixFile> AffixFile::read(std::span<const std::string_view> lines) {
    AffixFile file;
    const auto modern = std::ranges::find_if(lines, is_of_hunspell);
    if (modern != lines.end() && std::any_of(lines.begin(), modern, is_of_ispell))
        return Error(kBadFile, "affix file contains both old-style and new-style commands");
    TRY(modern == lines.end() ? file.read_ispell(lines) : file.read_hunspell(lines));
    return file;
}

Status AffixFile::add(Affix affix, std::string_view condition) {
    if ((affix.use & (kOnlyInCompounds | kPermittedInCompounds)) &&
        !(affix.use & kAnywhereInCompounds))
        affix.use |= kAnywhereInCompounds;
    if (auto plain = plain_condition(condition == "." ? "" : condition))
        affix.ends_in = std::move(*plain);
    else
        affix.pattern = TRY(Regex::compile(affix.is_suffix ? fmt::format("{}$", condition)
                                                           : fmt::format("^{}", condition)));
    affixes.push_back(std::move(affix));
    return {};
}

/// Rules are "condition > add" and "condition > -strip, add".
Status AffixFile::read_ispell(std::span<const std::string_view> lines) {
    Affix current;
    bool has_section = false;
    for (std::string_view line : lines) {
        std::string lower = in_lower_case(line);
        if (lower.starts_with("compoundwords")) {
            if (const auto fields = fields_of(line); fields.size() > 2)
                uses_[std::string(fields[2])] = kAnywhereInCompounds;
        } else if (lower.starts_with("prefixes") || lower.starts_with("suffixes")) {
            current.is_suffix = lower[0] == 's';
            has_section = true;
        } else if (const std::optional<std::string_view> flag = ispell_flag(line)) {
            current.flag = flag->back();
            current.combines = flag->size() > 1 && flag->starts_with('*');
            current.use = flag->size() > 1 && flag->starts_with('~') ? kOnlyInCompounds : 0u;
        } else if (has_section) {
            lower.erase(std::min(lower.find('#'), lower.size()));
            std::erase_if(lower, is_space);
            const std::size_t arrow = lower.find('>');
            if (arrow == lower.npos || arrow == 0) continue;
            Affix affix = current;
            affix.add = lower.substr(arrow + 1);
            if (affix.add.starts_with('-')) {
                const std::size_t comma = std::min(affix.add.find(','), affix.add.size());
                affix.strip = affix.add.substr(1, comma - 1);
                affix.add.erase(0, comma + 1);
                if (affix.add.starts_with('-')) affix.add.clear();
            }
            if (!affix.add.empty() || !affix.strip.empty())
                TRY(add(std::move(affix), std::string_view(lower).substr(0, arrow)));
        }
    }
    return {};
}

Status AffixFile::read_setting(std::span<const std::string_view> fields) {
    constexpr std::pair<std::string_view, unsigned> kUses[] = {
        {"COMPOUNDFLAG", kAnywhereInCompounds},
        {"COMPOUNDBEGIN", kAtBeginning},
        {"COMPOUNDMIDDLE", kInMiddle},
        {"COMPOUNDEND", kAtEnd},
        {"COMPOUNDLAST", kAtEnd},
        {"ONLYINCOMPOUND", kOnlyInCompounds},
        {"COMPOUNDPERMITFLAG", kPermittedInCompounds},
        {"COMPOUNDFORBIDFLAG", kForbiddenInCompounds}};
    for (auto [name, use] : kUses) {
        if (fields[0] != name) continue;
        if (fields.size() < 2) return Error(kBadFile, "syntax error");
        uses_[std::string(fields[1])] |= use;
    }
    if (fields[0] != "FLAG" || fields.size() < 2 || fields[1] == "default") return {};
    if (fields[1] != "long" && fields[1] != "num")
        return Error(
            kBadFile,
            "Ispell dictionary supports only \"default\", \"long\", and \"num\" flag values");
    form_ = fields[1] == "num" ? FlagForm::kNumber : FlagForm::kTwoCharacters;
    return {};
}

/// A header line "SFX flag combines count" is followed by rules of the form "SFX flag strip add[/flags] condition".
Status AffixFile::read_hunspell(std::span<const std::string_view> lines) {
    for (std::string_view line : lines)
        if (const auto fields = hunspell_fields(line); !fields.empty()) TRY(read_setting(fields));
    Affix current;
    for (std::string_view line : lines) {
        const std::vector<std::string_view> fields = hunspell_fields(line);
        const std::string kind = fields.empty() ? "" : in_lower_case(fields[0]);
        if (kind == "af" && aliases_)
            aliases_->emplace_back(fields.size() > 1 ? fields[1] : "");
        else if (kind == "af")
            aliases_.emplace(1);
        if (fields.size() < 4 || (kind != "pfx" && kind != "sfx")) continue;
        if (fields.size() == 4) {
            current.is_suffix = kind == "sfx";
            current.combines = fields[2][0] == 'y' || fields[2][0] == 'Y';
            continue;
        }
        auto text_of = [](std::string_view field) {
            return field.starts_with('0') ? std::string() : in_lower_case(field);
        };
        Affix affix = current;
        affix.flag = fields[1];
        affix.strip = text_of(fields[2]);
        const std::size_t slash = fields[3].find('/');
        affix.add = text_of(fields[3].substr(0, slash));
        if (slash != std::string_view::npos)
            affix.use = use_of(TRY(split_flags(TRY(resolve_alias(fields[3].substr(slash + 1))))));
        TRY(add(std::move(affix), in_lower_case(fields[4])));
    }
    return {};
}

Result<std::string_view> AffixFile::resolve_alias(std::string_view flags) const {
    if (!aliases_ || flags.empty()) return flags;
    std::string_view rest = flags;
    const std::optional<long> number = take_flag_number(rest);
    if (!number || !rest.empty() || *number < 0 || *number >= std::ssize(*aliases_))
        return error(kBadFile, "invalid affix alias \"{}\"", flags);
    return std::string_view((*aliases_)[static_cast<std::size_t>(*number)]);
}

Result<std::set<std::string>> AffixFile::split_flags(std::string_view flags) const {
    std::set<std::string> all;
    while (!flags.empty()) {
        const std::string_view before = flags;
        if (form_ == FlagForm::kNumber) {
            const std::optional<long> number = take_flag_number(flags);
            if (!number) return error(kBadFile, "invalid affix flag \"{}\"", before);
            if (!flags.empty() && !flags.starts_with(','))
                return error(kBadFile, "invalid character in affix flag \"{}\"", flags);
            flags.remove_prefix(!flags.empty());
            all.insert(std::to_string(*number));
            continue;
        }
        flags.remove_prefix(utf8_length(flags[0]));
        if (form_ == FlagForm::kTwoCharacters && flags.empty())
            return error(kBadFile, "invalid affix flag \"{}\" with \"long\" flag value", before);
        if (form_ == FlagForm::kTwoCharacters) flags.remove_prefix(utf8_length(flags[0]));
        all.emplace(before.substr(0, before.size() - flags.size()));
    }
    return all;
}

unsigned AffixFile::use_of(const std::set<std::string>& flags) const {
    unsigned use = 0;
    for (const auto& [flag, its_use] : uses_)
        if (flags.contains(flag)) use |= its_use;
    return use;
}

}  // namespace aerolith::fts
