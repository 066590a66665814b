#include "catalog/partitions.h"
#include "catalog/publications.h"
#include "catalog/tree_owners.h"
#include "features/logical_decoding/sender/client_slots.h"
#include "features/logical_decoding/sender/slot_decoder.h"
#include "functions/function.h"
#include "functions/set/single_row.h"
#include "functions/set/value_rows.h"
#include "functions/spec.h"
#include "runtime/statement_cancel.h"
#include "session/session_function.h"
#include "session/state/session_hooks.h"
#include "session/state/session_transaction.h"
#include "session/state/stream_access.h"
#include "types/array/array.h"
#include "types/text/database_encoding.h"
#include "types/text/utf8.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

SetRows slot_position_row(const AcquiredSlot& slot) {
    PendingRows rows;
    rows.push_back({Value::of<std::string_view>({type_oid::kName}, slot.state().definition.name),
                    lsn_value(slot.state().confirmed)});
    return listed_rows(std::move(rows));
}

SetRows call_create_slot(std::span<const Value> arguments, SessionContext& session) {
    if (arguments[3].as<bool>()) return not_supported("two-phase decoding");
    return slot_position_row(*TRY(create_client_slot(arguments[0].as<std::string_view>(),
                                                     arguments[1].as<std::string_view>(),
                                                     arguments[2].as<bool>(), session)));
}

SetRows call_copy_slot(std::span<const Value> arguments, SessionContext& session) {
    std::optional<bool> temporary;
    std::optional<std::string_view> plugin;
    if (arguments.size() > 2) temporary = arguments[2].as<bool>();
    if (arguments.size() > 3) plugin = arguments[3].as<std::string_view>();
    return slot_position_row(
        *TRY(copy_client_slot(arguments[0].as<std::string_view>(),
                              arguments[1].as<std::string_view>(), plugin, temporary, session)));
}

SetRows call_advance_slot(std::span<const Value> arguments, SessionContext& session) {
    const auto target = static_cast<Lsn>(arguments[1].as<std::int64_t>());
    if (target == 0) return Error(SqlState::kInvalidParameterValue, "invalid target WAL LSN");
    const auto slot = TRY(acquire_client_slot(arguments[0].as<std::string_view>(), session));
    if (target < slot->state().confirmed)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot advance replication slot to {}, minimum is {}", lsn_text(target),
                     lsn_text(slot->state().confirmed));
    TRY(slot->confirm(target));
    return slot_position_row(*slot);
}

Result<Value> call_drop_slot(SessionContext& session, const std::vector<Value>& arguments) {
    TRY(drop_client_slot(arguments[0].as<std::string_view>(), false, session));
    return void_value();
}

Result<std::vector<Value>> published_table_row(const PublicationDescriptor& publication,
                                               const RelationDescriptor& table,
                                               CatalogView& session) {
    Value columns = Value::null({type_oid::kInt2Vector}),
          filter = Value::null({type_oid::kPgNodeTree});
    const auto entry = restricting_entry(publication.oid, table, session.catalog());
    std::vector<std::int16_t> numbers;
    if (entry) numbers = entry->columns;
    if (numbers.empty())
        for (const ColumnDescriptor& column : table.columns)
            if (!column.dropped &&
                (!column.generated || (column.generated == 's' && publication.generated_columns)))
                numbers.push_back(column.number);
    if (!numbers.empty()) {
        std::string bytes;
        TRY(type_info(type_oid::kInt2Vector)
                .parse(fmt::format("{}", fmt::join(numbers, " ")), -1, session.format(), bytes));
        columns = Value::of<std::string_view>(columns.type(), bytes);
    }
    if (entry && entry->filter)
        filter = Value::of<std::string_view>(filter.type(), TreeAddress{entry->oid}.text());
    return std::vector{oid_value(publication.oid), oid_value(table.oid), columns, filter};
}

/// Omits a partition if one of the publications publishes it through an ancestor.
SetRows call_publication_tables(std::span<const Value> arguments, CatalogView& session) {
    const Catalog& catalog = session.catalog();
    std::vector<std::pair<const PublicationDescriptor*, RelationPtr>> published;
    std::set<Oid> listed;
    const ArrayView names(arguments[0].as<std::string_view>());
    for (ArrayView::Cursor name = names.elements(); name.next();) {
        if (name.is_null())
            return Error(SqlState::kNullValueNotAllowed,
                         "null array element not allowed in this context");
        const PublicationDescriptor& publication =
            *TRY(get_publication(name.datum().as<std::string_view>(), catalog));
        for (const RelationPtr& table : published_tables(publication, catalog)) {
            published.emplace_back(&publication, table);
            listed.insert(table->oid);
        }
    }
    PendingRows rows;
    const auto is_listed = [&](const RelationPtr& table) { return listed.contains(table->oid); };
    for (const auto& [publication, table] : published)
        if (std::ranges::count_if(partition_ancestors(table, catalog), is_listed) ==
            1)  // only itself
            rows.push_back(TRY(published_table_row(*publication, *table, session)));
    return listed_rows(std::move(rows));
}

