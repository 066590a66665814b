#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "catalog/acl.h"
#include "catalog/bound_tree.h"
#include "common/oid.h"
#include "common/result.h"
#include "types/type.h"

namespace aerolith {

/// The storage ID of an index, which is the prefix of all its keys. TRUNCATE assigns a new one.
using IndexId = std::uint32_t;

/// A member table or sequence of an extension whose contents pg_dump dumps.
struct ExtensionConfiguration {
    Oid table = kInvalidOid;
    std::string condition;  // a WHERE clause, or empty for all rows
};

/// An installed extension.
struct ExtensionDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    Oid schema = kInvalidOid;
    Oid owner = kInvalidOid;
    std::string comment;
    std::vector<Oid> members;  // OIDs of the objects that belong to the extension
    std::string version;
    bool relocatable = false;
    std::vector<std::string> required;  // names of the extensions that this one depends on
    std::vector<ExtensionConfiguration> configuration;
    /// The objects that are dropped with the extension (DEPENDS ON EXTENSION). Some may no longer exist.
    std::vector<Oid> dependents = {};
};

/// The locale of a database, which defines its default collation. Only `version` ever changes.
struct DatabaseLocale {
    char provider = 'c';  // pg_database.datlocprovider: c libc, i ICU, b builtin
    std::string lc_collate = "C", lc_ctype = "C.UTF-8";
    std::string locale;     // of the providers ICU and builtin; see LocaleOptions
    std::string version;    // pg_database.datcollversion; each index records its own
    std::string collation;  // Collation::name; empty for byte order with simple case mappings
    std::string encoding = "UTF8";  // the name of pg_database.encoding
};

/// The hints that replace those of all statements with one fingerprint; see docs/guides/plan-stability.md.
struct PinnedPlan {
    std::uint64_t fingerprint = 0;
    std::string hints;
    std::int64_t pinned_at = 0;  // microseconds since 1970
    bool is_automatic = false;   // reverts a regression
};

/// An index that the server has built on the advice of aerolith.index_advice.
struct IndexTrial {
    Oid table = kInvalidOid;
    std::string name, command;
    std::string state;            // building, testing, kept, dropped or failed
    std::int64_t changed_at = 0;  // when the state began, in microseconds since 1970
};

/// The definition of a database. Like all descriptors, it is immutable once published and is shared by pointer.
struct DatabaseDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    Oid owner = kInvalidOid;
    bool allow_connections = true;
    bool is_template = false;
    std::int32_t connection_limit = -1;
    std::optional<Acl> acl;  // nullopt: default_acl()
    std::string comment;
    std::vector<std::string> settings;  // defaults for new sessions, as "name=value"
    /// The comment on the extension plpgsql, or nullopt if the extension was dropped.
    std::optional<std::string> plpgsql = "PL/pgSQL procedural language";
    Oid tablespace = kInvalidOid;  // kInvalidOid: pg_default
    std::vector<DefaultAcl> default_acls;
    std::vector<ExtensionDescriptor> extensions;
    std::optional<DatabaseLocale> locale;  // nullopt: the defaults of DatabaseLocale
    std::vector<PinnedPlan> pinned_plans;  // sorted by fingerprint
    std::vector<IndexTrial> index_trials;
};

/// The fields common to all objects in a schema.
struct ObjectHead {
    Oid oid = kInvalidOid;
    Oid schema = kInvalidOid;
    std::string name;
    Oid owner = kInvalidOid;
    std::optional<Acl> acl;  // nullopt: default_acl()
    std::string comment;
};

struct SchemaDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    Oid owner = kInvalidOid;
    std::optional<Acl> acl;
    std::string comment;
    /// The changed ACLs of all built-in objects of the database, sorted by kind, object and column. Only pg_catalog has
    /// any.
    std::vector<BuiltInAcl> built_in_acls = {};
};

