#include "extensions/postgis/functions/call.h"

#include "extensions/postgis/formats/formats.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/record/record.h"

namespace aerolith::postgis {

bool Call::skip_missing() {
    const bool is_missing = next_ >= arguments_.size() || arguments_[next_].is_null(row_);
    next_ += is_missing;
    return is_missing;
}

void Call::read(Geometry& value) {
    const bool is_text = arguments_[next_].type().oid == type_oid::kText;
    const auto bytes = take().as<std::string_view>();
    value = is_text ? read_any_text(bytes) : Stored(bytes).decode();
}

void Call::read(Stored& value) {
    value = Stored(take().as<std::string_view>());
}

void Call::read(std::vector<Geometry>& value) {
    const ArrayView array(take().as<std::string_view>());
    for (auto element = array.elements(); element.next();)
        if (!element.is_null())
            value.push_back(Stored(element.datum().as<std::string_view>()).decode());
}

void Call::read(SpatialBox& value) {
    value = load_little<SpatialBox>(take().as<std::string_view>().data());
}

void Call::read(Spheroid& value) {
    value = load_little<Spheroid>(take().as<std::string_view>().data());
}

void Call::set(const Geometry& value) {
    bytes_.clear();
    Stored::encode(value, bytes_);
    set(bytes_);
}

void Call::set(const std::vector<Geometry>& value) {
    set_geometries(value, *out_, row_);
}

void Call::set(const SpatialBox& value) {
    set(std::string_view(reinterpret_cast<const char*>(&value), sizeof value));
}

void Call::set(const Fields& value) {
    RecordBuilder record(value.size());
    for (const auto& [name, field] : value) record.add(name, Vector::constant(field), 0);
    set(record.bytes());
}

Value Call::value_of(const Geometry& geometry) const {
    const auto argument = std::ranges::find(arguments_, Physical::kBytes, &Vector::physical);
    ASSERT(argument != arguments_.end());
    return stored_value(geometry, {base_type(argument->type()).oid});
}

void Call::notice(std::string message) {
    context.notice({.severity = Severity::kNotice,
                    .state = SqlState::kSuccessfulCompletion,
                    .message = std::move(message)});
}

Value stored_value(const Geometry& geometry, Type type) {
    std::string bytes;
    Stored::encode(geometry, bytes);
    return Value::of<std::string_view>(type, bytes);
}

void set_geometries(const std::vector<Geometry>& geometries, Vector& out, std::size_t row) {
    const Oid element = type_info(out.type().oid).element;
    ArrayBuilder array(element);
    for (const Geometry& geometry : geometries) array.add_value(stored_value(geometry, {element}));
    if (array.bytes() > kMaxArrayBytes) fail(array_too_large());
    out.set_value(row, array.to_value(out.type()));
}

Status binding::each_row(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                         Vector& out, std::size_t required, void (*row_function)(Call&, Erased),
                         Erased function) {
    const bool has_nulls =
        detail::propagate_nulls(arguments.first(std::min(required, arguments.size())), count, out);
    return caught([&] {
        Call call(context, arguments, &out);
        for (std::size_t row = 0; row < count; ++row) {
            if (has_nulls && out.is_null(row)) continue;
            stop_point();
            call.move_to(row);
            row_function(call, function);
            if (out.physical() == Physical::kBytes) must(detail::check_vector_memory(out, count));
        }
    });
}

}  // namespace aerolith::postgis
