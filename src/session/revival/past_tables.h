#pragma once

#include <functional>
#include <optional>

#include "executor/statements/table_rewrite.h"
#include "parser/ast/backup.h"
#include "txn/sequence_source.h"

namespace aerolith {

class Backend;
class Client;

/// Tables as another catalog has them: a backup's, or this database's of some time ago.
struct PastTables {
    CatalogPtr catalog;
    Oid database = kInvalidOid;
    bool is_of_this_cluster = false;   ///< then roles are told by their OIDs, else by their names
    std::vector<RelationPtr> tables;   ///< each once
    std::map<Oid, std::string> names;  ///< of those that were asked for: what they are to be called

    /// With its partitions and children, as far as `is_wanted`. 42809: it is no ordinary table.
    Status add(const RelationPtr& table, const ast::TableAs& asked,
               const std::function<bool(const RelationDescriptor&)>& is_wanted);
    bool has(Oid table) const;
    /// Those that their columns own.
    std::vector<RelationPtr> sequences() const;
    /// What stands for one of their roles now; null: none.
    const RoleDescriptor* role_now(Oid role, const Catalog& now) const;
};

/// What they had.
struct PastContents {
    /// The live columns of a table's own rows.
    std::function<Status(const RelationPtr& table, const RowVisitor& each)> scan;
    /// By the OIDs of the sequences. One that is not here goes on behind the values of its column.
    std::map<Oid, SequenceState> sequences;
};

/// 42804 unless the types of their columns are here, and take all values that they took.
Status check_types_last(const PastTables& past, const Catalog& now);

/// Makes them anew in the session's transaction, under new OIDs, by the statements that anybody would
/// use. A part that cannot be any more (a foreign key, a trigger ...) is left out with a warning.
Status revive_tables(const PastTables& past, const PastContents& contents, Backend& session,
                     Client& client);

/// The schemas in which a name is looked for, in their order.
std::vector<std::string> schemas_to_search(const ast::RelationName& name, Backend& session);

}  // namespace aerolith
