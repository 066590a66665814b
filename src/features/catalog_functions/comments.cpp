#include "features/catalog_functions/comments.h"

#include "catalog/plpgsql_oids.h"
#include "catalog/table_objects.h"
#include "catalog/virtual_table.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/catalog_view.h"
#include "ddl/catalog/large_object_store.h"
#include "ddl/subscriptions/subscription_store.h"
#include "features/catalog_functions/built_in_objects.h"
#include "features/catalog_functions/list.h"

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

namespace {

/// Returns the comments sorted by object. Tools request the comments of all objects one by one, so the list is cached
/// until the thread sees another catalog. Not inlined, because a fiber can change threads.
[[gnu::noinline]] const std::vector<CommentRow>& sorted_comments(const Catalog& catalog,
                                                                 Oid database, bool shared) {
    thread_local std::pair<std::uint64_t, Oid> sources[2];
    thread_local std::vector<CommentRow> lists[2];
    if (const std::pair source(catalog.number(), database);
        std::exchange(sources[shared], source) != source) {
        lists[shared] = comments_in(catalog, database, shared);
        std::ranges::stable_sort(lists[shared], {}, &CommentRow::object);
    }
    return lists[shared];
}

Value find_comment(CatalogView& session, const std::vector<Value>& arguments, bool shared,
                   std::int32_t column, std::string_view catalog_name) {
    const VirtualTable* table = VirtualTables::find("pg_catalog", catalog_name);
    const Oid wanted = table ? table->oid : kInvalidOid;
    auto object = static_cast<Oid>(arguments[0].as<std::int32_t>());
    for (const CommentRow& row :
         std::ranges::equal_range(sorted_comments(session.catalog(), session.database(), shared),
                                  object, {}, &CommentRow::object)) {
        bool in_class = catalog_name.empty() || row.class_oid == wanted;
        if (in_class && row.column == column) return Value::text(row.text);
    }
    return Value::null({type_oid::kText});
}

std::string_view catalog_argument(const std::vector<Value>& arguments) {
    return arguments.size() > 1 ? arguments[1].as<std::string_view>() : std::string_view();
}

Result<Value> object_description(CatalogView& session, const std::vector<Value>& arguments) {
    const std::string summary = built_in_summary(oid_at(arguments, 0), catalog_argument(arguments));
    if (!summary.empty()) return Value::text(summary);
    if (catalog_argument(arguments) == "pg_subscription") {
        const auto found = TRY(SubscriptionStore(session.transaction())
                                   .find<SubscriptionRecord>(oid_at(arguments, 0)));
        return found && !found->comment.empty() ? Value::text(found->comment) : no_text();
    }
    if (catalog_argument(arguments) == "pg_largeobject") {
        const auto object = TRY(LargeObjectStore(session).find(
            session.transaction().snapshot(), static_cast<Oid>(arguments[0].as<std::int32_t>())));
        return object && !object->comment.empty() ? Value::text(object->comment)
                                                  : Value::null({type_oid::kText});
    }
    return find_comment(session, arguments, false, 0, catalog_argument(arguments));
}

Result<Value> shared_description(CatalogView& session, const std::vector<Value>& arguments) {
    return find_comment(session, arguments, true, 0, catalog_argument(arguments));
}

Result<Value> column_description(CatalogView& session, const std::vector<Value>& arguments) {
    return find_comment(session, arguments, false, arguments[1].as<std::int32_t>(), "pg_class");
}

constexpr CatalogFunction kCommentFunctions[] = {
    {"col_description", column_description},
    {"obj_description", object_description},
    {"shobj_description", shared_description},
};

}  // namespace

std::span<const CatalogFunction> comment_functions() {
    return kCommentFunctions;
}

}  // namespace aerolith
