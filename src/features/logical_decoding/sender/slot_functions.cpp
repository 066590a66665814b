#include "features/logical_decoding/sender/slot_functions.h"

#include "catalog/publications.h"
#include "catalog/tree_owners.h"
#include "features/logical_decoding/sender/client_slots.h"
#include "functions/set/single_row.h"
#include "functions/set/value_rows.h"
#include "functions/spec.h"
#include "replication/watches/changed_rows.h"
#include "session/session_function.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using SlotRows = Result<std::unique_ptr<SetSource>>;

SlotRows slot_position_row(const AcquiredSlot& slot) {
    PendingRows rows;
    rows.push_back({Value::of<std::string_view>({type_oid::kName}, slot.state().definition.name),
                    Value::of({kSlotLsnType}, static_cast<std::int64_t>(slot.state().confirmed))});
    return listed_rows(std::move(rows));
}

SlotRows call_create_slot(std::span<const Value> arguments, SessionContext& session) {
    if (arguments[3].as<bool>()) return not_supported("two-phase decoding");
    return slot_position_row(*TRY(create_client_slot(arguments[0].as<std::string_view>(),
                                                     arguments[1].as<std::string_view>(),
                                                     arguments[2].as<bool>(), session)));
}

SlotRows call_copy_slot(std::span<const Value> arguments, SessionContext& session) {
    std::optional<bool> temporary;
    std::optional<std::string_view> plugin;
    if (arguments.size() > 2) temporary = arguments[2].as<bool>();
    if (arguments.size() > 3) plugin = arguments[3].as<std::string_view>();
    return slot_position_row(
        *TRY(copy_client_slot(arguments[0].as<std::string_view>(),
                              arguments[1].as<std::string_view>(), plugin, temporary, session)));
}

