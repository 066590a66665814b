#include "replication/watches/changed_rows.h"

#include <atomic>
#include <mutex>

#include "catalog/value_bytes.h"
#include "security/base64.h"
#include "security/secure_random.h"

namespace aerolith {

struct ChangedRows::Shared {
    Oid table = kInvalidOid;
    std::vector<WatchedChangePtr> changes;
    std::vector<std::atomic<bool>> is_omitted;
};

namespace {

struct ChangedRowsRegistry {
    std::mutex mutex;
    std::map<std::string, std::shared_ptr<ChangedRows::Shared>, std::less<>> by_handle;

    static ChangedRowsRegistry& instance() {
        static ChangedRowsRegistry registry;
        return registry;
    }
};

class ChangedRowSource final : public SetSource {
  public:
    ChangedRowSource(RelationPtr table, std::shared_ptr<ChangedRows::Shared> rows)
        : table_(std::move(table)), rows_(std::move(rows)) {
        for (const ColumnDescriptor& column : table_->columns)
            if (!column.dropped) types_.push_back({column.type.oid});
        types_.push_back({type_oid::kOid});
        types_.push_back({type_oid::kInt4});
    }

    void define_column(std::string_view, Type type) override { planned_.push_back(type); }

    Status next(EvalContext&, Chunk& out) override {
        if (planned_ != types_)
            return Error(SqlState::kSerializationFailure,
                         "the watched table was altered concurrently");
        out = {};
        const std::size_t count =
            std::min<std::size_t>(2 * rows_->changes.size() - next_, kVectorSize);
        if (count == 0) return {};
        for (const Type& type : types_) out.columns.emplace_back(type, count);
        for (; next_ < 2 * rows_->changes.size() && out.size < count; ++next_) {
            const WatchedChange& change = *rows_->changes[next_ / 2];
            const std::optional<ChangeRow>& row = next_ % 2 ? change.new_row : change.old_row;
            if (!row) continue;
            if (std::ranges::all_of(table_->columns,
                                    [&](const auto& column) { return fits(*row, column); }))
                append(*row, change.leaf, out);
            else
                rows_->is_omitted[next_ / 2] = true;
        }
        return {};
    }

  private:
    /// A policy must not decide on a guess, so the value of a column that was added later must be certain.
    static bool fits(const ChangeRow& row, const ColumnDescriptor& column) {
        if (column.dropped) return true;
        if (column.number <= std::ssize(row))
            return row[static_cast<std::size_t>(column.number) - 1].type().oid == column.type.oid;
        return column.missing_value || (!column.default_value && !column.not_null);
    }

    void append(const ChangeRow& row, Oid leaf, Chunk& out) const {
        std::size_t position = 0;
        const auto add = [&](const Value& value) {
            out.columns[position++].set_value(out.size, value);
        };
        for (const ColumnDescriptor& column : table_->columns) {
            if (column.dropped) continue;
            if (column.number <= std::ssize(row))
                add(row[static_cast<std::size_t>(column.number) - 1]);
            else
                add(column.missing_value ? value_from_bytes(column.type, *column.missing_value)
                                         : Value::null(column.type));
        }
        add(Value::of({type_oid::kOid}, static_cast<std::int32_t>(leaf)));
        add(Value::int4(static_cast<std::int32_t>(next_)));
        ++out.size;
    }

    const RelationPtr table_;
    const std::shared_ptr<ChangedRows::Shared> rows_;
    std::vector<Type> types_, planned_;
    std::size_t next_ = 0;
};

}  // namespace

ChangedRows::ChangedRows(Oid table, std::vector<WatchedChangePtr> changes)
    : handle_(base64_encode(secure_random_bytes(15))), shared_(std::make_shared<Shared>()) {
    shared_->table = table;
    shared_->is_omitted = std::vector<std::atomic<bool>>(changes.size());
    shared_->changes = std::move(changes);
    ChangedRowsRegistry& registry = ChangedRowsRegistry::instance();
    const std::lock_guard lock(registry.mutex);
    registry.by_handle.emplace(handle_, shared_);
}

ChangedRows::~ChangedRows() {
    ChangedRowsRegistry& registry = ChangedRowsRegistry::instance();
    const std::lock_guard lock(registry.mutex);
    registry.by_handle.erase(handle_);
}

bool ChangedRows::is_reset(std::size_t change) const {
    const WatchedChange& rows = *shared_->changes[change];
    return shared_->is_omitted[change] || (!rows.old_row && !rows.new_row);
}

Result<std::unique_ptr<SetSource>> open_changed_rows(std::span<const Value> arguments,
                                                     const Catalog& catalog) {
    ChangedRowsRegistry& registry = ChangedRowsRegistry::instance();
    const std::lock_guard lock(registry.mutex);
    const auto found = registry.by_handle.find(arguments[1].as<std::string_view>());
    if (found == registry.by_handle.end())
        return Error(SqlState::kInvalidParameterValue, "changed rows can be read only by a watch");
    const RelationPtr table = catalog.relation(static_cast<Oid>(arguments[0].as<std::int32_t>()));
    if (!table || table->oid != found->second->table)
        return Error(SqlState::kUndefinedTable, "the watched table was dropped or renamed");
    return std::unique_ptr<SetSource>(std::make_unique<ChangedRowSource>(table, found->second));
}

}  // namespace aerolith
