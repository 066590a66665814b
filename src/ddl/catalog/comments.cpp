#include "ddl/catalog/comments.h"

#include "catalog/plpgsql_oids.h"
#include "catalog/table_objects.h"
#include "catalog/virtual_table.h"

namespace aerolith {

std::vector<CommentRow> comments_in(const Catalog& catalog, Oid database, bool shared) {
    std::vector<CommentRow> rows;
    auto add = [&](Oid object, Oid class_oid, std::int32_t column, std::string_view text) {
        if (!text.empty()) rows.push_back({object, class_oid, column, text});
    };
    const auto add_object = [&](const auto& object) {
        add(object.oid, object.kCatalog, 0, object.comment);
    };
    if (shared) {
        for (const auto& [oid, each] : catalog.databases())
            add(oid, kDatabaseClass, 0, each->comment);
        for (const auto& [oid, role] : catalog.roles()) add(oid, kRoleClass, 0, role->comment);
        for (const auto& [oid, each] : catalog.objects<TablespaceDescriptor>()) add_object(*each);
        return rows;
    }
    for (const auto& [oid, schema] : catalog.schemas()) add(oid, kSchemaClass, 0, schema->comment);
    for (const auto& [oid, relation] : catalog.relations()) {
        add(oid, kRelationClass, 0, relation->comment);
        for (const ColumnDescriptor& column : relation->columns) {
            if (!column.dropped) add(oid, kRelationClass, column.number, column.comment);
        }
        for (const IndexDescriptor& index : relation->indexes)
            add(index.oid, kRelationClass, 0, index.comment);
        for (const ConstraintDescriptor& constraint : relation->constraints)
            add(constraint.oid, kConstraintClass, 0, constraint.comment);
        for_each_table_object(*relation, add_object);
    }
    for (const auto& [oid, type] : catalog.types()) {
        for (const DomainCheck& check : type->checks)
            add(check.oid, kConstraintClass, 0, check.comment);
        for (const ColumnDescriptor& attribute : type->attributes)
            if (!attribute.dropped)
                add(type->relation, kRelationClass, attribute.number, attribute.comment);
    }
    const DatabaseDescriptor& here = *catalog.databases().at(database);
    for (const ExtensionDescriptor& extension : here.extensions)
        add(extension.oid, kExtensionClass, 0, extension.comment);
    if (here.plpgsql) {
        add(kPlpgsqlExtension, kExtensionClass, 0, *here.plpgsql);
        add(kPlpgsqlLanguage, kLanguageClass, 0, "PL/pgSQL procedural language");
    }
    catalog.for_each_object([&](const auto& object) {
        if (!is_shared(class_of(object))) add_object(object);
    });
    return rows;
}

}  // namespace aerolith
