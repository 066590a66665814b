#include "replication/views/view_rows.h"

#include "catalog/incremental_view.h"
#include "catalog/time_partitions.h"

namespace aerolith {
namespace {

std::vector<Type> tagged_row_types(const RelationDescriptor& view) {
    std::vector<Type> types;
    for (const ColumnDescriptor& column : view.columns) types.push_back(column.type);
    types.push_back({type_oid::kBytea});
    return types;
}

Chunk without_tag(Chunk rows) {
    rows.columns.pop_back();
    return rows;
}

}  // namespace

ViewRows::ViewRows(const RelationPtr& view, ExecContext& context)
    : view_(view),
      kept_(kept_rows(*view)),
      context_(context),
      writer_(view, context),
      added_(tagged_row_types(*view), context.temp, context.settings.work_mem_bytes) {
    writer_.count_in(context.session.changes);
    writer_.begin_dml(all_read_);
}

bool ViewRows::is_kept(const Chunk& rows, std::size_t row) const {
    if (!kept_) return false;
    const Value bucket = rows.columns[static_cast<std::size_t>(kept_->column) - 1].value(row);
    return !bucket.is_null() && time_of(bucket) < kept_->before;
}

Status ViewRows::clear() {
    Transaction& transaction = context_.transaction;
    TRY(scan_rows(view_, KeySpan::of_prefix(index_prefix(view_->storage)), context_.snapshot,
                  transaction, context_.eval,
                  [&](const Chunk& rows, const std::string_view* keys) -> Status {
                      std::vector<Transaction::RowToLock> locks;
                      for (std::size_t row = 0; row < rows.size; ++row)
                          locks.push_back({keys[row], RowLockMode::kUpdate});
                      transaction.lock_ahead(locks);
                      for (std::size_t row = 0; row < rows.size; ++row) {
                          if (is_kept(rows, row)) continue;
                          TRY(transaction.lock_row(keys[row], RowLockMode::kUpdate));
                          TRY(writer_.erase(keys[row], rows, row));
                      }
                      return {};
                  }));
    const auto cursor = TRY(transaction.scan(
        context_.snapshot, KeySpan::of_prefix(index_prefix(view_state_storage(*view_)))));
    for (KeyValueBatch batch;;) {
        TRY(context_.eval.check_interrupts());
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return {};
        for (std::size_t i = 0; i < batch.size(); ++i) TRY(transaction.erase(batch.key(i)));
    }
}

Result<bool> ViewRows::change_linked(const std::string& link, const RowVisitor& change) {
    Transaction& transaction = context_.transaction;
    TRY(context_.eval.check_interrupts());
    RowBuffer key, row;
    if (!TRY(transaction.get(context_.snapshot, link, key))) return false;
    TRY(transaction.lock_row(key.view(), RowLockMode::kUpdate));
    if (!TRY(transaction.get(context_.snapshot, key.view(), row)))
        return error(SqlState::kDataCorrupted, "a row of incremental view \"{}\" is missing",
                     view_->name);
    KeyValueBatch batch;
    batch.add(key.view(), row.view());
    batch.finish();
    TRY(decode_live(writer_.format(), batch, context_.snapshot, transaction, change));
    return true;
}

Status ViewRows::write(const Chunk& tagged, std::set<std::string>& outdated) {
    const auto added = std::make_shared<Selection>();
    for (std::uint32_t row = 0; row < tagged.size; ++row) {
        if (is_kept(tagged, row)) continue;
        const std::string link(tagged.columns.back().at(row).as<std::string_view>());
        const auto update = [&](const Chunk& old, const std::string_view* key) {
            Chunk one = without_tag(tagged);
            one.select(std::make_shared<Selection>(1, row));
            return writer_.update(*key, old, one, 0);
        };
        if (outdated.erase(link) == 0 || !TRY(change_linked(link, update))) added->push_back(row);
    }
    if (added->empty()) return {};
    Chunk rows = tagged;
    rows.select(added);
    return added_.add(rows);
}

Status ViewRows::erase(const std::string& link) {
    const auto erase_row = [&](const Chunk& old, const std::string_view* key) {
        return writer_.erase(*key, old, 0);
    };
    return TRY(change_linked(link, erase_row)) ? context_.transaction.erase(link) : Status();
}

Status ViewRows::finish() {
    ChunkVisitor inserter([&](const Chunk& tagged) -> Status {
        std::vector<std::string_view> keys;
        TRY(writer_.insert(without_tag(tagged), &keys));
        for (std::size_t row = 0; row < tagged.size; ++row)
            TRY(context_.transaction.put(tagged.columns.back().at(row).as<std::string_view>(),
                                         keys[row], PutKind::kReplace));
        return {};
    });
    TRY(added_.finish());
    TRY(added_.read(inserter, context_.eval));
    return {};
}

}  // namespace aerolith
