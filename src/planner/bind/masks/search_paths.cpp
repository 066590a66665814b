#include "planner/bind/masks/search_paths.h"

#include <set>

#include "catalog/languages.h"
#include "catalog/routine.h"
#include "types/text/qualified_name.h"

namespace aerolith {
namespace {

/// The temporary schema is searched first unless the path names it.
bool is_fixed_search_path(std::string_view setting) {
    constexpr std::string_view kTemporary = "pg_temp";
    if (!setting.starts_with("search_path=") || setting.find("$user") != setting.npos) return false;
    const std::size_t last = setting.find_last_of("=, ") + 1;
    return setting.substr(last) == kTemporary && setting.find(kTemporary) == last;
}

/// Returns the existing schemas of the function's SET search_path clause.
std::vector<const SchemaDescriptor*> schemas_in_fixed_path(const FunctionDescriptor& function,
                                                           const Catalog& catalog) {
    std::vector<const SchemaDescriptor*> schemas;
    for (std::string_view path : function.settings) {
        if (!is_fixed_search_path(path)) continue;
        path.remove_prefix(path.find('=') + 1);
        bool is_quoted = false;
        // The entry after the last comma is pg_temp.
        for (std::size_t begin = 0, end = 0; end < path.size(); ++end) {
            if (path[end] == '"') is_quoted = !is_quoted;
            if (is_quoted || path[end] != ',') continue;
            std::string_view entry = path.substr(begin, end - begin);
            begin = end + 1;
            if (std::string name; take_identifier(entry, name))
                if (const SchemaDescriptor* schema = catalog.find_schema(name))
                    schemas.push_back(schema);
        }
    }
    return schemas;
}

/// Visits the functions among `uses`, and those of their operators and domains. If `visit` returns true, continues with
/// the functions that a RETURN or BEGIN ATOMIC body calls.
void visit_called_functions(std::vector<ObjectUse> uses, const Catalog& catalog,
                            const std::function<bool(const RoutinePtr&)>& visit) {
    std::set<Oid> seen;
    const auto follow = [&](const StoredTree& tree) {
        uses.insert(uses.end(), tree->uses.begin(), tree->uses.end());
    };
    while (!uses.empty()) {
        const Oid object = uses.back().object;
        uses.pop_back();
        if (!seen.insert(object).second) continue;
        if (const auto op = catalog.operators().find(object))
            uses.push_back({op->descriptor.function});
        if (const TypePtr domain = catalog.types().find(object)) {
            uses.push_back({domain->base.oid});
            for (const DomainCheck& check : domain->checks)
                if (check.condition) follow(check.condition);
        }
        if (const RoutinePtr routine = catalog.routines().find(object); routine && visit(routine))
            std::ranges::for_each(routine->descriptor.statements, follow);
    }
}

/// Returns the functions that set a path or resolve names when they run, among `uses` and the functions that they call.
std::vector<RoutinePtr> name_resolving_functions(std::vector<ObjectUse> uses,
                                                 const Catalog& catalog) {
    std::vector<RoutinePtr> found;
    visit_called_functions(std::move(uses), catalog, [&](const RoutinePtr& routine) {
        const FunctionDescriptor& function = routine->descriptor;
        const bool resolves =
            std::ranges::any_of(function.settings, is_fixed_search_path) ||
            (!function.standard_body && language_of(function).kind != Language::Kind::kLinked);
        if (resolves) found.push_back(routine);
        return !resolves;
    });
    return found;
}

/// Returns a masked role that is or can become the current one, and can create objects in `schema`, or null.
RolePtr find_masked_creator(const SchemaDescriptor& schema, const RelationDescriptor& table,
                            const BindEnvironment& environment) {
    const AccessChecker authority(environment.catalog, environment.database_oid);
    for (const auto& [oid, role] : environment.catalog.roles())
        if (authority.belongs_to(oid, environment.role) &&
            could_create_in(schema, oid, authority) && has_masks(table, oid, authority))
            return role;
    return nullptr;
}

}  // namespace

std::vector<RoutinePtr> called_functions(std::vector<ObjectUse> uses, const Catalog& catalog) {
    std::vector<RoutinePtr> found;
    visit_called_functions(std::move(uses), catalog, [&](const RoutinePtr& routine) {
        if (language_of(routine->descriptor).kind != Language::Kind::kLinked)
            found.push_back(routine);
        return true;
    });
    return found;
}

RoutinePtr find_redirectable_function(std::vector<ObjectUse> uses, const Catalog& catalog) {
    for (const RoutinePtr& routine : name_resolving_functions(std::move(uses), catalog))
        if (std::ranges::none_of(routine->descriptor.settings, is_fixed_search_path))
            return routine;
    return nullptr;
}

Status require_trusted_schemas(std::vector<ObjectUse> uses, const RelationDescriptor& table,
                               std::int16_t column, const BindEnvironment& environment) {
    const Catalog& catalog = environment.catalog;
    for (const RoutinePtr& routine : name_resolving_functions(std::move(uses), catalog))
        for (const SchemaDescriptor* schema : schemas_in_fixed_path(routine->descriptor, catalog))
            if (const RolePtr role = find_masked_creator(*schema, table, environment))
                return mask_forbids(fmt::format("run function {} for", routine->descriptor.name),
                                    table, column)
                    .detail(fmt::format("Role \"{}\" can create objects in schema \"{}\".",
                                        role->name, schema->name))
                    .hint("Remove the schema from the function's search path.");
    return {};
}

Status require_fixed_paths(std::vector<ObjectUse> uses, const RelationDescriptor& table,
                           std::int16_t column, const BindEnvironment& environment) {
    const Catalog& catalog = environment.catalog;
    std::erase_if(uses, [&](const ObjectUse& use) {
        const RoutinePtr routine = catalog.routines().find(use.object);
        return routine && routine->descriptor.parameters.empty();
    });
    const RoutinePtr routine = find_redirectable_function(uses, catalog);
    if (!routine) return require_trusted_schemas(std::move(uses), table, column, environment);
    return mask_forbids(fmt::format("run function {} for", routine->descriptor.name), table, column)
        .detail("The function receives stored values and depends on the caller's search path.")
        .hint(kFixedPathHint);
}

}  // namespace aerolith
