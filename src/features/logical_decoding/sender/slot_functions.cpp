#include "features/logical_decoding/sender/slot_functions.h"

#include "catalog/publications.h"
#include "catalog/tree_owners.h"
#include "functions/set/value_rows.h"
#include "session/backend/backend.h"
#include "features/catalog_functions/list.h"
#include "features/logical_decoding/sender/client_slots.h"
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

SlotRows call_create_slot(std::span<const Value> arguments, Backend& session) {
    if (arguments[3].as<bool>()) return not_supported("two-phase decoding");
    return slot_position_row(*TRY(create_client_slot(arguments[0].as<std::string_view>(),
                                                     arguments[1].as<std::string_view>(),
                                                     arguments[2].as<bool>(), session)));
}

SlotRows call_copy_slot(std::span<const Value> arguments, Backend& session) {
    std::optional<bool> temporary;
    std::optional<std::string_view> plugin;
    if (arguments.size() > 2) temporary = arguments[2].as<bool>();
    if (arguments.size() > 3) plugin = arguments[3].as<std::string_view>();
    return slot_position_row(
        *TRY(copy_client_slot(arguments[0].as<std::string_view>(),
                              arguments[1].as<std::string_view>(), plugin, temporary, session)));
}

SlotRows call_advance_slot(std::span<const Value> arguments, Backend& session) {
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

Result<Value> call_drop_slot(Backend& session, const std::vector<Value>& arguments) {
    TRY(drop_client_slot(arguments[0].as<std::string_view>(), false, session));
    return Value::of<std::string_view>({type_oid::kVoid}, "");
}

SlotRows call_publication_tables(std::string_view name, CatalogView& session) {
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

constexpr CatalogFunction kSlotCalls[] = {{"pg_drop_replication_slot", call_drop_slot}};

}  // namespace

SlotRows open_slot_function(std::string_view name, std::span<const Value> arguments,
                            Backend& session) {
    if (name == "create_slot") return call_create_slot(arguments, session);
    if (name == "create_physical_slot")
        return no_physical_replication("pg_create_physical_replication_slot");
    if (name == "copy_slot") return call_copy_slot(arguments, session);
    if (name == "advance_slot") return call_advance_slot(arguments, session);
    if (name == "get_changes") return decode_slot_changes(arguments, true, false, session);
    if (name == "get_binary_changes") return decode_slot_changes(arguments, true, true, session);
    if (name == "peek_changes") return decode_slot_changes(arguments, false, false, session);
    if (name == "peek_binary_changes") return decode_slot_changes(arguments, false, true, session);
    ASSERT(name == "publication_tables");
    return call_publication_tables(arguments[0].as<std::string_view>(), session);
}

std::span<const CatalogFunction> replication_slot_calls() {
    return kSlotCalls;
}

}  // namespace aerolith