SlotRows call_advance_slot(std::span<const Value> arguments, SessionContext& session) {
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

SlotRows call_publication_tables(std::span<const Value> arguments, CatalogView& session) {
    const auto name = arguments[0].as<std::string_view>();
    const Catalog& catalog = session.catalog();
    const PublicationDescriptor& publication = *TRY(get_publication(name, catalog));
    PendingRows rows;
    for (const RelationPtr& table : published_tables(publication, catalog)) {
        Value columns = Value::null({type_oid::kInt2Vector}),
              filter = Value::null({type_oid::kPgNodeTree});
        const auto entry = restricting_entry(publication.oid, *table, catalog);
        std::vector<std::int16_t> numbers;
        if (entry) numbers = entry->columns;
        // Subscribers copy a generated column only if it is listed here.
        if (numbers.empty() && publication.generated_columns)
            for (const ColumnDescriptor& column : table->columns)
                if (!column.dropped && (!column.generated || column.generated == 's'))
                    numbers.push_back(column.number);
        if (!numbers.empty()) {
            std::string bytes;
            TRY(type_info(type_oid::kInt2Vector)
                    .parse(fmt::format("{}", fmt::join(numbers, " ")), -1, session.format(),
                           bytes));
            columns = Value::of<std::string_view>(columns.type(), bytes);
        }
        if (entry && entry->filter)
            filter = Value::of<std::string_view>(filter.type(), TreeAddress{entry->oid}.text());
        rows.push_back(
            {Value::of({type_oid::kOid}, static_cast<std::int32_t>(table->oid)), columns, filter});
    }
    return listed_rows(std::move(rows));
}

SlotRows call_create_physical_slot() {
    return no_physical_replication("pg_create_physical_replication_slot");
}

template <bool consumes, bool binary>
SlotRows call_slot_changes(std::span<const Value> arguments, SessionContext& session,
                           SessionTransaction& transaction, SessionFeatures& features) {
    return decode_slot_changes(arguments, consumes, binary, session, transaction, features);
}

SlotRows call_changed_rows(std::span<const Value> arguments, CatalogView& session) {
    return open_changed_rows(arguments, session.catalog());
}

using SlotColumn = std::pair<std::string_view, Oid>;
constexpr Oid kSlotPositionType = 3220;  // pg_lsn

constexpr SlotColumn kNewSlotColumns[] = {{"slot_name", type_oid::kName},
                                          {"lsn", kSlotPositionType}};
constexpr SlotColumn kAdvancedSlotColumns[] = {{"slot_name", type_oid::kName},
                                               {"end_lsn", kSlotPositionType}};
constexpr SlotColumn kTextChangeColumns[] = {
    {"lsn", kSlotPositionType}, {"xid", type_oid::kXid}, {"data", type_oid::kText}};
constexpr SlotColumn kBinaryChangeColumns[] = {
    {"lsn", kSlotPositionType}, {"xid", type_oid::kXid}, {"data", type_oid::kBytea}};
constexpr SlotColumn kPublishedTableColumns[] = {
    {"relid", type_oid::kOid}, {"attrs", type_oid::kInt2Vector}, {"qual", type_oid::kPgNodeTree}};

template <auto call>
constexpr SetFunctionSpec slot_set(Oid oid, std::string_view signature, std::string_view summary,
                                   std::span<const SlotColumn> columns,
                                   Nulls nulls = Nulls::kReturnNull,
                                   Volatility volatility = Volatility::kVolatile) {
    return {.oid = oid,
            .signature = signature,
            .summary = summary,
            .columns = columns,
            .volatility = volatility,
            .nulls = nulls,
            .open = open_in_session<call>};
}

constexpr SetFunctionSpec kSlotSets[] = {
    slot_set<call_create_slot>(3786,
                               "pg_create_logical_replication_slot(name, name, boolean = false, "
                               "boolean = false) -> record",
                               "Creates a logical replication slot.", kNewSlotColumns),
    slot_set<call_create_physical_slot>(
        3779,
        "pg_create_physical_replication_slot(name, boolean = false, boolean = false) -> record",
        "Fails, because physical replication is not supported.", kNewSlotColumns),
    slot_set<call_copy_slot>(
        4222, "pg_copy_logical_replication_slot(name, name, boolean, name) -> record",
        "Copies a slot with another output plugin.", kNewSlotColumns),
    slot_set<call_copy_slot>(4223,
                             "pg_copy_logical_replication_slot(name, name, boolean) -> record",
                             "Copies a slot to a temporary or permanent one.", kNewSlotColumns),
    slot_set<call_copy_slot>(4224, "pg_copy_logical_replication_slot(name, name) -> record",
                             "Copies a slot.", kNewSlotColumns),
    slot_set<call_advance_slot>(3878, "pg_replication_slot_advance(name, pg_lsn) -> record",
                                "Skips the changes of a slot up to a position.",
                                kAdvancedSlotColumns),
    slot_set<call_slot_changes<true, false>>(
        3782,
        "pg_logical_slot_get_changes(name, pg_lsn, integer, variadic text[] = {}) -> setof record",
        "Returns and consumes the changes of a slot.", kTextChangeColumns, Nulls::kCalled),
    slot_set<call_slot_changes<true, true>>(
        3783,
        "pg_logical_slot_get_binary_changes(name, pg_lsn, integer, "
        "variadic text[] = {}) -> setof record",
        "Returns the changes of a slot as bytea, and consumes them.", kBinaryChangeColumns,
        Nulls::kCalled),
    slot_set<call_slot_changes<false, false>>(
        3784,
        "pg_logical_slot_peek_changes(name, pg_lsn, integer, variadic text[] = {}) -> setof record",
        "Returns the changes of a slot without consuming them.", kTextChangeColumns,
        Nulls::kCalled),
    slot_set<call_slot_changes<false, true>>(
        3785,
        "pg_logical_slot_peek_binary_changes(name, pg_lsn, integer, variadic text[] = {}) -> setof "
        "record",
        "Returns the changes of a slot as bytea without consuming them.", kBinaryChangeColumns,
        Nulls::kCalled),
    slot_set<call_publication_tables>(
        6119, "pg_get_publication_tables(text) -> setof record",
        "Lists the tables of a publication with their column lists and row filters.",
        kPublishedTableColumns, Nulls::kReturnNull, Volatility::kStable),
    {.oid = 15590,
     .signature = "aerolith_changed_rows(oid, text) -> setof record",
     .summary = "Returns the changed rows that a watch is examining.",
     .volatility = Volatility::kVolatile,
     .takes_definitions = true,
     .open = open_in_session<call_changed_rows>},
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
    volatile_(internal(3780, "pg_drop_replication_slot(name) -> void",
                       strict_session_kernel<call_drop_slot>, "Drops a replication slot.")),
};

}  // namespace

std::span<const FunctionSpec> replication_slot_calls() {
    return kSlotCalls;
}

std::span<const SetFunctionSpec> replication_slot_sets() {
    return kSlotSets;
}

}  // namespace aerolith
