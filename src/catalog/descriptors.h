#pragma once

#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "catalog/acl.h"
#include "catalog/bound_tree.h"
#include "common/oid.h"
#include "common/result.h"
#include "types/type.h"

namespace aerolith {

/// Prefix of all keys of one index: its storage identity. TRUNCATE gives an index a new one.
using IndexId = std::uint32_t;

/// What is known of a database, schema, relation or role. Immutable once published; shared by
/// pointer.
/// What CREATE EXTENSION has made of an AvailableExtension.
struct ExtensionDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    Oid schema = kInvalidOid;
    Oid owner = kInvalidOid;
    std::string comment;
    std::vector<Oid> members;  // of catalog/object_kinds.h
};

struct DatabaseDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    Oid owner = kInvalidOid;
    bool allow_connections = true;
    bool is_template = false;
    std::int32_t connection_limit = -1;
    std::optional<Acl> acl;  // nullopt: the default
    std::string comment;
    std::vector<std::string> settings;  // of sessions that begin, "name=value"
    /// The comment on the extension plpgsql; nullopt: it was dropped.
    std::optional<std::string> plpgsql = "PL/pgSQL procedural language";
    std::vector<DefaultAcl> default_acls;
    std::vector<ExtensionDescriptor> extensions;
};

/// What every object of a schema has.
struct ObjectHead {
    Oid oid = kInvalidOid;
    Oid schema = kInvalidOid;
    std::string name;
    Oid owner = kInvalidOid;
    std::optional<Acl> acl;  // nullopt: the default
    std::string comment;
};

struct SchemaDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    Oid owner = kInvalidOid;
    std::optional<Acl> acl;
    std::string comment;
    /// Only in pg_catalog, for all built-in objects of the database; sorted by kind, object, column.
    std::vector<BuiltInAcl> built_in_acls = {};
};

struct Membership {
    Oid role = kInvalidOid;  // the group
    Oid grantor = kInvalidOid;
    bool admin = false;
};

/// What sessions of a role begin with.
struct RoleSettings {
    Oid database = kInvalidOid;         // invalid: in any
    std::vector<std::string> settings;  // "name=value"
};

struct RoleDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    bool superuser = false;
    bool inherit = true;
    bool create_role = false;
    bool create_database = false;
    bool can_login = false;
    bool replication = false;
    bool bypass_row_security = false;
    std::int32_t connection_limit = -1;
    std::string password;                     // SCRAM-SHA-256 verifier or MD5 hash, empty: none
    std::optional<std::int64_t> valid_until;  // a timestamptz; nullopt: for ever
    std::vector<Membership> member_of;
    std::string comment;
    std::vector<RoleSettings> settings;  // in the order of their databases
};

struct ColumnDescriptor {
    std::int16_t number = 0;  // pg_attribute.attnum: 1, 2, ...; never reused within a table
    std::string name;
    Type type;
    bool not_null = false;
    bool dropped = false;
    char identity = 0;   // 'a' always, 'd' by default
    char generated = 0;  // 's' stored: default_value computes it
    Oid default_oid = kInvalidOid;
    StoredTree default_value;
    /// The value (value_bytes.h) in rows that were written before the column was added; nullopt: NULL.
    std::optional<std::string> missing_value;
    std::optional<Acl> acl;  // beside the table's
    std::string comment;
    std::int16_t statistics_target = -1;  // pg_attribute.attstattarget; -1: the default
    char storage = 0;                     // pg_attribute.attstorage; 0: its type's
    char compression = 0;                 // pg_attribute.attcompression
    bool is_local = true;                 // false: the table has it only because a parent has
    std::string collation = {};           // see types/text/collation.h; empty: its type's
};

struct IndexColumn {
    std::int16_t number = 0;  // 0: an expression
    StoredTree expression;
    Type type;
    bool descending = false;
    bool nulls_first = false;
    std::string operator_class;  // of an inverted index; empty: the type's default
    std::string collation = {};  // as written

