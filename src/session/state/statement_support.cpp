#include "session/state/statement_support.h"

#include "types/array/array.h"

namespace aerolith {

Status require_writable(std::string_view command, CatalogView& session) {
    if (!session.transaction().read_only()) return {};
    return error(SqlState::kReadOnlySqlTransaction, "cannot execute {} in a read-only transaction",
                 command);
}

void warn(Error warning, StatementContext& session) {
    session.notice(std::move(warning).severity(Severity::kWarning).diagnostic());
}

Status send_row(std::span<const Value> values, Client& client) {
    Chunk row{{}, 1};
    for (const Value& value : values) row.columns.push_back(Vector::constant(value));
    return client.send_rows(row, {});
}

Result<Value> parse_typed(std::string_view text, Type type, const FormatSettings& format) {
    const TypeInfo& info = type_info(type.oid);
    std::string bytes;
    const Datum datum = TRY(info.parse(text, type.typmod, format, bytes));
    return Value::from(
        type, info.physical,
        info.physical == Physical::kBytes ? Datum::of<std::string_view>(bytes) : datum);
}

Value text_array(const std::vector<std::string>& texts) {
    ArrayBuilder array(type_oid::kText);
    for (const std::string& text : texts) array.add(Datum::of(std::string_view(text)));
    std::string bytes;
    array.finish(bytes);
    return Value::of<std::string_view>({type_oid::kTextArray}, bytes);
}

SequenceOptions options_of(const SequenceDescriptor& sequence) {
    SequenceOptions options;
    options.start = sequence.restart.value_or(sequence.start);
    options.increment = sequence.increment;
    options.min = sequence.minimum;
    options.max = sequence.maximum;
    options.cycle = sequence.cycle;
    options.cache = sequence.cache;
    return options;
}

}  // namespace aerolith
