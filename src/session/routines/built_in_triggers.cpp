#include "session/routines/built_in_triggers.h"

#include "catalog/trigger_types.h"
#include "functions/full_text/analyzer.h"
#include "types/oid/object_names.h"
#include "types/type_info.h"
#include "types/vector.h"

namespace aerolith {
namespace {

using TriggeredRow = std::optional<std::vector<Value>>;

Result<TriggeredRow> suppress_redundant_update(const TriggerCall& call, EvalContext&) {
    const char* fault = call.operation != "UPDATE"    ? "on update"
                        : call.trigger->timing != 'b' ? "before update"
                        : !call.trigger->each_row     ? "for each row"
                                                      : nullptr;
    if (fault)
        return error(SqlState::kTriggerProtocolViolated,
                     "suppress_redundant_updates_trigger: must be called {}", fault);
    for (std::size_t i = 0; i < call.fields.size(); ++i)
        if (!same_image((*call.old_row)[i], (*call.new_row)[i]) &&
            !call.table->find_column(call.fields[i].name)->generated)
            return TriggeredRow(*call.new_row);
    return TriggeredRow();
}

/// `role` is the word that precedes "column" in the error message, with a trailing space.
Result<std::size_t> field_of_type(const TriggerCall& call, const std::string& name,
                                  std::string_view role, std::initializer_list<Oid> types,
                                  std::string_view type_name) {
    const auto field = std::ranges::find(call.fields, name, &RowTypeField::name);
    if (field == call.fields.end())
        return error(SqlState::kUndefinedColumn, "{}column \"{}\" does not exist", role, name);
    if (std::ranges::count(types, base_type(field->type).oid) == 0)
        return error(SqlState::kDatatypeMismatch, "column \"{}\" is not of {} type", name,
                     type_name);
    return static_cast<std::size_t>(field - call.fields.begin());
}

Result<Oid> configuration_by_name(const TriggerCall& call, EvalContext& eval) {
    const std::string& name = call.trigger->arguments[1];
    if (name.find('.') == name.npos)
        return error(SqlState::kInvalidParameterValue,
                     "text search configuration name \"{}\" must be schema-qualified", name);
    return ObjectNames::of(eval.format())->find(fts::kRegconfig, name);
}

Result<Oid> configuration_by_column(const TriggerCall& call, EvalContext&) {
    const std::string& name = call.trigger->arguments[1];
    const Value& value = (*call.new_row)[TRY(
        field_of_type(call, name, "configuration ", {fts::kRegconfig}, "regconfig"))];
    if (value.is_null())
        return error(SqlState::kNullValueNotAllowed, "configuration column \"{}\" must not be null",
                     name);
    return static_cast<Oid>(value.as<std::int32_t>());
}

/// The trigger's arguments are the tsvector column, the configuration, and the text columns.
template <auto configuration_of>
Result<TriggeredRow> update_tsvector(const TriggerCall& call, EvalContext& eval) {
    const std::vector<std::string>& arguments = call.trigger->arguments;
    const char* fault = !call.trigger->each_row       ? "must be fired for row"
                        : call.trigger->timing != 'b' ? "must be fired BEFORE event"
                        : !call.new_row               ? "must be fired for INSERT or UPDATE"
                        : arguments.size() < 3
                            ? "arguments must be tsvector_field, ts_config, text_field1, ...)"
                            : nullptr;
    if (fault)
        return error(SqlState::kTriggerProtocolViolated, "tsvector_update_trigger: {}", fault);
    const std::size_t target =
        TRY(field_of_type(call, arguments[0], "tsvector ", {fts::kTsVector}, "tsvector"));
    const Oid configuration = TRY(configuration_of(call, eval));
    const fts::Analyzer analyzer(TRY(eval.text_search_configuration(configuration)), eval);
    std::vector<Value> row = *call.new_row;
    fts::TsVector vector;
    bool is_due = !call.old_row;
    int position = 0;
    for (const std::string& name : std::span(arguments).subspan(2)) {
        const Value& text = row[TRY(
            field_of_type(call, name, "", {type_oid::kText, type_oid::kVarchar}, "a character"))];
        is_due |= std::ranges::count(call.updated, call.table->find_column(name)->number) > 0;
        if (!text.is_null()) TRY(analyzer.add(text.as<std::string_view>(), position, vector));
    }
    std::string bytes;
    vector.normalise(fts::kMaxPositionsOfText);
    TRY(vector.encode(bytes));
    if (is_due) row[target] = Value::of<std::string_view>(call.fields[target].type, bytes);
    return TriggeredRow(std::move(row));
}

/// Increments `version` and sets `updated_at`, whatever values the statement assigned to them.
Result<TriggeredRow> advance_document_version(const TriggerCall& call, EvalContext& eval) {
    if (call.operation != "UPDATE" || call.trigger->timing != 'b' || !call.trigger->each_row)
        return Error(SqlState::kTriggerProtocolViolated,
                     "document_version_trigger: must be fired BEFORE UPDATE for each row");
    const std::size_t version =
        TRY(field_of_type(call, "version", "", {type_oid::kInt8}, "bigint"));
    const std::size_t time =
        TRY(field_of_type(call, "updated_at", "", {type_oid::kTimestamptz}, "timestamptz"));
    const Value& old = (*call.old_row)[version];
    const std::int64_t previous = old.is_null() ? 0 : old.as<std::int64_t>();
    if (previous == std::numeric_limits<std::int64_t>::max())
        return Error(SqlState::kNumericValueOutOfRange, "bigint out of range");
    std::vector<Value> row = *call.new_row;
    row[version] = Value::of<std::int64_t>(call.fields[version].type, previous + 1);
    row[time] = Value::of<std::int64_t>(call.fields[time].type, eval.clock_time());
    return TriggeredRow(std::move(row));
}

}  // namespace

BuiltInTrigger find_built_in_trigger(Oid function) {
    constexpr std::pair<Oid, BuiltInTrigger> kBuiltIn[] = {
        {1291, suppress_redundant_update},
        {3752, update_tsvector<configuration_by_name>},
        {3753, update_tsvector<configuration_by_column>},
        {kDocumentVersionTrigger, advance_document_version}};
    for (auto [oid, trigger] : kBuiltIn)
        if (oid == function) return trigger;
    return nullptr;
}

}  // namespace aerolith
