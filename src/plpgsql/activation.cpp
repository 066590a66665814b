#include "common/stop_point.h"
#include "executor/spill/row_spool.h"
#include "plpgsql/program.h"
#include "types/array/array.h"
#include "types/array/array_in_place.h"
#include "types/array/stacked_arrays.h"
#include "types/record/record.h"
#include "types/text/collation.h"
#include "types/type_info.h"

namespace aerolith::plpgsql {

const Shape& Program::shape_of(std::uint32_t record, const std::vector<RowTypeField>& fields,
                               Oid row_type) {
    Variable& variable = variables[record];
    for (const auto& shape : variable.shapes)
        if (shape->row_type == row_type && shape->fields == fields) return *shape;
    variable.shapes.push_back(std::make_unique<Shape>(Shape{fields, slots, row_type}));
    slots = variable.shapes.back()->existence() + 1;
    return *variable.shapes.back();
}

namespace {

Error not_null_violated(const Variable& variable) {
    return error(SqlState::kNullValueNotAllowed,
                 "null value cannot be assigned to variable \"{}\" declared NOT NULL",
                 variable.name);
}

Status report_field_mismatch(FunctionSql& sql) {
    const ExtraChecks checks = sql.extra_checks();
    if (!checks.has(kStrictMultiAssignment)) return {};
    return sql.report(
        kStrictMultiAssignment,
        Error(SqlState::kDatatypeMismatch,
              "number of source and target fields in assignment does not match")
            .detail(fmt::format("strict_multi_assignment check of extra_{} is active.",
                                checks.errors & kStrictMultiAssignment ? "errors" : "warnings"))
            .hint("Make sure the query returns the exact list of columns."));
}

}  // namespace

Row row_of_record(const Value& record) {
    Row row;
    for (const RecordField& field : read_record(record.as<std::string_view>(), record.type().oid)) {
        row.fields.push_back({std::string(field.name), {field.type}});
        row.values.push_back(nullable_value({field.type}, field.is_null, field.value));
    }
    return row;
}

Status Activation::assign(std::uint32_t number, Value value) {
    const Variable& variable = program.variables[number];
    if (variable.is_record) {
        if (value.is_null()) {
            if (variable.not_null) return not_null_violated(variable);
            std::vector<RowTypeField> fields;
            if (variable.type.oid != type_oid::kRecord) fields = variable.shapes.front()->fields;
            return assign_row(number, fields, {});
        }
        const TypeInfo& info = type_info(base_type(value.type()).oid);
        if (info.kind != 'c' && info.oid != type_oid::kRecord)
            return Error(SqlState::kDatatypeMismatch,
                         "cannot assign non-composite value to a record variable");
        Row row = row_of_record(value);
        // A value that was computed before its type changed keeps its own fields.
        const std::vector<RowTypeField>& declared = row_type_fields(info);
        const auto is_same = [](const RowTypeField& a, const RowTypeField& b) {
            return a.name == b.name && base_type(a.type).oid == base_type(b.type).oid;
        };
        if (info.kind == 'c' && std::ranges::equal(declared, row.fields, is_same))
            return assign_row(number, declared, std::move(row.values), info.oid);
        return assign_row(number, row.fields, std::move(row.values));
    }
    if (value.is_null() && variable.not_null) return not_null_violated(variable);
    if (value.type() != variable.type) value = TRY(sql.convert(std::move(value), variable.type));
    value.set_type(variable.type);
    values[variable.slot] = std::move(value);
    return {};
}

Status Activation::assign_row(std::uint32_t record, const std::vector<RowTypeField>& fields,
                              std::vector<Value> row, Oid row_type) {
    const Variable& variable = program.variables[record];
    const bool has_type = variable.type.oid != type_oid::kRecord;
    const Shape& shape =
        has_type ? *variable.shapes.front() : program.shape_of(record, fields, row_type);
    if (!row.empty() && row.size() != shape.fields.size()) TRY(report_field_mismatch(sql));
    if (values.size() < program.slots) values.resize(program.slots);
    for (std::size_t i = 0; i < shape.fields.size(); ++i) {
        const Type type = shape.fields[i].type;
        Value value = i < row.size() ? std::move(row[i]) : Value::null(type);
        if (value.type() != type) value = TRY(sql.convert(std::move(value), type));
        value.set_type(type);
        values[shape.first + i] = std::move(value);
    }
    shapes[record] = &shape;
    const Type boolean{type_oid::kBool};
    values[shape.existence()] = row.empty() ? Value::null(boolean) : Value::boolean(true);
    return check_row(record);
}

/// Checks the domain constraints if the record's type is a domain.
Status Activation::check_row(std::uint32_t record) {
    const Type type = program.variables[record].type;
    const Type base = base_type(type);
    if (base.oid == type.oid) return {};
    Value row = value_of(record);
    row.set_type(base);
    TRY(sql.convert(std::move(row), type));
    return {};
}

std::vector<Value> Activation::row_of(std::uint32_t record) const {
    const Shape* shape = shapes[record];
    if (!shape) return {};
    const auto first = values.begin() + shape->first;
    return {first, first + static_cast<std::ptrdiff_t>(shape->fields.size())};
}

std::string Activation::context_line(const Step* step) const {
    if (!program.is_procedural)
        return fmt::format("SQL function \"{}\"", program.name.substr(0, program.name.rfind('(')));
    if (!step) step = program.body.get();
    return fmt::format("{} function {} line {} {}{}", program.language, program.name, step->line,
                       doing.empty() ? "at " : "", doing.empty() ? step->name() : doing);
}

Type Activation::type_of(std::uint32_t record) const {
    const Type declared = program.variables[record].type;
    return declared.oid == type_oid::kRecord && shapes[record] ? Type{shapes[record]->row_type}
                                                               : declared;
}

Value Activation::value_of(std::uint32_t number) const {
    const Variable& variable = program.variables[number];
    if (!variable.is_record) return values[variable.slot];
    const Shape* shape = shapes[number];
    if (!shape || values[shape->existence()].is_null()) return Value::null(type_of(number));
    RecordBuilder builder(shape->fields.size());
    for (std::size_t i = 0; i < shape->fields.size(); ++i) {
        Value value = values[shape->first + i];
        value.set_type(shape->fields[i].type);
        builder.add(shape->fields[i].name, Vector::constant(value), 0);
    }
    return Value::of<std::string_view>(type_of(number), builder.bytes());
}

Status Place::assign(Activation& function, Value value) const {
    const Variable& target = function.program.variables[variable];
    if (target.is_constant)
        return error(SqlState::kErrorInAssignment, "variable \"{}\" is declared CONSTANT",
                     target.name);
    if (field.empty() && !part) return function.assign(variable, std::move(value));
    std::uint32_t slot = target.slot;
    Type type = target.type;
    if (!field.empty()) {
        const Shape* shape = function.shapes[variable];
        if (!shape || shape->fields.empty())
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "record \"{}\" is not assigned yet", target.name)
                .detail("The tuple structure of a not-yet-assigned record is indeterminate.");
        const auto found = std::ranges::find(shape->fields, field, &RowTypeField::name);
        if (found == shape->fields.end())
            return error(SqlState::kUndefinedColumn, "record \"{}\" has no field \"{}\"",
                         target.name, field);
        slot = shape->first + static_cast<std::uint32_t>(found - shape->fields.begin());
        function.values[shape->existence()] = Value::boolean(true);
        type = found->type;
    }
    const TypeInfo& whole = type_info(type.oid);
    const bool is_plain_array = part && whole.is_array() && type_info(whole.element).kind != 'd';
    if (part && (subscripts.empty() || !is_plain_array))
        return assign_part(function, std::move(value));
    if (subscripts.empty()) {
        if (field.empty()) return function.assign(variable, std::move(value));
        if (value.type() != type) value = TRY(function.sql.convert(std::move(value), type));
        value.set_type(type);
        function.values[slot] = std::move(value);
        return function.check_row(variable);
    }
    const Oid element = whole.element;
    if (subscripts.size() > kMaxArrayDimensions) return too_many_dimensions(subscripts.size());
    std::vector<std::int32_t> places;
    for (const SqlPtr& subscript : subscripts) {
        Value at = TRY(function.sql.convert(TRY(subscript->evaluate(function)), {type_oid::kInt4}));
        if (at.is_null())
            return Error(SqlState::kNullValueNotAllowed,
                         "array subscript in assignment must not be null");
        places.push_back(at.as<std::int32_t>());
    }
    value = TRY(function.sql.convert(std::move(value), {element, type.typmod}));
    if (places.size() == 1 && array_assign_in_place(function.values[slot], places[0], value))
        return {};
    std::string array, changed;
    if (function.values[slot].is_null())
        ArrayBuilder(element).finish(array);
    else
        array = function.values[slot].as<std::string_view>();
    TRY(array_assign(array, places, value, changed));
    function.values[slot] = Value::of<std::string_view>(type, changed);
    return {};
}

