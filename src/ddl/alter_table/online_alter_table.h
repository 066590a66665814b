#pragma once

#include "ddl/alter_table/altered_rows.h"
#include "ddl/alter_table/table_copy.h"
#include "ddl/statement_context.h"
#include "parser/ast/alter_table.h"

namespace aerolith {

/// Returns true if `statement` is eligible to run as an OnlineAlterTable, should it need to rewrite the table.
bool may_alter_online(const ast::AlterTableStatement& statement, const RelationDescriptor& table,
                      StatementContext& context);

/// An online schema change: an ALTER TABLE that rewrites a table but locks it exclusively only briefly. Rows are copied
/// while other transactions read and write them. Writers record their changes in a journal (see RowCopy), which is
/// replayed onto the copy. Finally the table is locked, the remaining changes are applied, and the copy and the new
/// definition are swapped in. Runs as a durable job. REQUIRES: may_alter_online().
class OnlineAlterTable {
  public:
    OnlineAlterTable(const ast::AlterTableStatement& statement, StatementContext& context)
        : statement_(statement), context_(context) {}

    /// Runs the alteration. Returns false, having changed nothing, if it needs no rewrite or cannot be done online.
    Result<bool> run();
    static constexpr std::string_view kJob = "table rewrite";
    /// Continues an interrupted job from its last checkpoint. REQUIRES: `job` was created for this statement.
    Status resume(DurableJob& job);

  private:
    struct Progress {
        // Key prefixes of the copied rows, and of the index that maps source row keys to their copies' keys.
        IndexId storage = 0, places = 0;
        std::string rewritten;  // the encoded descriptor of the copy
        TableCopy::Position position;

        void fields(auto& archive) { archive(storage, places, rewritten, position); }
    };

    Result<bool> plan();
    Status begin_copy();
    /// Continues the copy from the last checkpoint and the state in the table's descriptor. `shape` is the encoded
    /// definition that the table had when the job began, followed by the copy_signature() of its new definition.
    /// Both must be unchanged.
    Status continue_copy(const std::string& shape);
    /// Returns true if a new column gets a sequence, which cannot be used until the statement commits.
    bool makes_sequence() const;
    /// Starts a new change journal and waits until all writers use it.
    Status begin_journal(TableCopy& copy);
    /// Records the copy's storage ids in `storages_`, so that they can be reclaimed after any failure.
    void record_storages();
    Status copy();
    Status copy_and_swap(TableCopy& copy);
    Result<std::size_t> catch_up(TableCopy& copy);
    bool is_ours(const RelationPtr& table) const;
    /// Restarts the transaction and locks the table again after a node failure aborted the transaction.
    Status relock_after_failure();
    Status swap();
    /// Abandons the copy. Ignores errors and cancellation, so that nothing prevents the cleanup.
    void abandon_copy();

    const ast::AlterTableStatement& statement_;
    StatementContext& context_;
    RelationPtr table_;
    std::shared_ptr<const RelationDescriptor> rewritten_;
    NewValues values_;
    RowCopy storages_;
    std::vector<IndexId> journals_;  // the last one is in use
    DurableJob* job_ = nullptr;
    Progress progress_;
};

}  // namespace aerolith