/// A role's membership in another role: a row of pg_auth_members. Each grantor of the same role has its own.
struct Membership {
    Oid role = kInvalidOid;  // the role that was granted
    /// The bootstrap superuser, or a role that holds `role` with the ADMIN option.
    Oid grantor = kInvalidOid;
    bool admin = false;
    bool inherit = true;  // whether the member has the role's privileges without SET ROLE
    bool no_set = false;  // WITH SET FALSE: the member cannot SET ROLE through this membership
};

/// Default settings for the sessions of a role (ALTER ROLE ... SET).
struct RoleSettings {
    Oid database = kInvalidOid;         // kInvalidOid means all databases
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
    std::string password;  // SCRAM-SHA-256 verifier or MD5 hash; empty if there is no password
    std::optional<std::int64_t> valid_until;  // a timestamptz; nullopt: never expires
    std::vector<Membership> member_of;
    std::string comment;
    std::vector<RoleSettings> settings;  // sorted by database
};

struct ColumnDescriptor {
    std::int16_t number = 0;  // pg_attribute.attnum: 1, 2, ...; never reused within a table
    std::string name;
    Type type;
    bool not_null =
        false;  // no row has NULL, because the column has a validated NOT NULL constraint
    bool dropped = false;
    // pg_attribute.attidentity: 'a' ALWAYS, 'd' BY DEFAULT, 0 if not an identity column
    char identity = 0;
    // 's' (stored) or 'v' (virtual) for a generated column, whose expression is `default_value`; otherwise 0
    char generated = 0;
    Oid default_oid = kInvalidOid;
    StoredTree default_value;
    /// The column's value (value_bytes.h) in rows that were written before the column was added. nullopt means NULL.
    std::optional<std::string> missing_value;
    std::optional<Acl> acl;  // column privileges, which add to those in the table's ACL
    std::string comment;
    std::int16_t statistics_target = -1;    // pg_attribute.attstattarget; -1: the default
    char storage = 0;                       // pg_attribute.attstorage; 0: the type's default
    char compression = 0;                   // pg_attribute.attcompression
    bool is_local = true;                   // false if the column is only inherited
    std::string collation = {};             // Collation::name; empty means the type's default
    std::vector<std::string> options = {};  // n_distinct and n_distinct_inherited, as "name=value"
    std::vector<std::string> foreign_options = {};  // OPTIONS of a foreign table's column
};

/// A key column of an index or a partition key.
struct IndexColumn {
    std::int16_t number = 0;  // attnum; 0 for an expression
    StoredTree expression;
    Type type;
    bool descending = false;
    bool nulls_first = false;
    // Operator class name, for an inverted index. Empty means the type's default.
    std::string operator_class;
    std::string collation = {};  // the collation named in the definition, if any

    /// How a value is represented in index entries; see key_forms.h.
    enum class Form : std::uint8_t {
        kPlain,     ///< the value, in its type's order; strings are ordered bytewise
        kCollated,  ///< the ICU sort key of `sort_collation`, and then the value
        kSpatial,   ///< the value's bounding interval or box, as a SpatialKey
        kTerms,     ///< the value's terms: a GiST index that is stored as an inverted index
        /// The value's comparison key under a nondeterministic collation. `sort_collation` is a KeyRule.
        kComparisonKey,
        /// Only whether the value is NULL, because a user-defined function compares the values. `sort_collation` is the
        /// collation of that function's arguments.
        kOpaque,
    };
    Form form = Form::kPlain;
    std::string sort_collation = {}, collation_version = {};
    std::optional<std::int16_t> statistics_target = {};  // of an expression; nullopt: the default
    /// The user-defined operator class or a built_in_class() with another order than the type's, if any, and
    /// for a hash partition key its support function 2.
    Oid user_class = kInvalidOid, hash_function = kInvalidOid;
};