    /// What the entries have for a value; see key_forms.h.
    enum class Form : std::uint8_t {
        kPlain,     ///< the value, in the order of its type; texts are in the order of their bytes
        kCollated,  ///< the ICU sort key of `sort_collation`, and then the value
        kSpatial,   ///< a SpatialKey
        kTerms,     ///< a GiST index that is stored as an inverted one
    };
    Form form = Form::kPlain;
    std::string sort_collation = {}, collation_version = {};
};

struct IndexDescriptor {
    Oid oid = kInvalidOid;
    IndexId storage = 0;
    std::string name;
    bool unique = false;  // at any time: not of a deferrable constraint
    bool primary = false;
    bool nulls_not_distinct = false;
    Oid constraint = kInvalidOid;  // of the constraint it enforces
    std::vector<IndexColumn> columns;
    std::vector<std::int16_t> included;
    /// The names in pg_attribute of `columns` and `included`, which renaming a table's column does
    /// not change. If empty, they are the present names; see index_attribute_names().
    std::vector<std::string> attribute_names;
    /// Whether entries hold the values of `included`. False for a primary key, also during REINDEX.
    bool stores_included = false;
    StoredTree predicate;
    std::vector<std::string> options;  // WITH (...), "name=value"
    std::string comment;
    std::string method = "btree";  // see index_methods.h
    /// pg_index.indisvalid: false while CREATE INDEX CONCURRENTLY fills it and after it has failed.
    /// Whoever writes rows keeps their entries, and nobody reads them.
    bool valid = true;
    Oid parent = kInvalidOid;  // the index of a partitioned table that it is a partition of
    bool clustered = false;    // the one that CLUSTER takes when it is told none
    /// Not stored: an old snapshot is in use that does not show its entries.
    bool too_new = false;
};

struct ConstraintDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    /// pg_constraint.contype: c check, f foreign key, p primary key, u unique, x exclusion
    char kind = 'c';
    std::vector<std::int16_t> columns;
    StoredTree check;
    Oid index = kInvalidOid;
    bool no_inherit = false;
    bool validated = true;
    // Of a foreign key:
    Oid referenced_table = kInvalidOid;
    std::vector<std::int16_t> referenced_columns;
    char match_type = 's';  // pg_constraint.confmatchtype: s simple, f full
    char on_update = 'a';   // a no action, r restrict, c cascade, n set null, d set default
    char on_delete = 'a';
    std::vector<std::int16_t> set_columns;  // those that ON DELETE SET ... changes; empty: all
    bool deferrable = false;
    bool deferred = false;
    std::string comment;
    bool is_local = true;      // as a column's
    Oid parent = kInvalidOid;  // of a partition's key or foreign key: the partitioned table's
    /// Of an exclusion constraint that is not a unique key: one for each column of its index.
    std::vector<std::string> operators = {};

    /// Whether it is a key that no unique index keeps: rows are looked at when a statement has ended.
    bool is_checked_late() const {
        return ((kind == 'p' || kind == 'u') && deferrable) || !operators.empty();
    }
    /// Whether the children of its table have it, too.
    bool is_inheritable() const { return kind == 'c' && !no_inherit; }
};

struct TriggerDescriptor {
    static constexpr std::uint8_t kInsert = 1, kDelete = 2, kUpdate = 4, kTruncate = 8;

    Oid oid = kInvalidOid;
    std::string name;
    Oid function = kInvalidOid;
    char timing = 'b';  // b before, a after, i instead of
    bool each_row = false;
    std::uint8_t events = 0;
    std::vector<std::int16_t> columns;  // UPDATE OF
    StoredTree when;
    std::vector<std::string> arguments;
    std::string old_table, new_table;  // REFERENCING
    char enabled = 'O';  // pg_trigger.tgenabled: O origin, D disabled, R replica, A always
    Oid constraint = kInvalidOid;  // of CREATE CONSTRAINT TRIGGER
    Oid referenced_table = kInvalidOid;
    bool deferrable = false;
    bool deferred = false;
    std::string comment;
    Oid parent = kInvalidOid;  // the trigger of a partitioned table that it is a copy of

    bool has_transition_table() const { return !old_table.empty() || !new_table.empty(); }
};

