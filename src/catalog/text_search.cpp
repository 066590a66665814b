#include "catalog/text_search.h"

#include "functions/full_text/dictionaries/templates.h"

namespace aerolith {
namespace {

std::string built_in_name(Oid type, const fts::Language& language) {
    return type == fts::kRegconfig ? std::string(language.name) : language.dictionary_name();
}

Oid text_search_object_in(Oid type, Oid schema, std::string_view name, const Catalog& catalog) {
    const bool is_configuration = type == fts::kRegconfig;
    for (const fts::Language& language : fts::languages())
        if (schema == kPgCatalogSchema && built_in_name(type, language) == name)
            return is_configuration ? language.configuration : language.dictionary;
    auto oid_of = [](const auto& found) { return found ? descriptor_of(*found).oid : kInvalidOid; };
    return is_configuration ? oid_of(catalog.objects<ConfigurationDescriptor>().find(schema, name))
                            : oid_of(catalog.objects<UserDictionary>().find(schema, name));
}

}  // namespace

Result<fts::DictionaryPtr> UserDictionary::load(const fts::DictionaryPtr& inner,
                                                EvalContext& context) const {
    {
        std::lock_guard lock(mutex_);
        // Each thread has its own copy of a built-in dictionary, so those pointers cannot be compared.
        if (loaded_ && (inner_ == inner || descriptor.source.inner < kFirstUserOid)) return loaded_;
    }
    // Build outside the lock: this can take long and can be canceled.
    fts::DictionaryPtr made = TRY(fts::make_dictionary({descriptor.source, inner, context}));
    std::lock_guard lock(mutex_);
    inner_ = inner;
    return loaded_ = std::move(made);
}

Oid find_text_search_object(Oid type, std::string_view schema, std::string_view name,
                            const Catalog& catalog, std::span<const Oid> search_path) {
    if (!schema.empty()) {
        const SchemaDescriptor* named = catalog.find_schema(schema);
        return named ? text_search_object_in(type, named->oid, name, catalog) : kInvalidOid;
    }
    for (Oid each : search_path) {
        // As for functions, a temporary object must not capture an unqualified name.
        const Oid found = text_search_object_in(type, each, name, catalog);
        const SchemaDescriptor* place = catalog.schema(each);
        if (found && !(place && place->name.starts_with(kTemporarySchema))) return found;
    }
    return kInvalidOid;
}

Result<Oid> get_text_search_object(Oid type, std::span<const std::string> name,
                                   const Catalog& catalog, std::span<const Oid> search_path) {
    const std::string schema = name.size() > 1 ? name[name.size() - 2] : "";
    if (const Oid found = find_text_search_object(type, schema, name.back(), catalog, search_path))
        return found;
    if (!schema.empty() && !catalog.find_schema(schema))
        return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist", schema);
    return error(
        SqlState::kUndefinedObject, "{} \"{}\" does not exist",
        type == fts::kRegconfig ? ConfigurationDescriptor::kWords : DictionaryDescriptor::kWords,
        fmt::join(name, "."));
}

std::optional<ObjectHead> text_search_head(Oid type, Oid oid, const Catalog& catalog) {
    if (const auto language = fts::find_language(oid, type == fts::kRegdictionary); language.ok())
        return ObjectHead{oid, kPgCatalogSchema, built_in_name(type, **language), kBootstrapRole};
    auto head_of = [](const auto& found) {
        return found ? std::optional<ObjectHead>(descriptor_of(*found)) : std::nullopt;
    };
    return type == fts::kRegconfig ? head_of(catalog.objects<ConfigurationDescriptor>().find(oid))
                                   : head_of(catalog.objects<UserDictionary>().find(oid));
}

Result<fts::DictionaryPtr> load_dictionary(Oid oid, const Catalog& catalog, EvalContext& context) {
    // Concurrent transactions may have committed two dictionaries that refer to each other.
    constexpr std::size_t kMaxLevels = 16;
    std::vector<std::shared_ptr<const UserDictionary>> asking;
    while (auto own = catalog.objects<UserDictionary>().find(oid)) {
        if (asking.size() == kMaxLevels)
            return error(SqlState::kInvalidObjectDefinition,
                         "text search dictionary \"{}\" refers to itself or is nested too deeply",
                         asking[0]->descriptor.name);
        oid = own->descriptor.source.inner;
        asking.push_back(std::move(own));
    }
    fts::DictionaryPtr dictionary;
    if (oid != kInvalidOid || asking.empty())
        dictionary = TRY(fts::built_in_dictionary(oid, context));
    for (; !asking.empty(); asking.pop_back())
        dictionary = TRY(asking.back()->load(dictionary, context));
    return dictionary;
}

Result<fts::ConfigurationPtr> load_configuration(Oid oid, const Catalog& catalog,
                                                 EvalContext& context) {
    const auto own = catalog.objects<ConfigurationDescriptor>().find(oid);
    if (!own) return fts::built_in_configuration(oid, context);
    return fts::Configuration::of(own->mappings, [&](Oid dictionary) {
        return load_dictionary(dictionary, catalog, context);
    });
}

}  // namespace aerolith
