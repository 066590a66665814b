#include "ddl/extensions/extension.h"
#include "extensions/available_extensions.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_extension(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_extension", emit);
    const bool plpgsql = has_plpgsql(context.session);
    row.set("oid", extension_of_server(context.session))
        .set("extname", plpgsql ? "plpgsql" : "aerolith")
        .set("extowner", kBootstrapRole);
    TRY(row.set("extnamespace", plpgsql ? kPgCatalogSchema : kAerolithSchema)
            .set("extrelocatable", false)
            .set("extversion", "1.0")
            .emit());
    for (const ExtensionDescriptor& made : extensions_of(context.session)) {
        row.set("oid", made.oid).set("extname", made.name).set("extowner", made.owner);
        for (const AvailableExtension& source : available_extensions())
            if (source.name == made.name) row.set("extversion", source.version);
        TRY(row.set("extnamespace", made.schema).set("extrelocatable", true).emit());
    }
    return {};
}

Status produce_pg_available_extensions(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_available_extensions", emit);
    std::vector<AvailableExtension> all = available_extensions();
    all.push_back(plpgsql_extension());
    for (const AvailableExtension& source : all) {
        if (source.name == "plpgsql"
                ? has_plpgsql(context.session)
                : std::ranges::count(extensions_of(context.session), source.name,
                                     &ExtensionDescriptor::name) > 0)
            row.set("installed_version", source.version);
        TRY(row.set("name", source.name)
                .set("default_version", source.version)
                .set("comment", source.comment)
                .emit());
    }
    return {};
}

}  // namespace aerolith
