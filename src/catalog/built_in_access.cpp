#include "catalog/built_in_access.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <unordered_map>

#include "catalog/languages.h"
#include "catalog/predefined_roles.h"
#include "catalog/system_columns.h"
#include "functions/registry.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

enum class RuleSubject : std::uint8_t { kFunction, kRelation, kSetting };

struct DeclaredRule {
    RuleSubject subject;
    Oid oid;
    std::string_view name;
    BuiltInRule rule;
};

constexpr DeclaredRule kDeclaredRules[] = {
#define FUNCTION_WITH_OID(oid, rule) {RuleSubject::kFunction, oid, {}, BuiltInRule::rule},
#define FUNCTION(name, rule) {RuleSubject::kFunction, kInvalidOid, name, BuiltInRule::rule},
#define RELATION(name, rule) {RuleSubject::kRelation, kInvalidOid, name, BuiltInRule::rule},
#define SETTING(name, rule) {RuleSubject::kSetting, kInvalidOid, name, BuiltInRule::rule},
#include "catalog/tables/access.def"
#include "postgresql/access.def"
#undef FUNCTION_WITH_OID
#undef FUNCTION
#undef RELATION
#undef SETTING
};

std::string with_argument_types(std::string_view name, const Signature& signature) {
    std::vector<std::string> types;
    types.reserve(signature.arguments.size());
    for (Oid type : signature.arguments) types.push_back(format_type({type}));
    return fmt::format("{}({})", name, fmt::join(types, ","));
}

BuiltInRule rule_named(RuleSubject subject, std::string_view name) {
    static const auto rules = [] {
        std::map<std::pair<RuleSubject, std::string_view>, BuiltInRule> all;
        for (const DeclaredRule& declared : kDeclaredRules)
            if (!declared.name.empty()) all[{declared.subject, declared.name}] = declared.rule;
        return all;
    }();
    const auto found = rules.find({subject, name});
    return found == rules.end() ? BuiltInRule::kUndeclared : found->second;
}

BuiltInRule rule_of_signature(const Signature& signature) {
    const std::string name = signature.schema.empty()
                                 ? std::string(signature.name)
                                 : fmt::format("{}.{}", signature.schema, signature.name);
    const BuiltInRule rule = rule_named(RuleSubject::kFunction, name);
    if (rule != BuiltInRule::kUndeclared) return rule;
    return rule_named(RuleSubject::kFunction, with_argument_types(name, signature));
}

Acl acl_of_rule(BuiltInRule rule, AclKind kind, Privileges granted) {
    Acl acl{{kBootstrapRole, kBootstrapRole, all_privileges(kind), 0}};
    const auto grant_to = [&](Oid role) { acl.push_back({role, kBootstrapRole, granted, 0}); };
    if (rule == BuiltInRule::kPublic) grant_to(kInvalidOid);
    if (rule == BuiltInRule::kMonitor) grant_to(kMonitorRole);
    if (rule == BuiltInRule::kStatistics) grant_to(kReadAllStatsRole);
    return acl;
}

auto key_of_entry(const BuiltInAcl& entry) {
    return std::tuple(entry.kind, entry.object, entry.column);
}

}  // namespace

BuiltInRule function_rule(Oid function) {
    static const auto rules = [] {
        std::unordered_map<Oid, BuiltInRule> all;
        for (const DeclaredRule& declared : kDeclaredRules)
            if (declared.oid != kInvalidOid) all[declared.oid] = declared.rule;
        for (const BuiltInFunction& own : built_in_functions())
            if (!all.contains(own.oid)) all[own.oid] = rule_of_signature(*own.signature);
        return all;
    }();
    const auto found = rules.find(function);
    return found == rules.end() ? BuiltInRule::kUndeclared : found->second;
}

bool is_postgresql_15_function(Oid function) {
    return std::ranges::count(kDeclaredRules, function, &DeclaredRule::oid) > 0;
}

BuiltInRule relation_rule(const VirtualTable& table) {
    return rule_named(RuleSubject::kRelation, table.schema + "." + table.name);
}

BuiltInRule setting_rule(std::string_view name) {
    return rule_named(RuleSubject::kSetting, name);
}

std::string_view rule_name(BuiltInRule rule) {
    constexpr std::string_view kNames[] = {
        "",      "internal", "superuser", "pg_monitor", "pg_read_all_stats", "pg_read_all_settings",
        "public"};
    return kNames[static_cast<std::size_t>(rule)];
}

bool is_internal_function(Oid function) {
    return function < kFirstUserOid && function_rule(function) <= BuiltInRule::kInternal;
}

Oid BuiltInFunction::schema() const {
    if (signature->schema.empty()) return kPgCatalogSchema;
    return signature->schema == "information_schema" ? kInformationSchema : kAerolithSchema;
}

const std::vector<BuiltInFunction>& built_in_functions() {
    static const auto functions = [] {
        std::vector<BuiltInFunction> all;
        const auto add = [&](const auto& list, char kind) {
            for (const auto& function : list)
                all.push_back({function.spec->oid, &function.signature, kind});
        };
        const Registry& registry = Registry::instance();
        add(registry.all_scalars(), 'f');
        add(registry.all_sets(), 'f');
        add(registry.all_aggregates(), 'a');
        add(registry.all_windows(), 'w');
        std::ranges::sort(all, {}, &BuiltInFunction::oid);
        return all;
    }();
    return functions;
}

