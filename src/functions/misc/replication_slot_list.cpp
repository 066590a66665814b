// Functions on logical replication slots and publications. They are implemented in features/logical_decoding/sender.
#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"
#include "functions/set/single_row.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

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

template <FunctionName name>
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
            .open = [](EvalContext& context, std::span<const Value> arguments) {
                return context.open_catalog_rows(name.value, arguments);
            }};
}

constexpr SetFunctionSpec kSlotSets[] = {
    slot_set<"create_slot">(3786,
                            "pg_create_logical_replication_slot(name, name, boolean = false, "
                            "boolean = false) -> record",
                            "Creates a logical replication slot.", kNewSlotColumns),
    slot_set<"create_physical_slot">(
        3779,
        "pg_create_physical_replication_slot(name, boolean = false, boolean = false) -> record",
        "Fails, because physical replication is not supported.", kNewSlotColumns),
    slot_set<"copy_slot">(4222,
                          "pg_copy_logical_replication_slot(name, name, boolean, name) -> record",
                          "Copies a slot with another output plugin.", kNewSlotColumns),
    slot_set<"copy_slot">(4223, "pg_copy_logical_replication_slot(name, name, boolean) -> record",
                          "Copies a slot to a temporary or permanent one.", kNewSlotColumns),
    slot_set<"copy_slot">(4224, "pg_copy_logical_replication_slot(name, name) -> record",
                          "Copies a slot.", kNewSlotColumns),
    slot_set<"advance_slot">(3878, "pg_replication_slot_advance(name, pg_lsn) -> record",
                             "Skips the changes of a slot up to a position.", kAdvancedSlotColumns),
    slot_set<"get_changes">(
        3782,
        "pg_logical_slot_get_changes(name, pg_lsn, integer, variadic text[] = {}) -> setof record",
        "Returns and consumes the changes of a slot.", kTextChangeColumns, Nulls::kCalled),
    slot_set<"get_binary_changes">(3783,
                                   "pg_logical_slot_get_binary_changes(name, pg_lsn, integer, "
                                   "variadic text[] = {}) -> setof record",
                                   "Returns the changes of a slot as bytea, and consumes them.",
                                   kBinaryChangeColumns, Nulls::kCalled),
    slot_set<"peek_changes">(
        3784,
        "pg_logical_slot_peek_changes(name, pg_lsn, integer, variadic text[] = {}) -> setof record",
        "Returns the changes of a slot without consuming them.", kTextChangeColumns,
        Nulls::kCalled),
    slot_set<"peek_binary_changes">(
        3785,
        "pg_logical_slot_peek_binary_changes(name, pg_lsn, integer, variadic text[] = {}) -> setof "
        "record",
        "Returns the changes of a slot as bytea without consuming them.", kBinaryChangeColumns,
        Nulls::kCalled),
    slot_set<"publication_tables">(
        6119, "pg_get_publication_tables(text) -> setof record",
        "Lists the tables of a publication with their column lists and row filters.",
        kPublishedTableColumns, Nulls::kReturnNull, Volatility::kStable),
    {.oid = 15590,
     .signature = "aerolith_changed_rows(oid, text) -> setof record",
     .summary = "Returns the changed rows that a watch is examining.",
     .volatility = Volatility::kVolatile,
     .takes_definitions = true,
     .open =
         [](EvalContext& context, std::span<const Value> arguments) {
             return context.open_catalog_rows("changed_rows", arguments);
         }},
};

/// Returns the scalar form of the single-row function with this OID in kSlotSets.
template <Oid oid>
constexpr FunctionSpec slot_row_function() {
    const SetFunctionSpec& set = *std::ranges::find(kSlotSets, oid, &SetFunctionSpec::oid);
    return volatile_(internal(oid, set.signature, row_kernel<oid>, set.summary));
}

constexpr FunctionSpec kSlotFunctions[] = {
    slot_row_function<3786>(),
    slot_row_function<3779>(),
    slot_row_function<4222>(),
    slot_row_function<4223>(),
    slot_row_function<4224>(),
    slot_row_function<3878>(),
    volatile_(internal(3780, "pg_drop_replication_slot(name) -> void",
                       strict_catalog_kernel<"pg_drop_replication_slot">,
                       "Drops a replication slot.")),
};

}  // namespace

std::span<const FunctionSpec> replication_slot_functions() {
    return kSlotFunctions;
}
std::span<const SetFunctionSpec> replication_slot_set_functions() {
    return kSlotSets;
}

}  // namespace aerolith
