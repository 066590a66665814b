#pragma once

#include <optional>
#include <string_view>

#include "catalog/catalog.h"
#include "catalog/virtual_table.h"

// Privileges on the objects that are compiled into the server. Each object has an initial rule (tables/access.def).
// GRANT and REVOKE store an ACL per database that overrides the rule. Thread-safe.
namespace aerolith {

/// Specifies which roles may use a built-in function, system table or setting in a new database.
enum class BuiltInRule : std::uint8_t {
    /// No rule is declared. A function is then treated as kInternal, a table as kSuperuser and a setting as kSettings.
    kUndeclared,
    kInternal,  ///< a function that SQL cannot name, not even as a superuser
    kSuperuser,
    kMonitor,     ///< members of pg_monitor
    kStatistics,  ///< members of pg_read_all_stats
    kSettings,    ///< members of pg_read_all_settings
    kPublic,
};

/// Returns the access rule that tables/access.def declares for a built-in function, or kUndeclared if there is none.
BuiltInRule function_rule(Oid function);
/// Returns whether PostgreSQL 15 has the built-in function.
bool is_postgresql_15_function(Oid function);
/// Returns the access rule that tables/access.def declares for a system table, or kUndeclared if there is none.
BuiltInRule relation_rule(const VirtualTable& table);
/// Returns the access rule that tables/access.def declares for a setting, or kUndeclared if there is none.
BuiltInRule setting_rule(std::string_view name);
/// Returns the display name of `rule`, such as "public" or "pg_monitor". Returns an empty string for kUndeclared.
std::string_view rule_name(BuiltInRule rule);

/// Returns whether `function` is internal: the planner may generate calls to it, but SQL cannot name it. False for
/// user-defined functions.
bool is_internal_function(Oid function);

struct BuiltInFunction {
    Oid oid;
    const Signature* signature;
    char kind;  ///< pg_proc.prokind

    Oid schema() const;
};
/// Returns all built-in scalar, set-returning, aggregate and window functions, sorted by OID.
const std::vector<BuiltInFunction>& built_in_functions();
/// Returns the built-in function with this OID, or null if there is none.
const BuiltInFunction* find_built_in_function(Oid oid);

/// Returns the ACL that the object has in a new database; nullopt means default_acl(). `kind` is kFunction, kTable,
/// kLanguage or kType.
std::optional<Acl> initial_built_in_acl(AclKind kind, Oid object);
/// Returns the ACL that GRANT or REVOKE stored for a built-in object, or null if its initial ACL still applies.
/// `column` is an attnum, or 0 for the whole object.
const Acl* changed_built_in_acl(const Catalog& catalog, AclKind kind, Oid object,
                                std::int16_t column = 0);
/// Returns the current ACL of a built-in object; nullopt means default_acl().
std::optional<Acl> built_in_acl(const Catalog& catalog, AclKind kind, Oid object);
/// Returns the ACL that a column of a system table has in a new database, or nullopt if it has none.
std::optional<Acl> initial_system_column_acl(Oid table, std::int16_t column);
/// Returns the current ACL of a system column or of a column of a system table, or nullopt if it has none.
std::optional<Acl> system_column_acl(const Catalog& catalog, Oid table, std::int16_t column);
/// Stores the ACL of a built-in object in the descriptor of pg_catalog. `column` is an attnum, or 0 for the whole
/// object. nullopt restores the initial ACL of an object, and removes all privileges on a column.
void set_built_in_acl(SchemaDescriptor& pg_catalog, AclKind kind, Oid object, std::int16_t column,
                      const std::optional<Acl>& acl);
/// The BuiltInAcl::column of an entry that records a changed owner, as the grantee of its only item.
inline constexpr std::int16_t kBuiltInOwnerEntry = INT16_MIN;
/// Returns the owner of a built-in object. Only that of a function can be changed.
Oid built_in_owner(const Catalog& catalog, AclKind kind, Oid object);
/// Returns the object's description for messages, such as "function pg_sleep(double precision)" or "table pg_proc".
std::string describe(const BuiltInAcl& entry);

/// Builds a RelationDescriptor for a system table, with its name, owner, columns and ACLs.
RelationDescriptor system_relation(const VirtualTable& table, const Catalog& catalog);

}  // namespace aerolith
