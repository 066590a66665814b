#include "ddl/alter_table/copy_signature.h"

#include <set>

#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

class CopySignature {
  public:
    std::string of(const RelationDescriptor& table, const Catalog& catalog) && {
        for (const ColumnDescriptor& column : table.columns) {
            if (column.dropped) continue;
            text_ +=
                fmt::format(" column {} {} {}", column.number, column.not_null, column.collation);
            add(column.type);
            if (column.generated) add(column.default_value);
        }
        for (const IndexDescriptor& index : table.indexes) {
            text_ += fmt::format(" index {} {}", index.primary, index.unique);
            add(index.predicate);
            for (const IndexColumn& key : index.columns) {
                text_ +=
                    fmt::format(" key {} {} {}", key.number, key.user_class, key.sort_collation);
                add(key.type);
                add(key.expression);
            }
        }
        for (const ConstraintDescriptor& constraint : table.constraints) add(constraint.check);
        while (!pending_.empty())
            add_definition(pending_.extract(pending_.begin()).value(), catalog);
        return std::move(text_);
    }

  private:
    void add(Type type) {
        text_ += fmt::format(" {}({})", type.oid, type.typmod);
        if (type.oid >= kFirstCatalogType && seen_.insert(type.oid).second)
            pending_.insert(type.oid);
    }

    void add(const StoredTree& tree) {
        if (!tree) return;
        for (const ObjectUse& use : tree->uses) text_ += fmt::format(" uses {}", use.object);
    }

    /// ALTER TYPE and ALTER DOMAIN do not know that the uncommitted copy uses the type.
    void add_definition(Oid oid, const Catalog& catalog) {
        const TypeInfo& info = type_info(oid);
        text_ += " type";
        add(Type{info.element});
        for (const RowTypeField& field : row_type_fields(info)) add(field.type);
        const TypePtr type = catalog.types().find(oid);
        if (!type) return;
        add(type->base);
        if (type->not_null) text_ += " not null";
        for (const DomainCheck& check : type->checks) text_ += fmt::format(" check {}", check.oid);
    }

    std::string text_ = "signature";
    std::set<Oid> seen_, pending_;  // user-defined types
};

}  // namespace

std::string copy_signature(const RelationDescriptor& table, const Catalog& catalog) {
    return CopySignature().of(table, catalog);
}

}  // namespace aerolith
