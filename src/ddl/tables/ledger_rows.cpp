#include "ddl/tables/ledger_rows.h"

#include "catalog/cold_rows.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/bulk/table_job.h"
#include "executor/rows/ledger_capture.h"
#include "runtime/failpoint.h"
#include "security/digest.h"
#include "security/secure_random.h"

namespace aerolith {
namespace {

bool may_have_new_values(const RelationDescriptor& old, const RelationDescriptor& table) {
    return old.storage != table.storage ||
           std::ranges::any_of(table.columns, [&](const ColumnDescriptor& column) {
               if (column.dropped) return false;
               if (column.number >= old.next_column) return column.missing_value.has_value();
               const ColumnDescriptor& had = old.column(column.number);
               return column.type.oid != had.type.oid ||
                      (column.generated == 'v') != (had.generated == 'v');
           });
}

/// Returns a hash of the first `columns` columns that does not depend on the order of the rows. The secret `key` keeps
/// a caller from choosing other rows with the same sum.
Result<std::array<std::uint64_t, 2>> hash_ledger_rows(const RelationPtr& table, std::size_t columns,
                                                      const Snapshot& snapshot,
                                                      const std::string& key,
                                                      StatementContext& context) {
    RelationDescriptor hashed = *table;
    hashed.columns.resize(columns);
    std::array<std::uint64_t, 2> sum{};
    std::string fields;
    const auto add = [&](const Chunk& rows, const std::string_view*) {
        for (std::size_t row = 0; row < rows.size; ++row) {
            append_ledger_row(hashed, rows, row, fields = key);
            const Digest hash = digest_of(fields);
            for (std::size_t i = 0; i < sum.size(); ++i)
                sum[i] += load_little<std::uint64_t>(hash.data() + i * sizeof sum[i]);
        }
        return Status();
    };
    TRY(scan_rows(table, KeySpan::of_prefix(index_prefix(table->storage)), snapshot,
                  context.transaction(), context.eval(), add));
    return sum;
}

}  // namespace

Status record_ledger_baseline(const RelationPtr& table, StatementContext& context) {
    if (is_cold(*table)) return needs_warm_rows("start a ledger for", *table);
    const std::unique_ptr<ExecContext> exec = context.make_exec_context();
    const LedgerTableId id = ledger_table_id(*table);
    std::string fields;
    const auto record = [&](Job& job, const Chunk& rows, const std::string_view*) -> Status {
        for (std::size_t row = 0; row < rows.size; ++row) {
            fields.clear();
            append_ledger_row(*table, rows, row, fields);
            TRY(record_in_ledger(LedgerKind::kBaseline, id, fields, *exec));
        }
        job.advance(rows.size);
        return failpoint("ledger.rows_recorded", context.cancel_token());
    };
    return run_as_table_job("ledger baseline", table->name, *table, context, [&](Job& job) {
        return scan_rows(table, context, std::bind_front(record, std::ref(job)));
    });
}

Status record_rewritten_rows(const RelationPtr& old, CommandId before, const RelationPtr& table,
                             StatementContext& context) {
    if (!may_have_new_values(*old, *table)) return {};
    {
        const LatestRowsSnapshot newest(context);
        const std::string key = secure_random_bytes(sizeof(Digest));
        const auto had = TRY(hash_ledger_rows(old, old->columns.size(),
                                              {newest.snapshot().timestamp, before}, key, context));
        if (had ==
            TRY(hash_ledger_rows(table, table->columns.size(), newest.snapshot(), key, context)))
            return {};
        if (is_append_only(*table) && had != TRY(hash_ledger_rows(table, old->columns.size(),
                                                                  newest.snapshot(), key, context)))
            return ledger_forbids("change the values of", *table);
    }
    TRY(record_in_ledger(LedgerKind::kReset, ledger_table_id(*table), {},
                         *context.make_exec_context()));
    return record_ledger_baseline(table, context);
}

}  // namespace aerolith