Result<OutputOptions> options_of_array(const Value& array) {
    if (array.is_null())
        return Error(SqlState::kNullValueNotAllowed, "options array must not be null");
    const ArrayView view(array.as<std::string_view>());
    if (view.dimension_count() > 1)
        return Error(SqlState::kFeatureNotSupported, "array must be one-dimensional");
    OutputOptions options;
    for (ArrayView::Cursor element = view.elements(); element.next();) {
        if (element.is_null())
            return Error(SqlState::kFeatureNotSupported, "array must not contain nulls");
        const auto text = element.datum().as<std::string_view>();
        if (options.empty() || options.back().value)
            options.emplace_back().name = text;
        else
            options.back().value = text;
    }
    if (!options.empty() && !options.back().value)
        return Error(SqlState::kFeatureNotSupported, "array must have even number of elements");
    return options;
}

/// Replaces each byte that a text value cannot hold with U+FFFD. Any role can put such bytes in a logical message, so
/// an error would let that role stop the slot.
Result<std::string> output_as_valid_text(std::string_view bytes) {
    std::string text;
    while (!bytes.empty()) {
        TRY(statement_cancel_token().check());
        const std::string_view character = bytes.substr(0, utf8_length(bytes[0]));
        const bool is_valid = check_utf8(character).ok();
        text += is_valid ? character : "\uFFFD";
        bytes.remove_prefix(is_valid ? character.size() : 1);
    }
    return text;
}

/// Stores a plugin's output, and returns it as rows after finish().
class SlotChangeRows final : public OutputSink, public SetSource {
  public:
    SlotChangeRows(std::unique_ptr<CursorRows> rows, bool binary)
        : rows_(std::move(rows)), binary_(binary) {
        for (const Oid type :
             {type_oid::kPgLsn, type_oid::kXid, binary ? type_oid::kBytea : type_oid::kText})
            batch_.columns.emplace_back(Type{type}, kVectorSize);
    }

    Status write(const OutputMessage& message) override {
        std::string_view data = message.data;
        std::string buffer;
        if (!binary_) {
            const Result<std::string_view> text = text_of_database_bytes(data, buffer);
            if (text.ok())
                data = *text;
            else
                data = buffer = TRY(output_as_valid_text(data));
        }
        batch_.columns[0].data<std::int64_t>()[batch_.size] =
            static_cast<std::int64_t>(message.position);
        batch_.columns[1].data<std::int32_t>()[batch_.size] =
            static_cast<std::int32_t>(message.xid);
        batch_.columns[2].set(batch_.size++, Datum::of(data));
        batch_bytes_ += data.size();
        ++count_;
        return batch_.size == kVectorSize || batch_bytes_ >= kVectorBytes ? store_batch()
                                                                          : Status();
    }
    std::int64_t count() const { return count_; }
    Status finish() {
        if (batch_.size > 0) TRY(store_batch());
        return rows_->finish();
    }

    Status next(EvalContext&, Chunk& out) override {
        out.size = 0;
        if (rows_->position() < rows_->size()) out = TRY(rows_->next(kVectorSize));
        return {};
    }

  private:
    Status store_batch() {
        TRY(rows_->add(batch_));
        for (Vector& column : batch_.columns) column.reset();
        batch_.size = batch_bytes_ = 0;
        return {};
    }

    const std::unique_ptr<CursorRows> rows_;
    const bool binary_;
    Chunk batch_;
    std::size_t batch_bytes_ = 0;
    std::int64_t count_ = 0;
};

/// Implements pg_logical_slot_get_changes() and its peeking and binary variants. Decodes all rows before it returns,
/// and spills those beyond work_mem to disk.
template <bool consumes, bool binary>
SetRows call_slot_changes(std::span<const Value> arguments, SessionContext& session,
                          SessionTransaction& transaction) {
    if (arguments[0].is_null())
        return Error(SqlState::kNullValueNotAllowed, "slot name must not be null");
    const Lsn end = arguments[1].is_null() ? 0 : static_cast<Lsn>(arguments[1].as<std::int64_t>());
    const std::int32_t max_rows = arguments[2].is_null() ? 0 : arguments[2].as<std::int32_t>();
    const OutputOptions options = TRY(options_of_array(arguments[3]));
    const auto slot = TRY(acquire_client_slot(arguments[0].as<std::string_view>(), session));
    auto rows = std::make_unique<SlotChangeRows>(session.new_cursor_rows(), binary);
    SlotDecoder decoder(session, transaction);
    TRY(decoder.open(*slot, 0, options, *rows));
    if (!binary && decoder.is_binary())
        return error(
            SqlState::kFeatureNotSupported,
            "logical decoding output plugin \"{}\" produces binary output, but function "
            "\"pg_logical_slot_{}_changes(name,pg_lsn,integer,text[])\" expects textual data",
            slot->state().definition.plugin, consumes ? "get" : "peek");
    Timestamp limit = change_stream(session).resolved();
    if (end != 0) limit = std::min(limit, timestamp_before(end));
    for (std::size_t steps = 1; TRY(decoder.step(limit)); ++steps) {
        if (max_rows != 0 && rows->count() >= max_rows && !decoder.is_in_transaction()) break;
        if (steps % 64 == 0) TRY(session.eval().check_interrupts());
    }
    TRY(rows->finish());
    if (consumes) TRY(slot->confirm(decoder.position()));
    return std::unique_ptr<SetSource>(std::move(rows));
}

