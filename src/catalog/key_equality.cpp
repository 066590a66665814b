#include "catalog/key_equality.h"

#include "catalog/built_in_classes.h"
#include "catalog/class_members.h"
#include "catalog/user_index_methods.h"

namespace aerolith {

const OperatorSpec* class_equality(const IndexColumn& column, const Catalog& catalog) {
    const auto chosen = operator_class_by_oid(column.user_class, catalog);
    if (!chosen) return nullptr;
    const std::string_view method = base_index_method(chosen->method, catalog);
    if (method != "btree" && method != "hash") return nullptr;
    return class_operator(*chosen, method == "btree" ? 3 : 1, catalog);
}

bool have_same_equality(const IndexColumn& left, const IndexColumn& right, const Catalog& catalog) {
    const auto identity = [&](const IndexColumn& column) {
        const auto chosen = operator_class_by_oid(column.user_class, catalog);
        if (!chosen || (has_built_in_equality(*chosen, catalog) &&
                        shares_built_in_order(column.type.oid, chosen->type)))
            return kInvalidOid;
        const OperatorSpec* equals = class_equality(column, catalog);
        return equals ? equals->function : chosen->oid;
    };
    return identity(left) == identity(right);
}

Oid supporting_index(const ConstraintDescriptor& key, const RelationDescriptor& referenced) {
    Oid oldest = kInvalidOid;
    for (const IndexDescriptor& index : referenced.indexes) {
        const ConstraintDescriptor* own = referenced.constraint_of(index);
        const bool is_key =
            key.has_period ? own && own->has_period : index.unique && !referenced.excludes(index);
        std::vector<std::int16_t> columns;
        for (const IndexColumn& column : index.columns) columns.push_back(column.number);
        if (!is_key || (!index.valid && !own) || index.predicate ||
            !std::ranges::is_permutation(columns, key.referenced_columns))
            continue;
        if (index.primary && index.oid < key.oid) return index.oid;
        if (!oldest || index.oid < oldest) oldest = index.oid;
    }
    return oldest;
}

const IndexColumn* opaque_key_column(const ConstraintDescriptor& key, std::size_t position,
                                     const RelationDescriptor& referenced) {
    const bool is_foreign = key.kind == 'f';
    if (is_foreign && std::ranges::none_of(referenced.indexes, has_opaque_unique_key))
        return nullptr;
    const IndexDescriptor* index =
        referenced.find_index(is_foreign ? supporting_index(key, referenced) : key.index);
    if (!index) return nullptr;
    const std::int16_t number = (is_foreign ? key.referenced_columns : key.columns)[position];
    const auto column = std::ranges::find(index->columns, number, &IndexColumn::number);
    return column != index->columns.end() && is_opaque(*column) ? &*column : nullptr;
}

}  // namespace aerolith