struct IndexDescriptor {
    Oid oid = kInvalidOid;
    IndexId storage = 0;
    std::string name;
    bool unique = false;  // enforced immediately; false for a deferrable constraint
    bool primary = false;
    bool nulls_not_distinct = false;
    Oid constraint = kInvalidOid;  // the constraint that the index enforces, if any
    std::vector<IndexColumn> columns;
    std::vector<std::int16_t> included;
    /// The pg_attribute names of `columns` and `included`, which do not change when a table column is renamed. If
    /// empty, the current column names apply; see index_attribute_names().
    std::vector<std::string> attribute_names;
    /// Whether index entries store the values of the INCLUDE columns (`included`). Always false for a primary key, even
    /// during REINDEX.
    bool stores_included = false;
    StoredTree predicate;
    std::vector<std::string> options;  // WITH (...), "name=value"
    std::string comment;
    std::string method = "btree";  // see index_methods.h
    /// pg_index.indisvalid. False while CREATE INDEX CONCURRENTLY builds the index, and after that has failed. Writers
    /// maintain an invalid index, but queries do not read it.
    bool valid = true;
    Oid parent = kInvalidOid;      // the partitioned index that this index is a partition of
    bool clustered = false;        // CLUSTER uses this index when none is specified
    Oid tablespace = kInvalidOid;  // kInvalidOid: that of the database
    /// True if the transaction's snapshot is older than the index's entries, so that the transaction cannot use the
    /// index. Not persisted.
    bool too_new = false;
};

struct ConstraintDescriptor {
    Oid oid = kInvalidOid;
    std::string name;
    /// pg_constraint.contype: c check, f foreign key, n not null, p primary key, u unique, x exclusion
    char kind = 'c';
    std::vector<std::int16_t> columns;
    StoredTree check;
    Oid index = kInvalidOid;
    bool no_inherit = false;
    bool validated = true;
    // Foreign keys only:
    Oid referenced_table = kInvalidOid;
    std::vector<std::int16_t> referenced_columns;
    char match_type = 's';  // pg_constraint.confmatchtype: s simple, f full
    char on_update = 'a';   // a no action, r restrict, c cascade, n set null, d set default
    char on_delete = 'a';
    // The columns that ON DELETE SET NULL or SET DEFAULT changes. Empty means all referencing columns.
    std::vector<std::int16_t> set_columns;
    bool deferrable = false;
    bool deferred = false;
    std::string comment;
    bool is_local = true;  // false if the constraint is only inherited
    // For a key or foreign key of a partition: the partitioned table's constraint that it derives from.
    Oid parent = kInvalidOid;
    /// One operator per index column, for an exclusion constraint that is not equivalent to a unique key.
    std::vector<std::string> operators = {};
    /// True for a temporal key (WITHOUT OVERLAPS), which also has `operators`, and for a temporal foreign key (PERIOD).
    /// The last of `columns` is then a range or multirange.
    bool has_period = false;
    bool not_enforced = false;  // NOT ENFORCED, which implies that `validated` is false

    /// Returns whether the constraint is checked after the statement instead of by a unique index. True for deferrable
    /// keys and for exclusion constraints with `operators`.
    bool is_checked_after_statement() const {
        return ((kind == 'p' || kind == 'u') && deferrable) || !operators.empty();
    }
    /// Returns whether child tables inherit the constraint.
    bool is_inheritable() const { return (kind == 'c' || kind == 'n') && !no_inherit; }
};

struct TriggerDescriptor {
    static constexpr Oid kCatalog = 2620;  // pg_trigger
    static constexpr std::string_view kWords = "trigger";
    static constexpr std::uint8_t kInsert = 1, kDelete = 2, kUpdate = 4, kTruncate = 8;

    Oid oid = kInvalidOid;
    std::string name;
    Oid function = kInvalidOid;
    char timing = 'b';  // b before, a after, i instead of
    bool each_row = false;
    std::uint8_t events = 0;
    std::vector<std::int16_t> columns;  // the columns listed in UPDATE OF
    StoredTree when;
    std::vector<std::string> arguments;
    std::string old_table, new_table;  // transition table names (REFERENCING)
    char enabled = 'O';  // pg_trigger.tgenabled: O origin, D disabled, R replica, A always
    Oid constraint = kInvalidOid;  // set by CREATE CONSTRAINT TRIGGER
    Oid referenced_table = kInvalidOid;
    bool deferrable = false;
    bool deferred = false;
    std::string comment;
    Oid parent = kInvalidOid;  // the partitioned table's trigger that this one was cloned from

