#include "catalog/languages.h"

#include "catalog/built_in_access.h"

namespace aerolith {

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
