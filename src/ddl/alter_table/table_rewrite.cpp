#include "ddl/alter_table/table_rewrite.h"

#include "catalog/cold_rows.h"
#include "catalog/descriptor_codec.h"
#include "catalog/incremental_view.h"
#include "catalog/key_forms.h"
#include "catalog/routine.h"
#include "ddl/access/disclose.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/bulk/table_job.h"
#include "ddl/indexes/index_build.h"
#include "ddl/sharding/sharding.h"
#include "ddl/sharding/storage_id.h"
#include "executor/overflow/overflow_reader.h"
#include "executor/rows/table_writer.h"

namespace aerolith {

Status decode_live(const TableFormat& format, const KeyValueBatch& rows, const Snapshot& snapshot,
                   Transaction& transaction, const RowVisitor& each,
                   const std::shared_ptr<const void>& loan) {
    std::vector<Type> types;
    for (const std::int16_t number : format.live_columns())
        types.push_back(format.table().column(number).type);
    Chunk stored;
    TRY(format.decode(rows.keys(), rows.values(), rows.size(), format.live_columns(), types, stored,
                      loan));
    OverflowReader values(format, format.live_columns(), transaction);
    TRY(values.read(stored, snapshot, [&](Chunk& some, std::size_t first) -> Result<bool> {
        TRY(each(some, rows.keys() + first));
        return true;
    }));
    return {};
}

static Status scan_cold_rows(const RelationDescriptor& table, EvalContext& eval,
                             const RowVisitor& each) {
    const Value described =
        Value::of<std::string_view>({type_oid::kBytea}, encode_descriptor(table));
    const std::unique_ptr<SetSource> source =
        TRY(open_set(cold_scan_routine().set, eval, {&described, 1}));
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped) source->define_column(column.name, column.type);
    const std::vector<std::string_view> keys(kVectorSize);
    for (;;) {
        Chunk rows;
        TRY(source->next(eval, rows));
        if (rows.size == 0) return {};
        TRY(each(rows, keys.data()));
    }
}

Status scan_rows(const RelationPtr& table, StatementContext& context, const RowVisitor& each) {
    return scan_rows(table, KeySpan::of_prefix(index_prefix(table->storage)), context, each);
}

Status scan_rows(const RelationPtr& table, KeySpan span, StatementContext& context,
                 const RowVisitor& each) {
    const LatestRowsSnapshot newest(context);
    return scan_rows(table, std::move(span), newest.snapshot(), context.transaction(),
                     context.eval(), each);
}

Status scan_rows(const RelationPtr& table, KeySpan span, const Snapshot& snapshot,
                 Transaction& transaction, EvalContext& eval, const RowVisitor& each) {
    if (is_cold(*table) && span.start == index_prefix(table->storage))
        return scan_cold_rows(*table, eval, each);
    const TableFormat format(table);
    auto cursor = TRY(transaction.scan(snapshot, std::move(span)));
    KeyValueBatch batch;
    batch.read_once();
    for (;;) {
        TRY(eval.check_interrupts());
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return {};
        TRY(decode_live(format, batch, snapshot, transaction, each));
    }
}

Status rewrite_table(const RelationPtr& from, const RelationPtr& to, StatementContext& context,
                     const std::function<Result<Chunk>(const Chunk&)>& convert) {
    TRY(expose_rows(to, written_row_expressions(*to, context.catalog()), context));
    const Oid caller = context.current_role();
    const ScopedRoleSwitch owner(to->owner, context);
    std::unique_ptr<ExecContext> exec = context.make_exec_context();
    TableWriter writer(to, *exec);
    writer.begin_load();
    const auto write = [&](const Chunk& rows) -> Status {
        const Chunk converted = TRY([&] {
            const ScopedRoleSwitch author(caller, context, kRestrictedOperation,
                                          ScopedRoleSwitch::SearchPath::kKept);
            return convert(rows);
        }());
        Status inserted = writer.insert(converted);
        if (!inserted.ok()) return as_index_build_error(inserted.take_error(), *to, context);
        return {};
    };
    TRY(run_as_table_job("ALTER TABLE", from->name, *from, context, [&](Job& job) {
        return scan_rows(from, context, [&](const Chunk& rows, const std::string_view*) -> Status {
            TRY(write(rows));
            job.advance(rows.size);
            return {};
        });
    }));
    TRY(writer.end_load());
    drop_storage(*from, context);
    return {};
}

