#include "executor/foreign_keys/event_codec.h"

#include "catalog/value_bytes.h"
#include "executor/triggers/row_triggers.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

//   event  = shape(u32) values(key) values(new key), or of a trigger: shape(u32) row(old) row(new)
//   row    = is present(u8) [values]
//   values = count(u32) { Type is null(u8) [size(u32) bytes] }*
static_assert(std::is_trivially_copyable_v<Type>);

void encode_event_values(const std::vector<Value>& values, ByteWriter& writer) {
    writer.put(static_cast<std::uint32_t>(values.size()));
    for (const Value& value : values) {
        append_little(writer.bytes(), value.type());
        writer.put(std::uint8_t{value.is_null()});
        if (!value.is_null()) writer.put(std::string_view(value_bytes(value)));
    }
}

Result<std::vector<Value>> decode_event_values(ByteReader& reader) {
    std::vector<Value> values;
    for (auto count = TRY(reader.get<std::uint32_t>()); count > 0; --count) {
        const auto type = TRY(reader.get<Type>());
        const bool is_null = TRY(reader.get<std::uint8_t>()) != 0;
        values.push_back(is_null ? Value::null(type)
                                 : value_from_bytes(type, TRY(reader.get_string())));
    }
    return values;
}

Result<std::shared_ptr<const Chunk>> decode_event_row(ByteReader& reader) {
    if (TRY(reader.get<std::uint8_t>()) == 0) return std::shared_ptr<const Chunk>();
    Chunk row;
    row.size = 1;
    for (const Value& value : TRY(decode_event_values(reader)))
        row.columns.push_back(Vector::constant(value));
    return std::make_shared<const Chunk>(std::move(row));
}

}  // namespace

std::size_t encoded_value_bytes(const Value& value) {
    const Physical physical = type_info(value.type().oid).physical;
    return physical == Physical::kBytes ? value.as<std::string_view>().size()
                                        : physical_width(physical);
}

std::uint32_t EventCodec::shape_of(const DeferredEvent& event) {
    const TriggerEvent* trigger = as_trigger(event);
    const auto* check = std::get_if<ConstraintEvent>(&event);
    ShapeKey key = trigger
                       ? ShapeKey(std::nullopt, trigger->table.get(), trigger->change.get(),
                                  trigger->caller.get(),
                                  std::uint64_t{trigger->trigger} << 8 | trigger->operation,
                                  trigger->ending, trigger->row)
                       : ShapeKey(check->kind, check->use.table.get(), check->use.referenced.get(),
                                  check->partition.get(), check->use.position, 0, {});
    if (const auto found = numbers_.find(key); found != numbers_.end()) return found->second;
    DeferredEvent shape;
    if (trigger) {
        TriggerEvent without_rows = *trigger;
        without_rows.before = without_rows.after = nullptr;
        without_rows.at = 0;
        shape = std::make_shared<const TriggerEvent>(std::move(without_rows));
    } else {
        shape = ConstraintEvent{check->kind, check->use, {}, {}, check->partition};
    }
    // The number comes last: the codec outlives a statement that runs out of memory here.
    shapes_.push_back(std::move(shape));
    return numbers_[std::move(key)] = static_cast<std::uint32_t>(shapes_.size() - 1);
}

void EventCodec::encode(const DeferredEvent& event, ByteWriter& writer) {
    writer.put(shape_of(event));
    if (const auto* check = std::get_if<ConstraintEvent>(&event)) {
        encode_event_values(check->key, writer);
        encode_event_values(check->new_key, writer);
        return;
    }
    const TriggerEvent& trigger = *as_trigger(event);
    for (const Chunk* rows : {trigger.before.get(), trigger.after.get()}) {
        writer.put(std::uint8_t{rows != nullptr});
        if (rows) encode_event_values(row_of(*rows, trigger.at), writer);
    }
}

Result<DeferredEvent> EventCodec::decode(ByteReader& reader) const {
    DeferredEvent event = shapes_.at(TRY(reader.get<std::uint32_t>()));
    if (auto* check = std::get_if<ConstraintEvent>(&event)) {
        check->key = TRY(decode_event_values(reader));
        check->new_key = TRY(decode_event_values(reader));
        return event;
    }
    TriggerEvent trigger = *as_trigger(event);
    trigger.before = TRY(decode_event_row(reader));
    trigger.after = TRY(decode_event_row(reader));
    event = std::make_shared<const TriggerEvent>(std::move(trigger));
    return event;
}

}  // namespace aerolith
