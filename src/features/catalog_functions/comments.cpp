#include "ddl/catalog/comments.h"
#include "catalog/plpgsql_oids.h"
#include "catalog/table_objects.h"
#include "catalog/virtual_table.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/catalog_view.h"
#include "ddl/catalog/large_object_store.h"
#include "ddl/subscriptions/subscription_store.h"
#include "features/catalog_functions/built_in_objects.h"
#include "session/session_function.h"

namespace aerolith {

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
    auto object = oid_at(arguments, 0);
    for (const CommentRow& row :
         std::ranges::equal_range(sorted_comments(session.catalog(), session.database(), shared),
                                  object, {}, &CommentRow::object)) {
        bool in_class = catalog_name.empty() || row.class_oid == wanted;
        if (in_class && row.column == column) return Value::text(row.text);
    }
    return no_text();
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
        const auto object = TRY(
            LargeObjectStore(session).find(session.transaction().snapshot(), oid_at(arguments, 0)));
        return object && !object->comment.empty() ? Value::text(object->comment) : no_text();
    }
    return find_comment(session, arguments, false, 0, catalog_argument(arguments));
}

Result<Value> shared_description(CatalogView& session, const std::vector<Value>& arguments) {
    return find_comment(session, arguments, true, 0, catalog_argument(arguments));
}

Result<Value> column_description(CatalogView& session, const std::vector<Value>& arguments) {
    return find_comment(session, arguments, false, arguments[1].as<std::int32_t>(), "pg_class");
}

constexpr FunctionSpec kCommentFunctions[] = {
    stable_call<column_description>(1216, "col_description(oid, integer) -> text"),
    stable_call<object_description>(1215, "obj_description(oid, name) -> text"),
    stable_call<object_description>(1348, "obj_description(oid) -> text"),
    stable_call<shared_description>(1993, "shobj_description(oid, name) -> text"),
};

}  // namespace

std::span<const FunctionSpec> comment_functions() {
    return kCommentFunctions;
}

}  // namespace aerolith