/// Of row-level security: which rows some roles see, and which they may write.
struct PolicyDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    char command = '*';  // pg_policy.polcmd: r select, a insert, w update, d delete, * all
    bool permissive = true;
    std::vector<Oid> roles;  // empty: everybody
    StoredTree visible;      // USING
    StoredTree writable;     // WITH CHECK
    std::string comment;
};

/// CREATE RULE
struct RuleDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    std::uint8_t event = 0;  // one of TriggerDescriptor's
    bool instead = false;
    char enabled = 'O';  // as a trigger's
    StoredTree condition;
    std::vector<StoredTree> actions;
    std::string comment;

    /// Whether it takes the place of all that the statement would do.
    bool replaces() const { return instead && !condition; }
};

struct SequenceDescriptor {
    Type type;
    std::int64_t start = 1;
    std::int64_t increment = 1;
    std::int64_t minimum = 1;
    std::int64_t maximum = 0;
    std::int64_t cache = 1;
    bool cycle = false;
    /// Names the stored state; a restart that must roll back with its transaction gets a new one.
    std::uint32_t generation = 0;
    /// First value of this generation after ALTER SEQUENCE ... RESTART; nullopt: `start`.
    std::optional<std::int64_t> restart;
    /// Column that owns it (serial, identity).
    Oid owner_table = kInvalidOid;
    std::int16_t owner_column = 0;
    bool is_identity = false;
};

/// How a table's rows are spread over shards.
struct Sharding {
    /// 0: rows lie in the order of their keys; else the hash that places them, see
    /// storage/key_slot.h.
    std::uint8_t slot_hash = 0;
    /// How many shards the slots are cut into; 0: nobody said.
    std::uint16_t shards = 0;
    /// Table whose consensus groups it shares.
    Oid colocated_with = kInvalidOid;

    bool is_hashed() const { return slot_hash != 0; }
    bool operator==(const Sharding&) const = default;
};

/// What stands for a copy of a table's rows that ALTER TABLE makes while others write to the table.
struct RowCopy {
    /// Whoever changes a row notes its key here, behind the prefix.
    IndexId journal = 0;
    /// The new rows', and what else it takes; all go when the copy is given up.
    std::vector<IndexId> storages;
};

/// PARTITION BY
struct PartitionKey {
    char strategy = 'r';  // pg_partitioned_table.partstrat: l list, r range, h hash
    std::vector<IndexColumn> columns;
};

/// One value of FOR VALUES.
struct BoundValue {
    /// In their order; NULL is only in lists.
    enum class Kind : std::uint8_t { kMinimum, kValue, kMaximum, kNull };
    Kind kind = Kind::kValue;
    std::string bytes;  // see value_bytes.h
};

/// Which rows of its parent a partition has.
struct PartitionBound {
    bool is_default = false;
    std::vector<BoundValue> values;  // IN, FROM
    std::vector<BoundValue> upper;   // TO
    std::int32_t modulus = 0, remainder = 0;
};

enum class RelationKind : char {
    kTable = 'r',
    kView = 'v',
    kMaterializedView = 'm',
    kSequence = 'S',
    kForeignTable = 'f',
    kIndex = 'i'
};

