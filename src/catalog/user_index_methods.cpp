#include "catalog/user_index_methods.h"

#include "functions/type_functions.h"

namespace aerolith {

std::string_view base_index_method(std::string_view name, const Catalog& catalog) {
    const auto method = catalog.objects<AccessMethodDescriptor>().find(kInvalidOid, name);
    if (!method || method->is_for_tables) return name;
    const std::string_view handler = find_type_function(method->handler)->name;
    const std::string_view stem = handler.substr(0, handler.find("handler"));
    return stem == "bt" ? "btree" : stem == "spg" ? "spgist" : stem;
}

Oid user_access_method(std::string_view name, const Catalog& catalog) {
    const auto method = catalog.objects<AccessMethodDescriptor>().find(kInvalidOid, name);
    return method ? method->oid : kInvalidOid;
}

std::string declared_method(const IndexDescriptor& index, const Catalog& catalog) {
    const auto chosen =
        catalog.objects<OperatorClassDescriptor>().find(index.columns[0].user_class);
    return chosen ? chosen->method : index.method;
}

}  // namespace aerolith