SetRows call_create_physical_slot() {
    return no_physical_replication("pg_create_physical_replication_slot");
}

constexpr SetColumn kNewSlotColumns[] = {{"slot_name", type_oid::kName}, {"lsn", type_oid::kPgLsn}};
constexpr SetColumn kAdvancedSlotColumns[] = {{"slot_name", type_oid::kName},
                                              {"end_lsn", type_oid::kPgLsn}};
constexpr SetColumn kTextChangeColumns[] = {
    {"lsn", type_oid::kPgLsn}, {"xid", type_oid::kXid}, {"data", type_oid::kText}};
constexpr SetColumn kBinaryChangeColumns[] = {
    {"lsn", type_oid::kPgLsn}, {"xid", type_oid::kXid}, {"data", type_oid::kBytea}};
constexpr SetColumn kPublishedTableColumns[] = {{"pubid", type_oid::kOid},
                                                {"relid", type_oid::kOid},
                                                {"attrs", type_oid::kInt2Vector},
                                                {"qual", type_oid::kPgNodeTree}};

constexpr SetFunctionSpec kSlotSets[] = {
    session_set<call_create_slot>(3786,
                                  "pg_create_logical_replication_slot(name, name, boolean = false, "
                                  "boolean = false) -> record",
                                  "Creates a logical replication slot.", kNewSlotColumns),
    session_set<call_create_physical_slot>(
        3779,
        "pg_create_physical_replication_slot(name, boolean = false, boolean = false) -> record",
        "Fails, because physical replication is not supported.", kNewSlotColumns),
    session_set<call_copy_slot>(
        4222, "pg_copy_logical_replication_slot(name, name, boolean, name) -> record",
        "Copies a slot with another output plugin.", kNewSlotColumns),
    session_set<call_copy_slot>(4223,
                                "pg_copy_logical_replication_slot(name, name, boolean) -> record",
                                "Copies a slot to a temporary or permanent one.", kNewSlotColumns),
    session_set<call_copy_slot>(4224, "pg_copy_logical_replication_slot(name, name) -> record",
                                "Copies a slot.", kNewSlotColumns),
    session_set<call_advance_slot>(3878, "pg_replication_slot_advance(name, pg_lsn) -> record",
                                   "Skips the changes of a slot up to a position.",
                                   kAdvancedSlotColumns),
    session_set<call_slot_changes<true, false>>(
        3782,
        "pg_logical_slot_get_changes(name, pg_lsn, integer, variadic text[] = {}) -> setof record",
        "Returns and consumes the changes of a slot.", kTextChangeColumns, Volatility::kVolatile,
        Nulls::kCalled),
    session_set<call_slot_changes<true, true>>(
        3783,
        "pg_logical_slot_get_binary_changes(name, pg_lsn, integer, "
        "variadic text[] = {}) -> setof record",
        "Returns the changes of a slot as bytea, and consumes them.", kBinaryChangeColumns,
        Volatility::kVolatile, Nulls::kCalled),
    session_set<call_slot_changes<false, false>>(
        3784,
        "pg_logical_slot_peek_changes(name, pg_lsn, integer, variadic text[] = {}) -> setof record",
        "Returns the changes of a slot without consuming them.", kTextChangeColumns,
        Volatility::kVolatile, Nulls::kCalled),
    session_set<call_slot_changes<false, true>>(
        3785,
        "pg_logical_slot_peek_binary_changes(name, pg_lsn, integer, variadic text[] = {}) -> setof "
        "record",
        "Returns the changes of a slot as bytea without consuming them.", kBinaryChangeColumns,
        Volatility::kVolatile, Nulls::kCalled),
    session_set<call_publication_tables>(
        6119, "pg_get_publication_tables(variadic text[]) -> setof record",
        "Lists the tables of publications with their column lists and row filters.",
        kPublishedTableColumns, Volatility::kStable),
};

/// Returns the scalar form of the single-row function with this OID in kSlotSets.
template <Oid oid>
constexpr FunctionSpec slot_row_function() {
    const SetFunctionSpec& set = *std::ranges::find(kSlotSets, oid, &SetFunctionSpec::oid);
    return volatile_(internal(oid, set.signature, row_kernel<oid>, set.summary));
}

constexpr FunctionSpec kSlotCalls[] = {
    slot_row_function<3786>(),
    slot_row_function<3779>(),
    slot_row_function<4222>(),
    slot_row_function<4223>(),
    slot_row_function<4224>(),
    slot_row_function<3878>(),
    volatile_call<call_drop_slot>(3780, "pg_drop_replication_slot(name) -> void",
                                  "Drops a replication slot."),
};

}  // namespace

std::span<const FunctionSpec> replication_slot_calls() {
    return kSlotCalls;
}

std::span<const SetFunctionSpec> replication_slot_sets() {
    return kSlotSets;
}

}  // namespace aerolith
