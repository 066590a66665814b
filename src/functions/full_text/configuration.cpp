#include "functions/full_text/configuration.h"

#include <map>

#include "functions/full_text/dictionaries/templates.h"
#include "types/type_info.h"

namespace aerolith {
namespace fts {
namespace {

constexpr std::pair<std::string_view, std::string_view> kStopWords[] = {
#include "stop_words.inc"
};

/// Returns nullptr if tokens of this type are ignored.
const Language* dictionary_for(const Language& configuration, TokenKind kind) {
    using enum TokenKind;
    if (kind == kBlank || kind == kTag || kind == kProtocol || kind == kEntity) return nullptr;
    if (kind == kWord || kind == kPart || kind == kCompound) return &configuration;
    if (kind != kAsciiWord && kind != kAsciiPart && kind != kAsciiCompound) return &languages()[0];
    const bool has_own_letters = configuration.name == "russian" || configuration.name == "hindi";
    return has_own_letters ? find_language("english").value() : &configuration;
}

}  // namespace

Result<ConfigurationPtr> Configuration::of(std::span<const Mapping> mappings, const Find& find) {
    auto configuration = std::make_shared<Configuration>();
    for (const auto& [kind, dictionary] : mappings)
        configuration->by_kind.at(static_cast<std::size_t>(kind))
            .push_back({dictionary, TRY(find(dictionary))});
    return ConfigurationPtr(std::move(configuration));
}

std::vector<Mapping> mappings_of(const Language& language) {
    std::vector<Mapping> mappings;
    for (const TokenType& type : kTokenTypes)
        if (const Language* asked = dictionary_for(language, type.kind()))
            mappings.push_back({type.kind(), asked->dictionary});
    return mappings;
}

std::string_view built_in_stop_words(std::string_view language) {
    for (auto [name, words] : kStopWords)
        if (name == language) return words;
    return {};
}

DictionarySource source_of(const Language& language) {
    if (language.is_simple()) return {kSimpleTemplate.oid};
    const std::string name(language.name);
    DictionarySource source{kSnowballTemplate.oid, {{"language", name}}};
    if (const std::string_view words = built_in_stop_words(name); !words.empty()) {
        source.options.push_back({"stopwords", name});
        source.files.push_back({name + ".stop", std::string(words)});
    }
    return source;
}

// The caches are per thread, to avoid locking.

[[gnu::noinline]] Result<DictionaryPtr> built_in_dictionary(Oid oid, EvalContext& context) {
    thread_local std::map<Oid, DictionaryPtr> made;
    if (const auto known = made.find(oid); known != made.end()) return known->second;
    const DictionarySource source = source_of(*TRY(find_language(oid, true)));
    return made.emplace(oid, TRY(make_dictionary({source, nullptr, context}))).first->second;
}

[[gnu::noinline]] Result<ConfigurationPtr> built_in_configuration(Oid oid, EvalContext& context) {
    thread_local std::map<Oid, ConfigurationPtr> made;
    if (const auto known = made.find(oid); known != made.end()) return known->second;
    auto find = [&](Oid dictionary) { return built_in_dictionary(dictionary, context); };
    const std::vector<Mapping> mappings = mappings_of(*TRY(find_language(oid)));
    return made.emplace(oid, TRY(Configuration::of(mappings, find))).first->second;
}

Result<Oid> default_configuration(EvalContext& context) {
    const std::string name = TRY(context.setting("default_text_search_config", false));
    std::string unused;
    const Datum oid = TRY(type_info(kRegconfig).parse(name, -1, context.format(), unused));
    return static_cast<Oid>(oid.as<std::int32_t>());
}

}  // namespace fts

Result<fts::ConfigurationPtr> EvalContext::text_search_configuration(Oid oid) {
    return fts::built_in_configuration(oid, *this);
}

Result<fts::DictionaryPtr> EvalContext::text_search_dictionary(Oid oid) {
    return fts::built_in_dictionary(oid, *this);
}

}  // namespace aerolith
