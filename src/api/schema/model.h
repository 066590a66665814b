#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/oid.h"
#include "common/result.h"

namespace aerolith {
class Catalog;
}

// A description of the exposed schemas, from which REST and GraphQL generate SQL and documentation. The privileges in
// it only decide which objects are listed: the session that runs the SQL enforces access.
namespace aerolith::api::schema {

struct Table;

/// The name of a function that the API calls on its own initiative. It need not be in an exposed schema.
struct FunctionName {
    std::string schema, name;
};

/// A data type. For a domain, `kind`, `is_ordered`, `element` and `labels` describe the base type.
struct DataType {
    enum class Kind : std::uint8_t {
        kBoolean,
        kInteger,  ///< smallint and integer
        kBigInt,
        kFloat,
        kNumeric,
        kText,
        kJson,  ///< json and jsonb
        kEnum,
        kArray,
        kComposite,
        kVoid,
        kOther,  ///< a string in JSON: dates, UUIDs, ranges and so on; see `base`
    };
    Oid oid = kInvalidOid;
    Oid base = kInvalidOid;  ///< equals `oid` unless the type is a domain
    Kind kind = Kind::kOther;
    std::string schema, name;  ///< as in pg_type, such as "pg_catalog" and "int4"
    std::string display;       ///< as format_type() prints it, such as "integer"
    std::string comment;
    bool is_ordered = false;            ///< whether the type supports = and ORDER BY
    const DataType* element = nullptr;  ///< of an array
    std::vector<std::string> labels;    ///< of an enum, in sort order
    /// The functions of the implicit casts of a domain, which SQL ignores and REST applies.
    std::optional<FunctionName> to_json, from_json, from_text;
    const DataType* underlying = nullptr;  ///< the type with the OID `base`
    bool is_from_extension = false;        ///< a scalar type whose operators are in `schema`
    bool can_use_schema = true;            ///< whether the role has USAGE on `schema`
};

struct Column {
    std::string name;
    std::string comment;
    const DataType* type = nullptr;
    std::int16_t number = 0;      ///< pg_attribute.attnum
    std::int32_t max_length = 0;  ///< of varchar(n) and char(n); otherwise 0
    bool not_null = false;
    bool has_default = false;   ///< including identity, and the default of a view's base column
    bool is_generated = false;  ///< a generated column, or GENERATED ALWAYS AS IDENTITY
    bool can_select = false, can_insert = false, can_update = false;
    /// Whether a query can return duplicates in spite of a unique key, because of inheritance or a mask.
    bool may_repeat = false;
};
using Columns = std::vector<const Column*>;

/// A foreign key seen from one of its ends, or two foreign keys of a junction table. A view has the relationships of
/// the table columns that it selects.
struct Relationship {
    enum class Kind : std::uint8_t { kManyToOne, kOneToMany, kOneToOne, kManyToMany };
    Kind kind = Kind::kManyToOne;
    const Table* target = nullptr;
    /// The name of the foreign key. With a junction, of the one that references the source.
    std::string constraint;
    bool is_referencing = false;  ///< whether the source holds the foreign key
    /// Columns of the source and of the target. Without a junction they are pairwise equal in related rows.
    Columns columns, target_columns;

    // Only for kManyToMany:
    const Table* junction = nullptr;
    std::string target_constraint;
    /// The junction's columns that equal `columns` and `target_columns`.
    Columns junction_columns, junction_target_columns;

    bool is_to_one() const { return kind == Kind::kManyToOne || kind == Kind::kOneToOne; }
};

struct Parameter {
    std::string name;  ///< empty if the parameter is unnamed
    const DataType* type = nullptr;
    bool has_default = false, is_variadic = false;
};

/// A function that can be called with concrete types: not a procedure, aggregate, trigger or polymorphic function.
struct Function {
    Oid oid = kInvalidOid;
    std::string schema, name;
    std::string comment;
    std::vector<Parameter> parameters;  ///< the input parameters
    const DataType* result = nullptr;
    const Table* result_table = nullptr;  ///< the exposed table whose rows the function returns
    /// The output parameters, or the fields of the composite result. Empty for a scalar result.
    std::vector<Column> result_columns;
    bool returns_set = false;
    bool is_single_row = false;  ///< not SETOF, or declared with ROWS 1
    bool is_volatile = true;
    bool can_execute = false;
};

/// A table, view, materialized view or foreign table. Partitions are omitted.
struct Table {
    Oid oid = kInvalidOid;
    std::string schema, name;
    std::string comment;
    bool is_view = false;
    std::vector<Column> columns;
    /// Empty if there is none. A view has the primary key of its first table if it selects all of its columns; the key
    /// is then unique only if `has_unique_key`.
    Columns primary_key;
    bool has_unique_key = false;       ///< whether `primary_key` is known to identify a row
    std::vector<Columns> unique_keys;  ///< of a table, including the primary key
    std::vector<Relationship> relationships;
    /// The exposed functions whose only parameter is a row of this table: computed fields and relationships.
    std::vector<const Function*> computed;
    /// Whether the relation supports the command, and the role may run it on at least one column.
    bool can_select = false, can_insert = false, can_update = false, can_delete = false;

    bool is_accessible() const { return can_select || can_insert || can_update || can_delete; }
    /// Returns the column with this name, or null.
    const Column* find_column(std::string_view column) const;
};

/// An aggregate over rows whose result is a domain with the name of a media type, such as "text/html".
struct MediaHandler {
    FunctionName aggregate;
    const DataType* result = nullptr;
    const Table* table = nullptr;  ///< null if the aggregate accepts any row
};

struct Schema {
    std::string name, comment;
    /// All tables and functions by name, including those that the role has no privilege on.
    std::map<std::string, Table, std::less<>> tables;
    std::multimap<std::string, Function, std::less<>> functions;
    std::vector<MediaHandler> media_handlers;

    /// Returns the table with this name, or null.
    const Table* find_table(std::string_view table) const;
};

/// The exposed schemas of one version of the catalog, with the privileges of one role. Immutable, and owns everything
/// that its pointers refer to.
struct Model {
    std::deque<Schema> schemas;     ///< in the order of the setting; a missing schema is empty
    std::map<Oid, DataType> types;  ///< the types of all columns, parameters and results

    /// Returns the exposed schema with this name, or null.
    std::size_t bytes = 0;  ///< an estimate of its memory

    const Schema* find_schema(std::string_view schema) const;
};
using ModelPtr = std::shared_ptr<const Model>;

/// Returns the model of `schemas` for `role`. Models are cached by the identity of `catalog`, which every DDL statement
/// and grant replaces, so the caller must pass the current catalog. A caller may cache data derived from a model for as
/// long as it receives the same pointer. Thread-safe. Fails with 54001 if a view is nested too deeply.
Result<ModelPtr> model_of(const Catalog& catalog, Oid database, Oid role,
                          std::span<const std::string> schemas);

}  // namespace aerolith::api::schema
