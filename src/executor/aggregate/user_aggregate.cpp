#include "executor/aggregate/user_aggregate.h"

#include "catalog/internal_aggregates.h"
#include "catalog/native_code.h"
#include "functions/aggregate/hypothetical.h"
#include "planner/bind/aggregate_types.h"
#include "planner/bind/coerce.h"
#include "planner/bind/polymorphic.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Error aggregate_types_mismatch(std::string_view aggregate) {
    return error(SqlState::kDatatypeMismatch,
                 "support functions of aggregate {} do not accept the argument types of this call",
                 aggregate);
}

/// Returns whether the aggregate has a built-in equivalent that accepts the call. A polymorphic aggregate may be
/// declared for more types than its support functions take.
bool fits_equivalent_aggregate(Oid aggregate, const Expr& call, const Catalog& catalog) {
    const RoutinePtr routine = catalog.routines().find(aggregate);
    const AggregateFunction* built_in =
        routine ? equivalent_aggregate(routine->descriptor.aggregate->plain) : nullptr;
    if (!built_in) return false;
    std::vector<Oid> types;
    types.reserve(call.children.size());
    for (const ExprPtr& argument : call.children) types.push_back(argument->type.oid);
    return is_hypothetical_set(*built_in) ||
           result_for_arguments(built_in->signature, types, catalog) == call.type.oid;
}

}  // namespace

struct UserAggregate::State {
    const UserAggregate* aggregate = nullptr;
    bool is_initial = true;
    bool is_null = true;
    Datum datum;
    std::uint64_t rows = 0;
    // Buffer for a variable-length state. It at least doubles when it grows.
    char* room = nullptr;
    std::size_t room_size = 0;

    void set(const Vector& values, std::size_t row, Arena& arena) {
        is_initial = false;
        is_null = values.is_null(row);
        if (is_null) return;
        datum = values.at(row);
        if (values.physical() != Physical::kBytes) return;
        const auto bytes = datum.as<std::string_view>();
        if (bytes.size() > room_size) {
            room_size = std::max(bytes.size(), 2 * room_size);
            room = static_cast<char*>(arena.allocate(room_size));
        }
        std::ranges::copy(bytes, room);
        datum = Datum::of(std::string_view(room, bytes.size()));
    }
};

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): the inner lambdas are only stored
const AggregateSpec UserAggregate::kSpec = [] {
    AggregateSpec spec;
    spec.state_size = sizeof(State);
    spec.skips_nulls = false;
    spec.update = [](EvalContext& eval, std::span<const Vector> arguments, std::size_t count,
                     std::byte* const* states, Arena& arena) -> Status {
        for (std::size_t row = 0; row < count; ++row) {
            State& state = *reinterpret_cast<State*>(states[row]);
            TRY(state.aggregate->add_row(state, arguments, row, eval, arena));
        }
        return {};
    };
    spec.finish = [](EvalContext& eval, const std::byte* bytes, Vector& out, std::size_t row) {
        const State& state = *reinterpret_cast<const State*>(bytes);
        return state.aggregate->finish(state, eval, out, row);
    };
    return spec;
}();

std::shared_ptr<const UserAggregate> UserAggregate::of(const AggregateFunction& function,
                                                       const Expr& call, const ExecContext& context,
                                                       bool prefers_moving) {
    if (function.spec->oid < kFirstUserOid || find_native_aggregate(function.spec->signature))
        return nullptr;
    if (function.spec->update &&
        fits_equivalent_aggregate(function.spec->oid, call, *context.session.catalog))
        return nullptr;
    auto made = std::make_shared<UserAggregate>();
    made->catalog_ = context.session.catalog;
    made->resolved_ = made->resolve(function.spec->oid, call, prefers_moving, context.eval);
    return made;
}

