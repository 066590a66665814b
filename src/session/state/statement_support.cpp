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