struct RelationDescriptor : ObjectHead {
    RelationKind kind = RelationKind::kTable;
    Oid row_type = kInvalidOid;
    Oid row_array = kInvalidOid;            // the array type of `row_type`
    std::vector<ColumnDescriptor> columns;  // in attnum order, dropped ones included
    std::vector<IndexDescriptor> indexes;   // the primary key's index first
    std::vector<ConstraintDescriptor> constraints;
    std::vector<TriggerDescriptor> triggers;  // by name: the order in which they fire
    std::vector<PolicyDescriptor> policies;   // by name
    std::vector<RuleDescriptor> rules;        // by name: the order in which they fire
    bool row_security = false;                // they count
    bool forces_row_security = false;         // for the owner, too
    std::vector<std::string> options;         // WITH (...), "name=value"
    /// ttl_expiration_expression: the time at which a row expires. Null if rows never expire.
    StoredTree expiry;
    /// Key prefix of the rows. Rows lie under the primary key's columns at the time the table was
    /// made, else under a hidden ascending row id.
    IndexId storage = 0;
    std::vector<std::int16_t> key_columns;  // empty: hidden row id
    /// Key prefix of the pieces of large documents (executor/overflow); 0: all lie in their rows.
    IndexId overflow = 0;
    Sharding sharding;
    std::optional<RowCopy> copy;
    /// Its rows were committed before they were the table's: a snapshot from before that shows
    /// some.
    bool was_copied = false;
    /// Not stored: such a snapshot is in use.
    bool too_new = false;
    std::uint16_t replicas = 0;  ///< how many nodes of a cluster are to have its rows; 0: all
    std::string placement;       ///< labels that these nodes have: "region=eu"; empty: any
    StoredTree query;            ///< of a view or materialized view
    /// Of a materialized view: its query has been run.
    bool populated = true;
    std::optional<SequenceDescriptor> sequence;
    bool temporary = false;
    char on_commit = 'p';  // of a temporary table: p keep its rows, d delete them, c drop it
    /// DISABLE TRIGGER ALL: changes of its rows are no business of foreign keys.
    bool triggers_disabled = false;
    /// Number of the next column; columns at or above the count when a row was written are
    /// "missing" in it.
    std::int16_t next_column = 1;
    /// INHERITS: it has their columns and checks by name, and its rows are theirs, too.
    std::vector<Oid> parents;
    Oid server = kInvalidOid;  // of a foreign table, whose `options` are for the server
    /// Of a partitioned table, whose own storage stays empty: its children are its partitions.
    std::optional<PartitionKey> partition_key;
    std::optional<PartitionBound> partition_bound;  // of a partition, which has one parent
    /// DETACH PARTITION ... CONCURRENTLY has begun: statements on the parent do without it.
    bool detach_pending = false;
    /// Not stored: a snapshot from before that is in use, for which it is a partition still.
    bool attached_for_snapshot = false;

    bool has_rows() const {
        return kind == RelationKind::kTable || kind == RelationKind::kMaterializedView;
    }
    bool has_query() const {
        return kind == RelationKind::kView || kind == RelationKind::kMaterializedView;
    }
    /// The key prefixes of its rows, of their pieces and of its indexes, each once; that of the rows
    /// first.
    std::vector<IndexId> storages() const;
    /// The value of one of `options`; empty: it is not set.
    std::string_view option(std::string_view option_name) const;
    /// Of TriggerDescriptor's events, those that a view has INSTEAD OF triggers for.
    std::uint8_t instead_of() const;
    /// The same for rules that replace a change.
    std::uint8_t replaced_by_rules() const;
    const ColumnDescriptor* find_column(std::string_view name) const;
    const ColumnDescriptor& column(std::int16_t number) const;
    const IndexDescriptor* find_index(Oid oid) const;
    const IndexDescriptor* primary_key() const;
    const ConstraintDescriptor* find_constraint(std::string_view name) const;
    /// The one that the index stands for; null: none.
    const ConstraintDescriptor* constraint_of(const IndexDescriptor& index) const;
    /// Whether the index is an exclusion constraint's.
    bool excludes(const IndexDescriptor& index) const;
};

/// Schemas of sessions' temporary relations are named so, with a number behind.
inline constexpr std::string_view kTemporarySchema = "pg_temp_";

using DatabasePtr = std::shared_ptr<const DatabaseDescriptor>;
using SchemaPtr = std::shared_ptr<const SchemaDescriptor>;
using RolePtr = std::shared_ptr<const RoleDescriptor>;
using RelationPtr = std::shared_ptr<const RelationDescriptor>;

/// Whether some nodes may lack rows of the table.
inline bool may_be_away(const RelationDescriptor& table) {
    return table.replicas != 0 || !table.placement.empty();
}

/// What PostgreSQL calls the number of a relation's file: another one once its rows are written
/// anew.
inline Oid file_node(const RelationDescriptor& relation) {
    return relation.storage != 0 ? relation.storage : relation.oid;
}
/// The key under which the rows lie has no storage of its own.
inline Oid file_node(const IndexDescriptor& index, const RelationDescriptor& table) {
    return index.storage != table.storage ? index.storage : index.oid;
}

}  // namespace aerolith