    bool has_transition_table() const { return !old_table.empty() || !new_table.empty(); }
};

/// A row-level security policy: which rows the given roles may read and write.
struct PolicyDescriptor {
    static constexpr Oid kCatalog = 3256;  // pg_policy
    static constexpr std::string_view kWords = "policy";

    Oid oid = kInvalidOid;
    std::string name;
    // pg_policy.polcmd (r select, a insert, w update, d delete, * all), or kMaskCommand
    char command = '*';
    bool permissive = true;
    std::vector<Oid> roles;  // empty: PUBLIC
    StoredTree visible;      // the USING expression
    StoredTree writable;     // the WITH CHECK expression
    std::string comment;
};

/// A rewrite rule, defined by CREATE RULE.
struct RuleDescriptor {
    static constexpr Oid kCatalog = 2618;  // pg_rewrite
    static constexpr std::string_view kWords = "rule";

    Oid oid = kInvalidOid;
    std::string name;
    std::uint8_t event = 0;  // one of the event bits of TriggerDescriptor
    bool instead = false;
    char enabled = 'O';  // same values as TriggerDescriptor::enabled
    StoredTree condition;
    std::vector<StoredTree> actions;
    std::string comment;

    /// Returns whether this is an unconditional INSTEAD rule, which replaces the statement entirely.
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
    /// Identifies the sequence's stored state. A restart that must roll back with its transaction starts a new
    /// generation.
    std::uint32_t generation = 0;
    /// The first value of this generation after ALTER SEQUENCE ... RESTART. nullopt means `start`.
    std::optional<std::int64_t> restart;
    /// The column that owns the sequence (serial or identity), if any.
    Oid owner_table = kInvalidOid;
    std::int16_t owner_column = 0;
    bool is_identity = false;
};

/// How a table's rows are spread over shards.
struct Sharding {
    /// Identifies the hash function that maps a row's key to one of 65536 hash slots (storage/encoding/key_slot.h). 0
    /// means no hashing: rows are stored in key order.
    std::uint8_t slot_hash = 0;
    /// The number of leading primary key columns that are hashed. 0 means the whole key.
    std::uint8_t hash_columns = 0;
    /// The number of shards that the table's hash slots are divided into. 0 if unspecified.
    std::uint16_t shards = 0;
    /// The table that this one is colocated with, meaning that they share Raft groups. kInvalidOid if there is none.
    Oid colocated_with = kInvalidOid;

    bool is_hashed() const { return slot_hash != 0; }
    bool operator==(const Sharding&) const = default;
};

/// The state of an online table rewrite, in which ALTER TABLE copies the rows while other transactions write to the
/// table.
struct RowCopy {
    /// The key prefix of the journal, in which writers record the key of every row they change.
    IndexId journal = 0;
    /// The key prefixes of the new rows and of the rewrite's other data. All are dropped if the rewrite is abandoned.
    std::vector<IndexId> storages;
};

/// The PARTITION BY clause of a partitioned table.
struct PartitionKey {
    char strategy = 'r';  // pg_partitioned_table.partstrat: l list, r range, h hash
    std::vector<IndexColumn> columns;
};

/// One value in a partition's FOR VALUES clause.
struct BoundValue {
    /// Declared in sort order. kNull occurs only in list partitions.
    enum class Kind : std::uint8_t { kMinimum, kValue, kMaximum, kNull };
    Kind kind = Kind::kValue;
    std::string bytes;  // for kValue: the value, encoded by value_bytes()
};