Status rewrite_in_order(const RelationPtr& from, const IndexDescriptor& order,
                        const RelationPtr& to, StatementContext& context) {
    TRY(expose_rows(to, index_row_expressions(*to), context));
    Transaction& transaction = context.transaction();
    std::unique_ptr<ExecContext> exec = context.make_exec_context();
    TableWriter writer(to, *exec);
    writer.begin_load();
    const LatestRowsSnapshot newest(context);
    const TableFormat format(from);
    auto cursor =
        TRY(transaction.scan(newest.snapshot(), KeySpan::of_prefix(index_prefix(order.storage))));
    constexpr std::size_t kRowsAtOnce = 64;  // rows may be large
    KeyValueBatch entries, rows;
    RowBuffer row;
    TRY(run_as_table_job("CLUSTER", from->name, *from, context, [&](Job& job) -> Status {
        for (;;) {
            TRY(context.eval().check_interrupts());
            TRY(cursor->next(entries, kRowsAtOnce));
            if (entries.empty()) return {};
            rows.clear();
            for (std::size_t i = 0; i < entries.size(); ++i) {
                const std::string key = TRY(format.row_key_of(entries.key(i), entries.value(i)));
                if (!TRY(transaction.get(newest.snapshot(), key, row)))
                    return error(SqlState::kIndexCorrupted,
                                 "index \"{}\" has an entry for a row that does not exist",
                                 order.name)
                        .hint("Please REINDEX it.");
                rows.add(key, row.view());
            }
            rows.finish();
            TRY(decode_live(format, rows, newest.snapshot(), transaction,
                            [&](const Chunk& some, const auto*) { return writer.insert(some); }));
            job.advance(entries.size());
        }
    }));
    TRY(writer.end_load());
    drop_storage(*from, context);
    return {};
}

Result<bool> ensure_overflow_storage(RelationDescriptor& table, StatementContext& context) {
    const auto is_large = [](const ColumnDescriptor& column) {
        return !column.dropped && may_be_large(column.type);
    };
    if (table.overflow != 0 || !table.has_rows() || table.partition_key ||
        std::ranges::none_of(table.columns, is_large))
        return false;
    table.overflow = TRY(new_storage_id(table, context));
    return true;
}

Status allocate_new_storage(RelationDescriptor& table, StatementContext& context) {
    IndexId old = table.storage;
    table.storage = TRY(new_storage_id(table, context));
    for (IndexDescriptor& index : table.indexes) {
        index.storage = index.storage == old ? table.storage : TRY(new_storage_id(table, context));
        refresh_collation_versions(index);
    }
    for (ColumnDescriptor& column : table.columns)
        if (column.dropped) column.storage = 'p';  // the new rows have NULL there
    table.overflow = 0;
    TRY(ensure_overflow_storage(table, context));
    if (view_state_storage(table) != 0)
        set_view_state_storage(table, TRY(new_storage_id(table, context)));
    set_cold_rows(table, nullptr);
    table.copy.reset();
    table.was_copied = false;
    return shard_rewritten_table(table, old, context);
}

Status drop_column_statistics(Oid table, std::int16_t column, StatementContext& context) {
    const TableStatisticsPtr known = context.catalog().statistics(table);
    if (!known) return {};
    TableStatistics others = *known;
    others.columns.erase(column);
    // The values of an expression can have the column's old type.
    others.expressions.clear();
    std::erase_if(others.groups, [&](const auto& entry) {
        return !entry.second.expression_numbers.empty() ||
               std::ranges::count(entry.second.columns, column) > 0;
    });
    return context.store().put(table, others);
}

}  // namespace aerolith
