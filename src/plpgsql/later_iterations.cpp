#include "plpgsql/later_iterations.h"

namespace aerolith::plpgsql {

void LaterIterations::expect(std::size_t count, decltype(LaterRuns::assign) assign) {
    runs_ =
        std::make_unique<LaterRuns>(std::move(assign), 0, std::min(count, LaterRuns::kMaxCount));
    runs_->is_certain = body_.size() == 1 && body_[0]->is_plain_statement();
    function_.later = count > 1 ? runs_.get() : nullptr;
}

void LaterIterations::assign(const Places& targets, std::size_t column, Value value,
                             std::vector<Value>& values) const {
    std::uint32_t slot = 0;
    Type type;
    if (targets.is_record) {
        const Shape* shape = function_.shapes[targets.places[0].variable];
        if (!shape || column >= shape->fields.size()) return;
        slot = shape->first + static_cast<std::uint32_t>(column);
        type = shape->fields[column].type;
    } else {
        if (column >= targets.places.size()) return;
        const Place& place = targets.places[column];
        const Variable& variable = function_.program.variables[place.variable];
        if (variable.is_record || place.part || !place.subscripts.empty()) return;
        slot = variable.slot;
        type = variable.type;
    }
    const auto is_integer = [](Oid oid) {
        return oid == type_oid::kInt4 || oid == type_oid::kInt8;
    };
    if (slot >= values.size()) return;
    if (value.type().oid == type.oid && (type.typmod < 0 || value.type() == type)) {
        values[slot] = std::move(value);
    } else if (is_integer(type.oid) && is_integer(value.type().oid)) {
        Result<Value> converted = function_.sql.convert(std::move(value), type);
        if (converted.ok()) values[slot] = std::move(*converted);
    }
}

}  // namespace aerolith::plpgsql