/// The FOR VALUES clause of a partition: which rows of the parent it holds.
struct PartitionBound {
    bool is_default = false;
    std::vector<BoundValue> values;  // the IN list, or the FROM bound of a range
    std::vector<BoundValue> upper;   // the TO bound of a range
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

struct SystemColumnAcl {
    std::int16_t number = 0;  // the attnum, which is negative
    Acl acl;
};

/// The definition of a table, view, materialized view, sequence or foreign table.
struct RelationDescriptor : ObjectHead {
    RelationKind kind = RelationKind::kTable;
    Oid row_type = kInvalidOid;
    Oid row_array = kInvalidOid;            // the array type of `row_type`
    std::vector<ColumnDescriptor> columns;  // in attnum order, dropped ones included
    std::vector<IndexDescriptor> indexes;   // the primary key's index first
    std::vector<ConstraintDescriptor> constraints;
    std::vector<TriggerDescriptor> triggers;  // sorted by name, which is the firing order
    std::vector<PolicyDescriptor> policies;   // sorted by name
    std::vector<RuleDescriptor> rules;        // sorted by name, which is the firing order
    bool row_security = false;                // row-level security is enabled
    bool forces_row_security = false;         // policies also apply to the table's owner
    std::vector<std::string> options;         // WITH (...), "name=value"
    /// ttl_expiration_expression: the time at which a row expires. Null if rows never expire.
    StoredTree expiry;
    /// The key prefix of the rows. Rows are keyed by the primary key that the table had when it was created, or
    /// otherwise by a hidden ascending row ID.
    IndexId storage = 0;
    std::vector<std::int16_t> key_columns;  // empty: keyed by the hidden row ID
    /// The key prefix of the chunks of large documents (executor/overflow). 0 means that all documents are stored
    /// inline.
    IndexId overflow = 0;
    Sharding sharding;
    std::optional<RowCopy> copy;  ///< set while an online ALTER TABLE rewrite is copying the rows
    /// True if the rows were written by an online ALTER TABLE rewrite, which commits them before the table switches to
    /// the new copy. A snapshot from before the switch sees only some of them.
    bool was_copied = false;
    /// True if the transaction's snapshot predates the end of the table's online rewrite, and so would miss rows (see
    /// `was_copied`). Not persisted.
    bool too_new = false;
    static constexpr std::uint16_t kAllReplicas = UINT16_MAX;
    std::uint16_t replicas = 0;  ///< the replication factor, kAllReplicas, or 0 for the default
    /// Labels that the nodes holding the rows must have, such as "region=eu". Empty allows any node.
    std::string placement;
    StoredTree query;  ///< the defining query of a view or materialized view
    /// False for a materialized view whose query has not been run (WITH NO DATA).
    bool populated = true;
    std::optional<SequenceDescriptor> sequence;
    bool temporary = false;
    char on_commit = 'p';  // for a temporary table: p preserve rows, d delete rows, c drop
    /// Set by DISABLE TRIGGER ALL. Changes to the table's rows then skip foreign key checks and actions.
    bool triggers_disabled = false;
    /// The attnum for the next added column. A column added after a row was written is "missing" in that row; see
    /// ColumnDescriptor::missing_value.
    std::int16_t next_column = 1;
    /// The inheritance parents. The table has their columns and CHECK constraints, matched by name, and scans of a
    /// parent include its rows.
    std::vector<Oid> parents;
    Oid server = kInvalidOid;  // For a foreign table: its server, to which `options` then apply.
    /// Set for a partitioned table. Its own storage stays empty, and its children are its partitions.
    std::optional<PartitionKey> partition_key;
    std::optional<PartitionBound> partition_bound;  // set for a partition, which has one parent
    /// True once DETACH PARTITION ... CONCURRENTLY has begun. Statements on the parent then skip this partition.
    bool detach_pending = false;
    /// True if the transaction's snapshot predates DETACH PARTITION ... CONCURRENTLY, so that this table still counts
    /// as a partition for it. Not persisted.
    bool attached_for_snapshot = false;
    /// pg_class.relreplident (f full, n nothing, i index); 0 for the default.
    char replica_identity = 0;
    Oid identity_index = kInvalidOid;  // of REPLICA IDENTITY USING INDEX; may have been dropped
    Oid of_type = kInvalidOid;         // the composite type of a typed table
    Oid tablespace = kInvalidOid;      // kInvalidOid: that of the database
    bool unlogged = false;             // only shown and dumped: all changes are logged
    Oid access_method = kInvalidOid;   // an AccessMethodDescriptor; kInvalidOid: heap
    /// The privileges granted on system columns such as ctid, sorted by attnum.
    std::vector<SystemColumnAcl> system_column_acls;

