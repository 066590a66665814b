#include "features/cron/cron_session.h"

#include "catalog/authority.h"
#include "session/instance_parts.h"

namespace aerolith {

Result<RelationPtr> find_cron_jobs(const Catalog& catalog, Oid database) {
    const auto found = catalog.databases().find(database);
    if (found == catalog.databases().end()) return RelationPtr();
    const std::vector<ExtensionDescriptor>& extensions = found->second->extensions;
    const auto extension = std::ranges::find(extensions, "pg_cron", &ExtensionDescriptor::name);
    if (extension == extensions.end()) return RelationPtr();
    const auto is_trusted = [&](const auto& object) {
        return object && AccessChecker(catalog, database).is_superuser(object->owner) &&
               std::ranges::count(extension->members, object->oid) > 0;
    };
    const SchemaDescriptor* schema = catalog.find_schema("cron");
    for (const std::string_view name : {"job", "job_run_details", "job_state"})
        if (!is_trusted(schema) || !is_trusted(catalog.find_relation(schema->oid, name)))
            return error(SqlState::kInsufficientPrivilege,
                         "cannot use extension \"pg_cron\": cron.{} or its schema is missing or "
                         "not owned by a superuser",
                         name)
                .hint("Restore the names and owners of the schema and its tables.");
    return catalog.find_relation(schema->oid, "job");
}

Result<QueryResult> query_cron_tables(Instance& instance, Oid database, std::string_view sql,
                                      bool waits) {
    const CatalogPtr catalog = TRY(instance.parts().catalog(database));
    if (!TRY(find_cron_jobs(*catalog, database)))
        return Error(SqlState::kObjectNotInPrerequisiteState, "pg_cron extension not loaded");
    return query_as_superuser(instance, *catalog, database, "pg_cron scheduler", sql, waits);
}

}  // namespace aerolith
