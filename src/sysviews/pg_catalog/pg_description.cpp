#include "ddl/catalog/comments.h"
#include "ddl/catalog/large_object_store.h"
#include "ddl/subscriptions/subscription_store.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_description(SystemViewContext& context, RowBuilder& row) {
    for (const CommentRow& comment :
         comments_in(context.session.catalog(), context.session.database(), false)) {
        row.set("objoid", comment.object)
            .set("classoid", comment.class_oid)
            .set("objsubid", comment.column);
        TRY(row.set("description", comment.text).emit());
    }
    for (const auto& each :
         TRY(SubscriptionStore(context.session.transaction()).list<SubscriptionRecord>())) {
        if (each.database != context.session.database() || each.comment.empty()) continue;
        TRY(row.set("objoid", each.oid)
                .set("classoid", each.kCatalog)
                .set("description", each.comment)
                .emit());
    }
    return LargeObjectStore(context.session)
        .for_each([&](const LargeObjectDescriptor& object) -> Status {
            if (object.comment.empty()) return {};
            row.set("objoid", object.oid).set("classoid", kLargeObjectClass).set("objsubid", 0);
            return row.set("description", object.comment).emit();
        });
}

Status produce_pg_shdescription(SystemViewContext& context, RowBuilder& row) {
    for (const CommentRow& comment :
         comments_in(context.session.catalog(), context.session.database(), true)) {
        row.set("objoid", comment.object).set("classoid", comment.class_oid);
        TRY(row.set("description", comment.text).emit());
    }
    return {};
}

}  // namespace aerolith
