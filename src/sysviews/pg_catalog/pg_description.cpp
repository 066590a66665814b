#include "executor/catalog/large_object_store.h"
#include "executor/statements/extension.h"
#include "session/catalog_functions/comments.h"
#include "session/system_view_context.h"
#include "sysviews/pg_catalog/class_oids.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_description(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_description", emit);
    for (const CommentRow& comment : comments_in(context.session.catalog(), false)) {
        row.set("objoid", comment.object)
            .set("classoid", comment.class_oid)
            .set("objsubid", comment.column);
        TRY(row.set("description", comment.text).emit());
    }
    CatalogView& session = context.session;
    TRY(LargeObjectStore(session).for_each([&](const LargeObjectDescriptor& object) -> Status {
        if (object.comment.empty()) return {};
        row.set("objoid", object.oid).set("classoid", kLargeObjectClass).set("objsubid", 0);
        return row.set("description", object.comment).emit();
    }));
    for (const ExtensionDescriptor& extension : extensions_of(session)) {
        if (extension.comment.empty()) continue;
        row.set("objoid", extension.oid).set("classoid", kClassOfExtensions).set("objsubid", 0);
        TRY(row.set("description", extension.comment).emit());
    }
    const auto& plpgsql = session.catalog().find_database(session.database_name())->plpgsql;
    if (!plpgsql || plpgsql->empty()) return {};

    return row.set("objoid", kPlpgsqlExtension)
        .set("classoid", kClassOfExtensions)
        .set("objsubid", 0)
        .set("description", *plpgsql)
        .emit();
}

Status produce_pg_shdescription(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_shdescription", emit);
    for (const CommentRow& comment : comments_in(context.session.catalog(), true)) {
        row.set("objoid", comment.object).set("classoid", comment.class_oid);
        TRY(row.set("description", comment.text).emit());
    }
    return {};
}

}  // namespace aerolith
