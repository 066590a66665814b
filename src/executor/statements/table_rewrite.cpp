#include "executor/statements/table_rewrite.h"

#include "executor/rows/table_writer.h"
#include "executor/statements/index_build.h"
#include "executor/statements/sharding.h"

namespace aerolith {

Result<Chunk> decode_live(const TableFormat& format, const std::string_view* keys,
                          const std::string_view* rows, std::size_t count) {
    std::vector<Type> types;
    for (const std::int16_t number : format.live_columns())
        types.push_back(format.table().column(number).type);
    Chunk decoded;
    TRY(format.decode(keys, rows, count, format.live_columns(), types, decoded));
    return decoded;
}

Status scan_rows(const RelationPtr& table, StatementContext& context,
                 const std::function<Status(const Chunk&, const std::string_view*)>& each) {
    return scan_rows(table, KeySpan::of_prefix(index_prefix(table->storage)), context, each);
}

Status scan_rows(const RelationPtr& table, KeySpan span, StatementContext& context,
                 const std::function<Status(const Chunk&, const std::string_view*)>& each) {
    const NewestRows newest(context);
    return scan_rows(table, std::move(span), newest.snapshot(), context.transaction(),
                     context.eval(), each);
}

Status scan_rows(const RelationPtr& table, KeySpan span, const Snapshot& snapshot,
                 Transaction& transaction, EvalContext& eval,
                 const std::function<Status(const Chunk&, const std::string_view*)>& each) {
    const TableFormat format(table);
    auto cursor = TRY(transaction.scan(snapshot, std::move(span)));
    KeyValueBatch batch;
    for (;;) {
        TRY(eval.check_interrupts());
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return {};
        const Chunk rows = TRY(decode_live(format, batch.keys(), batch.values(), batch.size()));
        TRY(each(rows, batch.keys()));
    }
}

Status rewrite_table(const RelationPtr& from, const RelationPtr& to, StatementContext& context,
                     const std::function<Result<Chunk>(const Chunk&)>& convert) {
    std::unique_ptr<ExecContext> exec = context.make_exec_context();
    TableWriter writer(to, *exec);
    writer.begin_load();
    TRY(scan_rows(from, context, [&](const Chunk& rows, const std::string_view*) -> Status {
        const Chunk converted = TRY(convert(rows));
        Status inserted = writer.insert(converted);
        if (!inserted.ok()) return while_building(inserted.take_error(), *to, context);
        return {};
    }));
    TRY(writer.end_load());
    drop_storage(*from, context);
    return {};
}

Status rewrite_in_order(const RelationPtr& from, const IndexDescriptor& order,
                        const RelationPtr& to, StatementContext& context) {
    Transaction& transaction = context.transaction();
    std::unique_ptr<ExecContext> exec = context.make_exec_context();
    TableWriter writer(to, *exec);
    writer.begin_load();
    const NewestRows newest(context);
    const TableFormat format(from);
    auto cursor =
        TRY(transaction.scan(newest.snapshot(), KeySpan::of_prefix(index_prefix(order.storage))));
    constexpr std::size_t kRowsAtOnce = 64;  // they may be long
    KeyValueBatch entries;
    for (;;) {
        TRY(context.eval().check_interrupts());
        TRY(cursor->next(entries, kRowsAtOnce));
        if (entries.empty()) break;
        std::vector<std::string> keys(entries.size());
        std::vector<RowBuffer> buffers(entries.size());
        std::vector<std::string_view> key_views, rows;
        for (std::size_t i = 0; i < entries.size(); ++i) {
            keys[i] = TRY(format.row_key_of(entries.key(i), entries.value(i)));
            if (!TRY(transaction.get(newest.snapshot(), keys[i], buffers[i])))
                return error(SqlState::kIndexCorrupted, "index \"{}\" has an entry without a row",
                             order.name)
                    .hint("REINDEX it.");
            key_views.push_back(keys[i]);
            rows.push_back(buffers[i].view());
        }
        TRY(writer.insert(TRY(decode_live(format, key_views.data(), rows.data(), rows.size()))));
    }
    TRY(writer.end_load());
    drop_storage(*from, context);
    return {};
}

void drop_storage(const RelationDescriptor& table, StatementContext& context) {
    Transaction& transaction = context.transaction();
    transaction.drop_index_on_commit(table.storage);
    for (const IndexDescriptor& index : table.indexes) {
        if (index.storage != table.storage) transaction.drop_index_on_commit(index.storage);
    }
    if (!table.copy) return;
    transaction.drop_index_on_commit(table.copy->journal);
    for (const IndexId storage : table.copy->storages) transaction.drop_index_on_commit(storage);
}

Status renew_storage(RelationDescriptor& table, StatementContext& context) {
    IndexId old = table.storage;
    table.storage = TRY(context.new_oid());
    for (IndexDescriptor& index : table.indexes) {
        index.storage = index.storage == old ? table.storage : TRY(context.new_oid());
    }
    table.copy.reset();
    table.was_copied = false;
    return place_renewed_table(table, old, context);
}

}  // namespace aerolith
