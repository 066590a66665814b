#include "functions/set/single_row.h"

#include <algorithm>

#include "functions/registry.h"
#include "functions/vectorise.h"
#include "types/record/record.h"

namespace aerolith {

Status row_of_function(Oid oid, EvalContext& context, std::span<const Vector> arguments,
                       std::size_t count, Vector& out) {
    const SetFunctionSpec& spec = *Registry::instance().set(oid)->spec;
    detail::propagate_nulls(arguments, count, out);
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        std::vector<Value> values;
        for (const Vector& argument : arguments) values.push_back(argument.value(row));
        Chunk result;
        for (const auto& [name, type] : spec.columns)
            result.columns.emplace_back(Type{type}, kVectorSize);
        const std::unique_ptr<SetSource> source = TRY(spec.open(context, values));
        TRY(source->next(context, result));
        if (result.size == 0 || std::ranges::all_of(result.columns, [](const Vector& column) {
                return column.is_null(0);
            })) {
            out.set_null(row);
            continue;
        }
        RecordBuilder record(spec.columns.size());
        for (std::size_t at = 0; at < spec.columns.size(); ++at)
            record.add(spec.columns[at].first, result.columns[at], 0);
        out.set(row, Datum::of(record.bytes()));
    }
    return {};
}

}  // namespace aerolith
