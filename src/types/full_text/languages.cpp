#include "types/full_text/languages.h"

#include "types/behaviours.h"
#include "types/oid/object_names.h"
#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

constexpr Language kLanguages[] = {
    {"simple", 3748, 3765},     {"arabic", 13152, 13151},    {"armenian", 13154, 13153},
    {"basque", 13156, 13155},   {"catalan", 13158, 13157},   {"danish", 13160, 13159},
    {"dutch", 13162, 13161},    {"english", 13164, 13163},   {"finnish", 13166, 13165},
    {"french", 13168, 13167},   {"german", 13170, 13169},    {"greek", 13172, 13171},
    {"hindi", 13174, 13173},    {"hungarian", 13176, 13175}, {"indonesian", 13178, 13177},
    {"irish", 13180, 13179},    {"italian", 13182, 13181},   {"lithuanian", 13184, 13183},
    {"nepali", 13186, 13185},   {"norwegian", 13188, 13187}, {"portuguese", 13190, 13189},
    {"romanian", 13192, 13191}, {"russian", 13194, 13193},   {"serbian", 13196, 13195},
    {"spanish", 13198, 13197},  {"swedish", 13200, 13199},   {"tamil", 13202, 13201},
    {"turkish", 13204, 13203},  {"yiddish", 13206, 13205},   {"estonian", 16021, 16020},
};

std::string name_in(const Language& language, bool of_dictionary) {
    return of_dictionary ? language.dictionary_name() : std::string(language.name);
}

Error no_language(std::string_view name, bool by_dictionary) {
    return error(SqlState::kUndefinedObject, "text search {} \"{}\" does not exist",
                 by_dictionary ? "dictionary" : "configuration", name);
}

template <bool is_dictionary>
Result<Datum> parse_language(std::string_view text, std::int32_t, const FormatSettings& settings,
                             std::string& bytes) {
    if (text == "-") return Datum::of<std::int32_t>(0);
    if (!text.empty() && text.find_first_not_of("0123456789") == text.npos)
        return type_info(type_oid::kOid).parse(text, -1, settings, bytes);
    if (ObjectNames* names = ObjectNames::of(settings))
        return Datum::of(static_cast<std::int32_t>(
            TRY(names->find(is_dictionary ? kRegdictionary : kRegconfig, text))));
    const Language* language = TRY(find_language(text, is_dictionary));
    return Datum::of(
        static_cast<std::int32_t>(is_dictionary ? language->dictionary : language->configuration));
}

template <bool is_dictionary>
void print_language(Datum value, const FormatSettings& settings, std::string& out) {
    const auto oid = static_cast<Oid>(value.as<std::int32_t>());
    std::string name;
    if (const auto language = find_language(oid, is_dictionary); language.ok())
        name = name_in(**language, is_dictionary);
    else if (ObjectNames* names = ObjectNames::of(settings))
        name = names->name_of(is_dictionary ? kRegdictionary : kRegconfig, oid);
    out += !name.empty() ? name : oid ? std::to_string(oid) : "-";
}

}  // namespace

std::span<const Language> languages() {
    return kLanguages;
}

Result<const Language*> find_language(std::string_view name, bool by_dictionary) {
    std::string bare(trim_spaces(name));
    std::erase(bare, '"');
    if (bare.starts_with("pg_catalog.")) bare.erase(0, bare.find('.') + 1);
    for (const Language& language : kLanguages)
        if (equals_ignoring_case(bare, name_in(language, by_dictionary))) return &language;
    return no_language(name, by_dictionary);
}

Result<const Language*> find_language(Oid oid, bool by_dictionary) {
    const auto* found = std::ranges::find(
        kLanguages, oid, by_dictionary ? &Language::dictionary : &Language::configuration);
    if (found == std::end(kLanguages)) return no_language(std::to_string(oid), by_dictionary);
    return found;
}

}  // namespace aerolith::fts

namespace aerolith {

void describe_regconfig(TypeInfo& type) {
    describe_oid(type);
    type.parse = fts::parse_language<false>;
    type.print = fts::print_language<false>;
}

void describe_regdictionary(TypeInfo& type) {
    describe_oid(type);
    type.parse = fts::parse_language<true>;
    type.print = fts::print_language<true>;
}

}  // namespace aerolith
