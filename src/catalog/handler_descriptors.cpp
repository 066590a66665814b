#include "catalog/handler_descriptors.h"

#include "catalog/index_methods.h"
#include "catalog/languages.h"
#include "functions/full_text/dictionaries/templates.h"

namespace aerolith {

bool AccessMethodDescriptor::is_built_in(std::string_view name) {
    return name == "heap" || std::ranges::count(index_methods(), name, &IndexMethod::name) > 0;
}

bool LanguageDescriptor::is_built_in(std::string_view name) {
    return find_language(name) != nullptr;
}

bool TextTemplateDescriptor::is_built_in(std::string_view name) {
    return std::ranges::any_of(fts::templates(), [&](const fts::Template* each) {
        return each->name == name && each->extension.empty();
    });
}

}  // namespace aerolith