Status UserAggregate::resolve(Oid aggregate, const Expr& call, bool prefers_moving,
                              EvalContext& eval) {
    auto missing = [](Oid oid) {
        return error(SqlState::kUndefinedFunction, "function with OID {} does not exist", oid);
    };
    const RoutinePtr routine = catalog_->routines().find(aggregate);
    if (!routine) return missing(aggregate);
    const AggregateDefinition& definition = *routine->descriptor.aggregate;
    if (definition.plain.state == kInternalStateType)
        return aggregate_types_mismatch(routine->descriptor.name);
    if (prefers_moving && definition.moving.state != kInternalStateType)
        inverse_ = catalog_->function(definition.moving.inverse);
    const AggregateMethod& method = inverse_ ? definition.moving : definition.plain;
    transition_ = catalog_->function(method.transition);
    if (!transition_) return missing(method.transition);
    // An ordered-set aggregate returns its state here; see planner/bind/call/user_ordered_set.h.
    const Oid final = method.ordered_kind ? kInvalidOid : method.final;
    final_ = catalog_->function(final);
    if (!final_ && final != kInvalidOid) return missing(final);

    std::vector<Oid> types;
    types.reserve(call.children.size());
    for (const ExprPtr& argument : call.children) types.push_back(argument->type.oid);
    const Type state{
        method.ordered_kind
            ? call.type.oid
            : resolved_polymorphic_type(method.state, routine->descriptor.input_types(), types)};
    types.insert(types.begin(), state.oid);
    const std::span<const Oid> final_types(types.data(), method.final_extra ? types.size() : 1);
    if (is_polymorphic(state.oid) ||
        result_for_arguments(transition_->signature, types, *catalog_) != state.oid ||
        (inverse_ && result_for_arguments(inverse_->signature, types, *catalog_) != state.oid) ||
        (final_ &&
         result_for_arguments(final_->signature, final_types, *catalog_) != call.type.oid))
        return aggregate_types_mismatch(routine->descriptor.name);
    for (Oid type : final_types.subspan(1))
        final_extras_.push_back(Vector::constant(Value::null({type})));

    physical_ = physical_of_type(state.oid);
    initial_ = Value::null(state);
    if (!method.initial) return {};
    initial_ = TRY(parse_typed(*method.initial, {state.oid}, eval.format()));
    initial_.set_type(state);
    return {};
}

void UserAggregate::initialise(std::byte* state) const {
    (new (state) State)->aggregate = this;
}

Value UserAggregate::value_of(const State& state) const {
    if (state.is_initial) return initial_;
    return state.is_null ? Value::null(initial_.type())
                         : Value::from(initial_.type(), physical_, state.datum);
}

Status UserAggregate::add_row(State& state, std::span<const Vector> arguments, std::size_t row,
                              EvalContext& eval, Arena& arena) const {
    if (!resolved_.ok()) return resolved_.error().clone();
    TRY(eval.check_interrupts());
    if (skips(arguments, row)) return {};
    ++state.rows;
    const Value before = value_of(state);
    if (transition_->spec->nulls == Nulls::kReturnNull && before.is_null()) {
        // The first non-null input becomes the state. The type is checked because the function may have been made
        // strict after the aggregate was created.
        if (state.is_initial && !arguments.empty() &&
            is_binary_coercible(arguments[0].type().oid, before.type().oid, *catalog_))
            state.set(arguments[0], row, arena);
        return {};
    }
    TRY(step(*transition_, state, before, arguments, row, eval, arena));
    if (inverse_ && state.is_null)
        return Error(SqlState::kNullValueNotAllowed,
                     "moving-aggregate transition function must not return null");
    return {};
}

Result<bool> UserAggregate::remove_row(std::byte* bytes, std::span<const Vector> arguments,
                                       std::size_t row, EvalContext& eval, Arena& arena) const {
    State& state = *reinterpret_cast<State*>(bytes);
    TRY(eval.check_interrupts());
    if (skips(arguments, row)) return true;
    // Without rows the state must be the initial one, which the inverse function cannot return if it is NULL.
    if (state.rows <= 1) return false;
    --state.rows;
    TRY(step(*inverse_, state, value_of(state), arguments, row, eval, arena));
    return !state.is_null;
}

bool UserAggregate::skips(std::span<const Vector> arguments, std::size_t row) const {
    return transition_->spec->nulls == Nulls::kReturnNull &&
           std::ranges::any_of(arguments, [&](const Vector& each) { return each.is_null(row); });
}

Status UserAggregate::step(const ScalarFunction& function, State& state, const Value& before,
                           std::span<const Vector> arguments, std::size_t row, EvalContext& eval,
                           Arena& arena) const {
    std::vector<Vector> values{Vector::constant(before)};
    for (const Vector& argument : arguments)
        values.push_back(Vector::constant(argument.value(row)));
    Vector after(before.type(), 1);
    TRY(call_function(function, eval, values, 1, after));
    state.set(after, 0, arena);
    return {};
}

Status UserAggregate::finish(const State& state, EvalContext& eval, Vector& out,
                             std::size_t row) const {
    if (!resolved_.ok()) return resolved_.error().clone();
    Value value = value_of(state);
    if (final_) {
        std::vector<Vector> arguments{Vector::constant(value)};
        arguments.insert(arguments.end(), final_extras_.begin(), final_extras_.end());
        Vector result(out.type(), 1);
        TRY(call_function(*final_, eval, arguments, 1, result));
        value = result.value(0);
    }
    out.set_value(row, value);
    return {};
}

}  // namespace aerolith
