#pragma once

#include <optional>
#include <string_view>

#include "catalog/catalog.h"
#include "catalog/virtual_table.h"

/// Privileges on the objects that are compiled into the server. Each object has an initial rule (tables/access.def).
/// GRANT and REVOKE store an ACL per database that overrides the rule. Thread-safe.
namespace aerolith {

/// Specifies which roles may use a built-in function, system table or setting in a new database.
enum class BuiltInRule : std::uint8_t {
    kUndeclared,  ///< a function counts as kInternal, a table as kSuperuser, a setting as kSettings
    kInternal,    ///< a function that SQL cannot name, not even as a superuser
    kSuperuser,
    kMonitor,     ///< members of pg_monitor
    kStatistics,  ///< members of pg_read_all_stats
    kSettings,    ///< members of pg_read_all_settings
    kLibrary,     ///< PUBLIC, even without USAGE on the function's schema
    kPublic,
};

/// Each returns the rule declared in tables/access.def, or kUndeclared if there is none.
BuiltInRule function_rule(Oid function);
BuiltInRule relation_rule(const VirtualTable& table);
BuiltInRule setting_rule(std::string_view name);
/// Returns "public", "pg_monitor" and so on; empty for kUndeclared.
std::string_view rule_name(BuiltInRule rule);

/// Returns whether only the server may put the function into a plan. False for user-defined ones.
bool is_internal_function(Oid function);

struct BuiltInFunction {
    Oid oid;
    const Signature* signature;
    char kind;  ///< pg_proc.prokind

    Oid schema() const;
};
/// Returns the scalar, set-returning, aggregate and window functions of the registry, by OID.
const std::vector<BuiltInFunction>& built_in_functions();
/// Returns null if the registry has no such function.
const BuiltInFunction* find_built_in_function(Oid oid);

struct Language {
    Oid oid;
    std::string_view name;
    bool is_trusted;  ///< if false, only superusers may use it
};
/// Returns the procedural language, or null if it does not exist.
const Language* find_language(std::string_view name);
const Language* find_language(Oid oid);

/// Returns the ACL that the object has in a new database; nullopt means default_acl(). `kind` is kFunction, kTable,
/// kLanguage or kType.
std::optional<Acl> initial_built_in_acl(AclKind kind, Oid object);
/// Returns the ACL that GRANT or REVOKE stored, or null if the initial ACL applies.
const Acl* changed_built_in_acl(const Catalog& catalog, AclKind kind, Oid object,
                                std::int16_t column = 0);
/// Returns the object's current ACL; nullopt means default_acl().
std::optional<Acl> built_in_acl(const Catalog& catalog, AclKind kind, Oid object);
/// Stores the object's ACL in the descriptor of pg_catalog; nullopt restores the initial ACL.
void set_built_in_acl(SchemaDescriptor& pg_catalog, AclKind kind, Oid object, std::int16_t column,
                      const std::optional<Acl>& acl);
/// Returns the object's description for messages, such as "function pg_sleep(double precision)" or "table pg_proc".
std::string describe(const BuiltInAcl& entry);

/// Builds a RelationDescriptor for a system table, with its name, owner, columns and ACLs.
RelationDescriptor system_relation(const VirtualTable& table, const Catalog& catalog);

}  // namespace aerolith
