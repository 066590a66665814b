#include "ddl/extensions/extension.h"
#include "ddl/extensions/package.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

Result<std::vector<ExtensionPackage>> session_packages(SessionContext& session) {
    return available_packages(TRY(control_directories(
        session.settings().value("extension_control_path"), session.data_directory())));
}

/// Returns an empty string if the extension is not installed.
std::string installed_version(const ExtensionPackage& package, CatalogView& session) {
    if (const ExtensionDescriptor* extension = find_extension(package.name, session))
        return extension->version;
    return has_extension(package.name, session) ? package.control.default_version : "";
}

}  // namespace

Status produce_pg_extension(SystemViewContext& context, RowBuilder& row) {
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
        std::vector<std::string> tables, conditions;
        for (const ExtensionConfiguration& entry : made.configuration) {
            tables.push_back(std::to_string(entry.table));
            conditions.push_back(entry.condition);
        }
        if (!tables.empty())
            row.set("extconfig", array_text(tables)).set("extcondition", array_text(conditions));
        row.set("extversion", made.version).set("extnamespace", made.schema);
        TRY(row.set("extrelocatable", made.relocatable).emit());
    }
    return {};
}

Status produce_pg_available_extensions(SystemViewContext& context, RowBuilder& row) {
    for (const ExtensionPackage& package : TRY(session_packages(context.session))) {
        const std::pair<std::string_view, std::string> columns[] = {
            {"name", package.name},
            {"default_version", package.control.default_version},
            {"installed_version", installed_version(package, context.session)},
            {"comment", package.control.comment}};
        for (const auto& [column, value] : columns)
            if (!value.empty()) row.set(column, value);
        TRY(row.emit());
    }
    return {};
}

Status produce_pg_available_extension_versions(SystemViewContext& context, RowBuilder& row) {
    for (const ExtensionPackage& package : TRY(session_packages(context.session))) {
        std::set<std::string> versions;
        for (const auto& [from, targets] : package.scripts)
            versions.insert(targets.begin(), targets.end());
        for (const std::string& version : versions) {
            if (package.path("", version).empty()) continue;
            const ExtensionControl control = TRY(package.control_of(version));
            row.set("name", package.name).set("version", version);
            row.set("installed", version == installed_version(package, context.session));
            row.set("superuser", control.superuser).set("trusted", control.trusted);
            if (!control.schema.empty()) row.set("schema", control.schema);
            if (!control.required.empty()) row.set("requires", array_text(control.required));
            if (!control.comment.empty()) row.set("comment", control.comment);
            TRY(row.set("relocatable", control.relocatable).emit());
        }
    }
    return {};
}

}  // namespace aerolith