const BuiltInFunction* find_built_in_function(Oid oid) {
    const std::vector<BuiltInFunction>& all = built_in_functions();
    const auto found = std::ranges::lower_bound(all, oid, {}, &BuiltInFunction::oid);
    return found != all.end() && found->oid == oid ? &*found : nullptr;
}

std::optional<Acl> initial_built_in_acl(AclKind kind, Oid object) {
    if (kind == AclKind::kFunction) {
        const BuiltInRule rule = function_rule(object);
        if (rule == BuiltInRule::kPublic) return std::nullopt;
        return acl_of_rule(rule, kind, privilege::kExecute);
    }
    if (kind != AclKind::kTable) return std::nullopt;
    const VirtualTable& table = *VirtualTables::find(object);
    const Privileges updates = table.name == "pg_settings" ? privilege::kUpdate : 0;
    return acl_of_rule(relation_rule(table), kind, privilege::kSelect | updates);
}

const Acl* changed_built_in_acl(const Catalog& catalog, AclKind kind, Oid object,
                                std::int16_t column) {
    const SchemaDescriptor* schema = catalog.schema(kPgCatalogSchema);
    if (!schema) return nullptr;
    const std::tuple key(static_cast<std::uint8_t>(kind), object, column);
    const auto found = std::ranges::lower_bound(schema->built_in_acls, key, {}, key_of_entry);
    return found != schema->built_in_acls.end() && key_of_entry(*found) == key ? &found->acl
                                                                               : nullptr;
}

std::optional<Acl> built_in_acl(const Catalog& catalog, AclKind kind, Oid object) {
    if (const Acl* changed = changed_built_in_acl(catalog, kind, object)) return *changed;
    return initial_built_in_acl(kind, object);
}

std::optional<Acl> initial_system_column_acl(Oid table, std::int16_t column) {
    // PostgreSQL's only initial column privileges. pg_dump needs them unless a superuser runs it.
    constexpr Oid kPgSubscription = 6100;
    if (table != kPgSubscription || column < 0 ||
        VirtualTables::find(table)->columns[static_cast<std::size_t>(column) - 1].name ==
            "subconninfo")
        return std::nullopt;
    return Acl{{kInvalidOid, kBootstrapRole, privilege::kSelect, 0}};
}

std::optional<Acl> system_column_acl(const Catalog& catalog, Oid table, std::int16_t column) {
    if (const RelationPtr relation = catalog.relation(table))
        for (const SystemColumnAcl& entry : relation->system_column_acls)
            if (entry.number == column) return entry.acl;
    const Acl* changed = changed_built_in_acl(catalog, AclKind::kColumn, table, column);
    if (!changed) return initial_system_column_acl(table, column);
    return changed->empty() ? std::nullopt : std::optional(*changed);
}

void set_built_in_acl(SchemaDescriptor& pg_catalog, AclKind kind, Oid object, std::int16_t column,
                      const std::optional<Acl>& acl) {
    std::vector<BuiltInAcl>& entries = pg_catalog.built_in_acls;
    const std::tuple key(static_cast<std::uint8_t>(kind), object, column);
    auto at = std::ranges::lower_bound(entries, key, {}, key_of_entry);
    if (at != entries.end() && key_of_entry(*at) == key) at = entries.erase(at);
    if (acl || (column != 0 && initial_system_column_acl(object, column)))
        entries.insert(at, {static_cast<std::uint8_t>(kind), object, column, acl.value_or(Acl())});
}

Oid built_in_owner(const Catalog& catalog, AclKind kind, Oid object) {
    const Acl* entry = changed_built_in_acl(catalog, kind, object, kBuiltInOwnerEntry);
    return entry ? entry->front().grantee : kBootstrapRole;
}

std::string describe(const BuiltInAcl& entry) {
    const auto kind = static_cast<AclKind>(entry.kind);
    if (kind == AclKind::kType) return "type " + format_type({entry.object});
    if (const Language* language = find_language(entry.object);
        language && kind == AclKind::kLanguage)
        return fmt::format("language {}", language->name);
    if (const BuiltInFunction* function = find_built_in_function(entry.object);
        function && kind == AclKind::kFunction)
        return "function " + with_argument_types(function->signature->name, *function->signature);
    const VirtualTable* table = VirtualTables::find(entry.object);
    if (!table) return fmt::format("object {}", entry.object);
    const std::string name =
        fmt::format("{} {}{}", table->is_view ? "view" : "table",
                    table->schema == "pg_catalog" ? "" : table->schema + ".", table->name);
    if (entry.column == 0) return name;
    if (entry.column < 0)
        return fmt::format("column {} of {}", system_column(entry.column).name, name);
    return fmt::format("column {} of {}",
                       table->columns[static_cast<std::size_t>(entry.column) - 1].name, name);
}

RelationDescriptor system_relation(const VirtualTable& table, const Catalog& catalog) {
    RelationDescriptor relation;
    relation.oid = table.oid;
    relation.name = table.name;
    relation.owner = kBootstrapRole;
    relation.kind = table.is_view ? RelationKind::kView : RelationKind::kTable;
    relation.acl = built_in_acl(catalog, AclKind::kTable, table.oid);
    for (const VirtualTable::Column& known : table.columns) {
        ColumnDescriptor& column = relation.columns.emplace_back();
        column.number = static_cast<std::int16_t>(relation.columns.size());
        column.name = known.name;
        column.type = known.type;
        column.acl = system_column_acl(catalog, table.oid, column.number);
    }
    return relation;
}

}  // namespace aerolith
