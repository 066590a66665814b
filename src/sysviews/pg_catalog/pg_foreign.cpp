#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_foreign_data_wrapper(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, wrapper] :
         context.session.catalog().objects<ForeignWrapperDescriptor>()) {
        if (wrapper->acl) row.set("fdwacl", acl_array(context.session, *wrapper->acl));
        if (!wrapper->options.empty()) row.set("fdwoptions", array_text(wrapper->options));
        TRY(row.set("oid", oid)
                .set("fdwname", wrapper->name)
                .set("fdwowner", wrapper->owner)
                .set("fdwhandler", wrapper->handler)
                .set("fdwvalidator", wrapper->validator)
                .emit());
    }
    return {};
}

Status produce_pg_foreign_server(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, server] : context.session.catalog().objects<ForeignServerDescriptor>()) {
        row.set("oid", oid).set("srvname", server->name).set("srvowner", server->owner);
        if (server->acl) row.set("srvacl", acl_array(context.session, *server->acl));
        if (server->type) row.set("srvtype", *server->type);
        if (server->version) row.set("srvversion", *server->version);
        if (!server->options.empty()) row.set("srvoptions", array_text(server->options));
        TRY(row.set("srvfdw", server->wrapper).emit());
    }
    return {};
}

/// Only superusers may read this table, because the options can contain passwords.
Status produce_pg_user_mapping(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, mapping] : context.session.catalog().objects<UserMappingDescriptor>()) {
        if (!mapping->options.empty()) row.set("umoptions", array_text(mapping->options));
        TRY(row.set("oid", oid)
                .set("umuser", mapping->owner)
                .set("umserver", mapping->server)
                .emit());
    }
    return {};
}

Status produce_pg_foreign_table(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, table] : context.session.catalog().relations()) {
        if (table->kind != RelationKind::kForeignTable) continue;
        if (!table->options.empty()) row.set("ftoptions", array_text(table->options));
        TRY(row.set("ftrelid", oid).set("ftserver", table->server).emit());
    }
    return {};
}

}  // namespace aerolith
