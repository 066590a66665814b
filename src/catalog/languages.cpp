#include "catalog/languages.h"

#include "catalog/authority.h"

namespace aerolith {
namespace {

Error missing_language(const FunctionDescriptor& function) {
    return error(SqlState::kUndefinedObject, "language \"{}\" does not exist", function.language);
}

}  // namespace

std::vector<Language>& installed_languages() {
    static auto* const all = new std::vector<Language>;
    return *all;
}

const Language* find_language(std::string_view name) {
    const auto found = std::ranges::find(installed_languages(), name, &Language::name);
    return found == installed_languages().end() ? nullptr : &*found;
}

const Language* find_language(Oid oid) {
    const auto found = std::ranges::find(installed_languages(), oid, &Language::oid);
    return found == installed_languages().end() ? nullptr : &*found;
}

const Language& language_of(const FunctionDescriptor& function) {
    static constexpr Language kMissing{
        .validate = [](FunctionDescriptor& routine, std::string_view, const Catalog&) -> Status {
            return missing_language(routine).hint(
                "Write the routine in SQL or PL/pgSQL. Languages that need a shared library cannot "
                "be loaded.");
        },
        .compile = [](const FunctionDescriptor& routine, std::vector<Oid>, FunctionSql&, bool)
            -> Result<std::shared_ptr<plpgsql::Program>> { return missing_language(routine); }};
    const Language* found = find_language(function.language);
    return found ? *found : kMissing;
}

std::string_view shown_body(const FunctionDescriptor& function, Oid role,
                            const AccessChecker& authority) {
    if (!language_of(function).has_private_bodies || authority.owns(role, function.owner) ||
        authority.acts_as(role, kReadAllDataRole))
        return function.body;
    return "<insufficient privilege>";
}

Oid language_oid(std::string_view name, const Catalog& catalog) {
    if (const auto* built_in = find_language(name)) return built_in->oid;
    const auto found = catalog.objects<LanguageDescriptor>().find(kInvalidOid, name);
    return found ? found->oid : kInvalidOid;
}

std::string language_name(Oid language, const Catalog& catalog) {
    if (const auto* built_in = find_language(language)) return std::string(built_in->name);
    const auto found = catalog.objects<LanguageDescriptor>().find(language);
    return found ? found->name : std::string();
}

}  // namespace aerolith
