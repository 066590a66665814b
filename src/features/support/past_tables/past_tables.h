#pragma once

#include <functional>
#include <optional>

#include "ddl/alter_table/table_rewrite.h"
#include "parser/ast/backup.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

class CatalogView;
class SessionContext;
class SessionTransaction;
class UtilityRunner;

/// A set of tables to recreate, as defined in the catalog of a backup or in an earlier version of this database's
/// catalog.
struct PastTables {
    CatalogPtr catalog;
    Oid database = kInvalidOid;
    bool is_of_this_cluster = false;  ///< match roles by OID if true, by name if false
    std::vector<RelationPtr> tables;  ///< without duplicates
    /// New names of the explicitly requested tables, by their OID in `catalog`.
    std::map<Oid, std::string> names;

    /// Adds `table`, under the name that `asked` gives it, and those of its partitions and child tables that
    /// `is_wanted` accepts. Fails with 42809 if it is not an ordinary table, and with 42P07 if it was already
    /// requested.
    Status add(const RelationPtr& table, const ast::TableAs& asked,
               const std::function<bool(const RelationDescriptor&)>& is_wanted);
    bool has(Oid table) const;
    /// Returns the sequences owned by columns of the tables.
    std::vector<RelationPtr> sequences() const;
    /// Returns the role in `now` that corresponds to `role` of the past catalog, or nullptr if there is none.
    const RoleDescriptor* role_now(Oid role, const Catalog& now) const;
};

/// The source of the rows and sequence values of PastTables.
struct PastContents {
    /// Scans a table's own rows, without those of its children. Dropped columns are omitted.
    std::function<Status(const RelationPtr& table, const RowVisitor& each)> scan;
    /// Sequence states by OID. A sequence that is missing here continues after the last value in its column.
    std::map<Oid, SequenceState> sequences;
};

/// The columns of a table that take their values from a sequence, whose state is gone.
class SequenceColumns {
  public:
    /// `sequence` must outlive this object. Both relations are in `catalog`.
    SequenceColumns(const RelationDescriptor& sequence, const RelationDescriptor& table,
                    const Catalog& catalog);

    bool empty() const { return positions_.empty(); }
    /// Advances `last`, in the sequence's direction, to the values in `rows`, which have the table's live columns.
    void raise_last(const Chunk& rows, std::optional<std::int64_t>& last) const;

  private:
    const SequenceDescriptor& sequence_;
    std::vector<std::size_t> positions_;
};

/// Returns whether a type of the catalog `then` has the same OID in `now`, and accepts all the values that it accepted.
bool type_lasts(Oid type, const Catalog& then, const Catalog& now);

/// Fails with 42804 unless the type of every column of the tables in `past` still exists in the catalog `now` and
/// accepts all the values that it accepted then.
Status check_types_still_compatible(const PastTables& past, const Catalog& now);

/// Recreates the tables under new OIDs in the session's transaction, from copies of their descriptors, and loads
/// their rows. A foreign key, trigger or similar element that cannot be recreated is skipped with a warning.
Status recreate_tables(const PastTables& past, const PastContents& contents,
                       SessionContext& session, SessionTransaction& transaction,
                       UtilityRunner& utilities);

/// Returns the schemas to search for `name`, in order: its own schema if it is qualified, or else the search path.
std::vector<std::string> schemas_to_search(const ast::RelationName& name, CatalogView& session);

}  // namespace aerolith
