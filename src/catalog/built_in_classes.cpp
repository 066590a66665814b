#include "catalog/built_in_classes.h"

#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

struct BuiltInClassRow {
    Oid oid;
    std::string_view name, method;
    Oid type, function;
    Oid operators[5];
};

constexpr BuiltInClassRow kBuiltInClassRows[] = {
#include "postgresql/operator_classes.def"
};

std::shared_ptr<const OperatorClassDescriptor> describe_built_in_class(const BuiltInClassRow& row) {
    auto made = std::make_shared<OperatorClassDescriptor>();
    made->oid = row.oid;
    made->schema = kPgCatalogSchema;
    made->name = row.name;
    made->method = row.method;
    made->type = row.type;
    const std::int16_t support = row.method == "hash" ? 2 : 1;
    made->members.push_back({kInvalidOid, true, support, row.type, row.type, row.function});
    for (std::int16_t strategy = 0; const Oid op : row.operators)
        if (op) made->members.push_back({kInvalidOid, false, ++strategy, row.type, row.type, op});
    return made;
}

const auto& built_in_classes_by_oid() {
    static const auto* const classes = [] {
        auto* all = new std::map<Oid, std::shared_ptr<const OperatorClassDescriptor>>;
        for (const BuiltInClassRow& row : kBuiltInClassRows)
            all->emplace(row.oid, describe_built_in_class(row));
        return all;
    }();
    return *classes;
}

}  // namespace

const OperatorClassDescriptor* built_in_class(std::string_view name, std::string_view method) {
    for (const auto& [oid, each] : built_in_classes_by_oid())
        if (each->name == name && each->method == method) return each.get();
    return nullptr;
}

std::shared_ptr<const OperatorClassDescriptor> operator_class_by_oid(Oid oid,
                                                                     const Catalog& catalog) {
    if (oid == kInvalidOid) return nullptr;
    if (oid >= kFirstUserOid) return catalog.objects<OperatorClassDescriptor>().find(oid);
    const auto found = built_in_classes_by_oid().find(oid);
    return found == built_in_classes_by_oid().end() ? nullptr : found->second;
}

bool shares_built_in_order(Oid type, Oid class_type) {
    const TypeInfo &own = type_info(base_type({type}).oid),
                   &other = type_info(base_type({class_type}).oid);
    // Unlike an array, an oidvector sorts by length first.
    if (own.oid == type_oid::kOidVector) return other.oid == own.oid;
    return own.oid == other.oid || other.kind == 'p' ||
           (own.compare && own.compare == other.compare);
}

bool replaces_built_in_order(const OperatorClassDescriptor& of, Oid type) {
    return of.name == "record_image_ops" || !shares_built_in_order(type, of.type);
}

}  // namespace aerolith