Result<bool> Place::assign_element(Activation& function, EmbeddedSql& value) const {
    const Variable& target = function.program.variables[variable];
    if (subscripts.size() != 1 || !field.empty() || target.is_constant || target.is_record ||
        target.type.oid >= kFirstCatalogType)
        return false;
    const TypeInfo& array = type_info(target.type.oid);
    Value element, at;
    return array.is_array() &&
           TRY(value.evaluate_into(function, {array.element, target.type.typmod}, element)) &&
           TRY(subscripts[0]->evaluate_into(function, {type_oid::kInt4}, at)) && !at.is_null() &&
           array_assign_in_place(function.values[target.slot], at.as<std::int32_t>(), element);
}

Status Place::assign_part(Activation& function, Value value) const {
    const Type type = fields_of(*TRY(part->prepare(function)))[0].type;
    value = TRY(function.sql.convert(std::move(value), type));
    TRY(function.assign_row(given, {{"v", type}}, {std::move(value)}));
    Place all;
    all.variable = variable;
    all.field = field;
    return all.assign(function, TRY(changed->evaluate(function)));
}

Status Places::assign(Activation& function, const std::vector<RowTypeField>& fields,
                      std::vector<Value> row) const {
    // A single composite value is treated like the list of its fields.
    const bool is_whole = row.size() == 1 && fields.size() == 1 && fields[0].name.empty();
    if (const TypeInfo* type = is_whole ? find_type(fields[0].type.oid) : nullptr;
        type && !row[0].is_null() && (type->kind == 'c' || type->oid == type_oid::kRecord)) {
        if (is_record) return function.assign(places.front().variable, std::move(row[0]));
        if (places.size() > 1) {
            Row parts = row_of_record(row[0]);
            return assign(function, parts.fields, std::move(parts.values));
        }
    }
    if (is_record) {
        // An empty result assigns a row of NULLs, not a NULL record.
        if (row.empty())
            for (const RowTypeField& field : fields) row.push_back(Value::null(field.type));
        return function.assign_row(places.front().variable, fields, std::move(row));
    }
    if (fields.size() != places.size()) TRY(report_field_mismatch(function.sql));
    for (std::size_t i = 0; i < places.size(); ++i) {
        const Type type = i < fields.size() ? fields[i].type : Type{type_oid::kUnknown};
        Value value = i < row.size() ? std::move(row[i]) : Value::null(type);
        TRY(places[i].assign(function, std::move(value)));
    }
    return {};
}

Result<bool> FirstRows::push(Chunk& chunk) {
    for (std::size_t at = 0; at < chunk.size && rows.size() < max_rows_; ++at)
        rows.push_back(row_of(chunk, at));
    return drains_ || rows.size() < max_rows_;
}

std::vector<RowTypeField> fields_of(const Prepared& prepared) {
    std::vector<RowTypeField> fields;
    fields.reserve(prepared.fields.size());
    for (const ResultField& field : prepared.fields)
        fields.push_back({field.name, field.type, find_collation(field.collation)});
    return fields;
}

}  // namespace aerolith::plpgsql
