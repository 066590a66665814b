#include "features/ivfflat/writer.h"

#include "executor/rows/temporary_writes.h"
#include "features/ivfflat/lists.h"

namespace aerolith::ivf {
namespace {

/// Returns nullopt for NULL, and for a row that does not satisfy the index's predicate.
Result<std::optional<std::string>> indexed_value(const IndexedTable& table,
                                                 const IndexDescriptor& index,
                                                 const IndexedRow& row) {
    using Bytes = std::optional<std::string>;
    const IndexKeys::Values computed = TRY(table.computed.compute(index, row.rows, row.row));
    if (!computed.included) return Bytes();
    const std::int16_t number = index.columns[0].number;
    if (number == 0) {
        const Value& value = computed.values[0];
        return value.is_null() ? Bytes() : Bytes(value.as<std::string_view>());
    }
    const std::vector<std::int16_t>& live = table.format.live_columns();
    const Vector& column = row.rows.columns.begin()[std::ranges::find(live, number) - live.begin()];
    return column.is_null(row.row) ? Bytes() : Bytes(column.at(row.row).as<std::string_view>());
}

class ListWriter final : public IndexWriter {
  public:
    ListWriter(const IndexedTable& table, const IndexDescriptor& index)
        : table_(table), index_(index) {}

    /// The entry of the old value becomes stale.
    Status change(const IndexedRow* before, const IndexedRow* after) override {
        if (!after) return {};
        const std::optional<std::string> value = TRY(indexed_value(table_, index_, *after));
        if (!value) return {};
        if (before && before->key == after->key &&
            value == TRY(indexed_value(table_, index_, *before)))
            return {};
        Transaction& transaction = table_.context.transaction;
        if (!directory_) {
            const Layout layout(index_);
            encoder_.emplace(layout);
            directory_ = TRY(latest_directory(layout, transaction));
        }
        const TemporaryWrites allowed(transaction, table_.format.table());
        return encoder_->insert(after->key.substr(sizeof(IndexId)), *value, directory_->open,
                                table_.context);
    }

  private:
    const IndexedTable table_;
    const IndexDescriptor& index_;
    DirectoryPtr directory_;  // valid while the statement's lock on the table is held
    std::optional<EntryEncoder> encoder_;
};

class ValueConsumer final : public IndexRowConsumer {
  public:
    ValueConsumer(const IndexedTable& table, const IndexDescriptor& index, ValueVisitor visit)
        : table_(table), index_(index), visit_(std::move(visit)) {}

    Status add(const IndexedRow& row) override {
        const std::optional<std::string> value = TRY(indexed_value(table_, index_, row));
        return value ? visit_(row.key.substr(sizeof(IndexId)), *value) : Status();
    }

  private:
    const IndexedTable table_;
    const IndexDescriptor& index_;
    const ValueVisitor visit_;
};

}  // namespace

std::unique_ptr<IndexWriter> make_list_writer(const IndexedTable& table,
                                              const IndexDescriptor& index) {
    return std::make_unique<ListWriter>(table, index);
}

std::unique_ptr<IndexRowConsumer> make_value_consumer(const IndexedTable& table,
                                                      const IndexDescriptor& index,
                                                      ValueVisitor visit) {
    return std::make_unique<ValueConsumer>(table, index, std::move(visit));
}

}  // namespace aerolith::ivf