    bool has_rows() const {
        return kind == RelationKind::kTable || kind == RelationKind::kMaterializedView;
    }
    bool has_query() const {
        return kind == RelationKind::kView || kind == RelationKind::kMaterializedView;
    }
    /// Returns the distinct key prefixes of the table's rows (first), document chunks and indexes.
    std::vector<IndexId> storages() const;
    /// Returns the value of an entry of `options`, or an empty string if it is not set.
    std::string_view option(std::string_view option_name) const;
    /// Returns the mask of TriggerDescriptor events for which the view has INSTEAD OF triggers.
    std::uint8_t instead_of() const;
    /// Returns the mask of TriggerDescriptor events for which there is an unconditional INSTEAD rule.
    std::uint8_t replaced_by_rules() const;
    /// Returns the column with this name, or null if it does not exist or was dropped.
    const ColumnDescriptor* find_column(std::string_view name) const;
    /// Returns the column with this attnum, even if it was dropped. REQUIRES: `number` is in range.
    const ColumnDescriptor& column(std::int16_t number) const;
    const IndexDescriptor* find_index(Oid oid) const;
    /// Returns the index with this OID, for a change. REQUIRES: the table has it.
    IndexDescriptor& index(Oid index_oid) {
        return *std::ranges::find(indexes, index_oid, &IndexDescriptor::oid);
    }
    const IndexDescriptor* primary_key() const;
    /// Returns the leading key columns that determine a row's hash slot. REQUIRES: the table is hash-sharded.
    std::span<const std::int16_t> hashed_columns() const;
    /// Returns whether the keys of `index` begin with the hash slot of their row, so that each entry can be stored with
    /// its row. True for a B-tree whose key continues after the table's hashed key prefix, in ascending order.
    bool is_colocated(const IndexDescriptor& index) const;
    const ConstraintDescriptor* find_constraint(std::string_view name) const;
    /// Returns the column's NOT NULL constraint, which may be NOT VALID, or null.
    const ConstraintDescriptor* not_null_constraint(std::int16_t column) const;
    /// Returns the constraint that `index` enforces, or null if there is none.
    const ConstraintDescriptor* constraint_of(const IndexDescriptor& index) const;
    /// Returns whether `index` enforces an exclusion constraint.
    bool excludes(const IndexDescriptor& index) const;
};

/// The name prefix of the sessions' temporary schemas. A number follows it.
inline constexpr std::string_view kTemporarySchema = "pg_temp_";

using DatabasePtr = std::shared_ptr<const DatabaseDescriptor>;
using SchemaPtr = std::shared_ptr<const SchemaDescriptor>;
using RolePtr = std::shared_ptr<const RoleDescriptor>;
using RelationPtr = std::shared_ptr<const RelationDescriptor>;

/// Returns whether the table may be stored on only some of the nodes, so that its rows can be remote.
inline bool may_be_remote(const RelationDescriptor& table) {
    return table.replicas != 0 || !table.placement.empty();
}

/// Returns the equivalent of PostgreSQL's relfilenode, which changes when the rows are rewritten.
inline Oid file_node(const RelationDescriptor& relation) {
    return relation.storage != 0 ? relation.storage : relation.oid;
}
/// Returns the relfilenode of an index. A primary key index that shares the storage of the table's rows reports its OID
/// instead.
inline Oid file_node(const IndexDescriptor& index, const RelationDescriptor& table) {
    return index.storage != table.storage ? index.storage : index.oid;
}

}  // namespace aerolith
