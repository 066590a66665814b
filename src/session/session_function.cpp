#include "session/session_function.h"

#include "functions/vectorise.h"

namespace aerolith {

namespace {

class CellRows final : public SetSource {
  public:
    CellRows(SessionCall call, std::span<const Value> arguments)
        : call_(call), arguments_(arguments.begin(), arguments.end()) {}

    Status next(EvalContext& context, Chunk& out) override {
        Backend& session = *TRY(context.session());
        const Value count = TRY(call_(session, arguments_));
        for (out.size = 0; given_ < count.as<std::int64_t>() && out.size < kVectorSize;
             ++given_, ++out.size) {
            std::int64_t number = 0;
            for (Vector& column : out.columns) {
                std::vector<Value> cell = arguments_;
                cell.insert(cell.end(), {Value::int8(given_), Value::int8(number++)});
                const Value value = TRY(call_(session, cell));
                value.is_null() ? column.set_null(out.size) : column.set_value(out.size, value);
            }
        }
        return {};
    }

  private:
    const SessionCall call_;
    const std::vector<Value> arguments_;
    std::int64_t given_ = 0;
};

}  // namespace

Status call_for_each_row(SessionCall call, bool is_strict, EvalContext& context,
                         std::span<const Vector> arguments, std::size_t count, Vector& out) {
    if (is_strict) detail::propagate_nulls(arguments, count, out);
    std::vector<Value> values(arguments.size());
    for (std::size_t row = 0; row < count; ++row) {
        if (is_strict && out.is_null(row)) continue;
        for (std::size_t i = 0; i < arguments.size(); ++i) values[i] = arguments[i].value(row);
        const Value result = TRY(call(*TRY(context.session()), values));
        result.is_null() ? out.set_null(row) : out.set_value(row, result);
    }
    return {};
}

std::unique_ptr<SetSource> cell_rows(SessionCall call, std::span<const Value> arguments) {
    return std::make_unique<CellRows>(call, arguments);
}

}  // namespace aerolith
