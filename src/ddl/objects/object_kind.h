#pragma once

#include "catalog/object_lookup.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/names.h"
#include "ddl/objects/objects.h"

namespace aerolith {

struct ObjectKind;

/// The result of looking up an object: nullopt if it does not exist.
using FoundObject = Result<std::optional<SchemaObject>>;

/// The name of an object in a statement, with the means to resolve it.
struct ObjectLookup {
    const ObjectKind& kind;
    const ast::ObjectReference& reference;
    StatementContext& context;
};

/// Returns 42704, such as `server "s" does not exist`.
Error missing_by_name(const ObjectLookup& lookup);
/// Returns the error of ObjectKind::missing or, if `if_exists` is true, sends its text as a notice.
Status drop_missing_object(const ObjectLookup& lookup, bool if_exists);
/// Fails with "`what` does not exist" or, if `if_exists` is true, sends that text as a notice.
Status report_missing(SqlState state, const std::string& what, bool if_exists,
                      StatementContext& context);

/// Describes one object type to the generic code for DROP, RENAME, SET SCHEMA, OWNER TO and COMMENT.
struct ObjectKind {
    ast::ObjectType type;
    std::string_view keywords;  ///< in command tags, such as "FOREIGN DATA WRAPPER"
    std::string_view words;     ///< in messages, such as "foreign-data wrapper"
    /// Looks up the object. Null for a kind that cannot be created.
    FoundObject (*find)(const ObjectLookup&) = nullptr;
    /// Returns the error for an object that `find` did not find.
    Error (*missing)(const ObjectLookup&) = missing_by_name;
    /// Executes DROP for an object that `find` did not find.
    Status (*drop_missing)(const ObjectLookup&, bool if_exists) = drop_missing_object;
    /// Removes the data that is stored outside the object's descriptor. May be null.
    Status (*before_drop)(Oid object, StatementContext&) = nullptr;
    /// Make the kind's own checks for RENAME TO and OWNER TO. May be null.
    Status (*check_new_name)(std::string_view name, StatementContext&) = nullptr;
    Status (*check_new_owner)(const SchemaObject&, Oid owner, StatementContext&) = nullptr;
};

/// Returns the object types that denote a descriptor, such as TYPE and DOMAIN, or none if no statement names it.
/// Each kind's file defines its overload.
#define AEROLITH_DECLARE_KINDS(Object, Descriptor, stored) \
    std::vector<ObjectKind> kinds_of(std::type_identity<Descriptor>);
AEROLITH_OBJECT_KINDS(AEROLITH_DECLARE_KINDS)
#undef AEROLITH_DECLARE_KINDS

/// Returns all object types other than relations and their columns and constraints, schemas, extensions, large objects
/// and shared objects. Thread-safe.
std::span<const ObjectKind> object_kinds();
/// Returns the entry of object_kinds() for `type`, or null.
const ObjectKind* find_object_kind(ast::ObjectType type);
/// Calls ObjectKind::before_drop for an object of catalog/object_kinds.h.
Status prepare_drop(Oid object, StatementContext& context);

/// Implements ObjectKind::find for a kind whose names are unique in the database.
template <class Descriptor>
FoundObject find_in_database(const ObjectLookup& lookup) {
    const auto found = lookup.context.catalog().objects<Descriptor>().find(
        kInvalidOid, lookup.reference.name.base());
    return found ? std::optional(object_of(*found, lookup.context)) : std::nullopt;
}

/// Implements ObjectKind::find for a kind whose names are unique in a schema.
template <class Descriptor>
FoundObject find_in_schema(const ObjectLookup& lookup) {
    StatementContext& context = lookup.context;
    const Catalog& catalog = context.catalog();
    const ast::RelationName name = relation_name(lookup.reference.name);
    std::shared_ptr<const Descriptor> found;
    if (name.schema.empty())
        found = find_on_path<Descriptor>(name.name, context.search_path(), catalog);
    else if (const SchemaDescriptor* schema = find_qualifier(name.schema, context))
        found = catalog.objects<Descriptor>().find(schema->oid, name.name);
    return found ? std::optional(object_of(*found, context)) : std::nullopt;
}

}  // namespace aerolith
