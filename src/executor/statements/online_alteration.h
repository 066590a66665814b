#pragma once

#include "executor/statements/altered_rows.h"
#include "executor/statements/statement_context.h"
#include "executor/statements/table_copy.h"
#include "parser/ast/alter_table.h"

namespace aerolith {

/// Whether others should be able to use the table while an ALTER TABLE writes its rows anew, if
/// that is what it does.
bool may_alter_online(const ast::AlterTableStatement& statement, const RelationDescriptor& table,
                      StatementContext& context);

/// An ALTER TABLE that writes a table's rows anew and holds the table for a moment only. The rows
/// are copied while others read and write them; who changes one notes it (see RowCopy), and the
/// copy follows. Then the table is locked for what is left, and gets its new definition with the
/// copy. It is a job that lasts. REQUIRES: may_alter_online().
class OnlineAlteration {
  public:
    OnlineAlteration(const ast::AlterTableStatement& statement, StatementContext& context)
        : statement_(statement), context_(context) {}

    /// false: no row has to be written, or the table has to be locked for it; nothing was done.
    Result<bool> run();
    static constexpr std::string_view kJob = "table rewrite";
    /// REQUIRES: it is of that statement.
    Status resume(LastingJob& job);

  private:
    struct Progress {
        IndexId storage = 0, places = 0;  // of the copy; see TableCopy
        std::string renewed;              // its descriptor
        TableCopy::Position position;

        void fields(auto& archive) { archive(storage, places, renewed, position); }
    };

    Result<bool> plan();
    Status begin_copy();
    /// With the copy as the last checkpoint and the table's descriptor have it.
    Status go_on(const std::string& shape);
    /// For a new column: it gives no values before the statement is done.
    bool makes_sequence() const;
    /// From here on changes are noted there.
    Status begin_journal(TableCopy& copy);
    /// Where the copy takes space, to be found again whatever happens.
    void name_storages();
    Status copy();
    Status copy_and_swap(TableCopy& copy);
    Result<std::size_t> catch_up(TableCopy& copy);
    bool is_ours(const RelationPtr& table) const;
    /// Again what is altered, after the transaction was lost with a node.
    Status take_again();
    Status swap();
    /// Nothing may keep the copy from being taken away.
    void give_up();

    const ast::AlterTableStatement& statement_;
    StatementContext& context_;
    RelationPtr table_;
    std::shared_ptr<const RelationDescriptor> renewed_;
    NewValues values_;
    RowCopy storages_;
    std::vector<IndexId> journals_;  // the last one is in use
    LastingJob* job_ = nullptr;
    Progress progress_;
};

}  // namespace aerolith
