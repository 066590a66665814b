#include "catalog/catalog.h"
#include "catalog/native_code.h"
#include "catalog/routine.h"
#include "functions/registry.h"
#include "planner/fragment/archive.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::size_t kMany = SIZE_MAX;
constexpr SerializableKind kKinds[] = {
    {ExprKind::kConstant, 0, 0},     {ExprKind::kSlot, 0, 0},          {ExprKind::kParameter, 0, 0},
    {ExprKind::kFunction, 0, kMany}, {ExprKind::kAnd, 1, kMany},       {ExprKind::kOr, 1, kMany},
    {ExprKind::kNot, 1, 1},          {ExprKind::kIsNull, 1, 1},        {ExprKind::kIsNotNull, 1, 1},
    {ExprKind::kBooleanTest, 1, 1},  {ExprKind::kDistinct, 1, 1},      {ExprKind::kCase, 3, kMany},
    {ExprKind::kCoalesce, 1, kMany}, {ExprKind::kMinMax, 1, kMany},    {ExprKind::kNullIf, 2, 2},
    {ExprKind::kAnyAll, 2, 2},       {ExprKind::kRelabel, 1, 1},       {ExprKind::kTypmod, 1, 1},
    {ExprKind::kArray, 0, kMany},    {ExprKind::kSubscript, 2, kMany}, {ExprKind::kRow, 0, kMany},
    {ExprKind::kField, 1, 1},        {ExprKind::kAggregate, 0, kMany}, {ExprKind::kInOut, 1, 1},
};

/// Returns whether a value of type `value` has the representation of `wanted`. Pseudo-types accept any type.
bool fits(Oid value, Oid wanted) {
    const TypeInfo& info = type_info(wanted);
    return info.kind == 'p' || info.physical == physical_of_type(value);
}

/// Returns whether the arguments have the number and representation that the function's kernel expects.
bool arguments_fit(const Expr& expr, const Signature& signature) {
    const std::vector<Oid>& wanted = signature.arguments;
    if (signature.variadic_element != kInvalidOid) return expr.children.size() + 1 >= wanted.size();
    if (expr.children.size() != wanted.size()) return false;
    for (std::size_t i = 0; i < wanted.size(); ++i)
        if (!fits(expr.children[i]->type.oid, wanted[i])) return false;
    return true;
}

bool is_equality_of_two(const Expr& expr) {
    return expr.kind == ExprKind::kFunction && expr.children.size() == 2;
}

/// Returns whether an evaluator can safely be built for this node, regardless of the input values.
bool is_sound(const Expr& expr) {
    auto is_boolean = [](const ExprPtr& child) { return child->type.oid == type_oid::kBool; };
    switch (expr.kind) {
        case ExprKind::kFunction: {
            const ScalarFunction& function = *expr.call().function;
            if (function.call_body) return true;  // RoutineBody::evaluate() checks its vectors
            return arguments_fit(expr, function.signature) &&
                   fits(expr.type.oid, function.signature.result);
        }
        case ExprKind::kAnd:
        case ExprKind::kOr:
        case ExprKind::kNot:
            return std::ranges::all_of(expr.children, is_boolean);
        case ExprKind::kBooleanTest:
            return is_boolean(expr.children[0]) &&
                   expr.get<BooleanTestKind>() <= BooleanTestKind::kNotUnknown;
        case ExprKind::kDistinct:
        case ExprKind::kNullIf:
            return is_equality_of_two(*expr.children[0]);
        case ExprKind::kCase:
            return expr.children.size() % 2 == 1;
        case ExprKind::kRelabel:
            return physical_of_type(expr.type.oid) == physical_of_type(expr.children[0]->type.oid);
        case ExprKind::kRow: {
            const auto& row = expr.get<RowCall>();
            const auto fields = static_cast<std::ptrdiff_t>(row.names.size());
            return expr.children.size() == row.names.size() + (row.existence == fields) &&
                   row.existence <= fields;
        }
        case ExprKind::kInOut:
            return type_info(expr.children[0]->type.oid).print && type_info(expr.type.oid).parse;
        case ExprKind::kTypmod:
            return bool(type_info(expr.type.oid).apply_typmod);
        case ExprKind::kAnyAll:
            return type_info(expr.children[1]->type.oid).element != kInvalidOid;
        case ExprKind::kConstant:
            return expr.value().type().oid == expr.type.oid;
        case ExprKind::kAggregate:
            return arguments_fit(expr, expr.get<AggregateCall>().function->signature);
        default:
            return true;
    }
}

/// Returns a hash of the attributes that determine the results of a self-contained routine and can be changed.
std::uint64_t routine_digest(const FunctionDescriptor& function) {
    return std::hash<std::string>()(function.body) + function.strict;
}

/// Writes or reads the kind-specific payload of `expr`. When reading, also creates the payload.
template <class Archive, class Expression>
void serialize_payload(Archive& archive, Expression& expr) {
    auto with = [&]<class T>(auto&& fields) {
        if constexpr (Archive::kReads) expr.payload = T{};
        fields(std::get<T>(expr.payload));
    };
    auto plain = [&](auto& value) { archive(value); };
    switch (expr.kind) {
        case ExprKind::kConstant:
            return with.template operator()<Value>(plain);
        case ExprKind::kSlot:
            return with.template operator()<ColumnId>(plain);
        case ExprKind::kParameter:
            return with.template operator()<ParameterRef>([&](auto& ref) { archive(ref.index); });
        case ExprKind::kFunction:
            return with.template operator()<FunctionCall>([&](auto& call) {
                archive(call.function, call.op, call.is_cast, call.variadic_array);
            });
        case ExprKind::kBooleanTest:
            return with.template operator()<BooleanTestKind>(plain);
        case ExprKind::kMinMax:
        case ExprKind::kTypmod:
        case ExprKind::kSubscript:
            return with.template operator()<bool>(plain);
        case ExprKind::kAnyAll:
            return with.template operator()<AnyAllCall>(
                [&](auto& call) { archive(call.comparison, call.op, call.all); });
        case ExprKind::kRow:
            return with.template operator()<RowCall>([&](auto& row) {
                auto existence = static_cast<std::int64_t>(row.existence);
                archive(row.names, existence);
                if constexpr (Archive::kReads) row.existence = existence;
            });
        case ExprKind::kField:
            return with.template operator()<FieldRef>([&](auto& ref) {
                auto position = static_cast<std::uint32_t>(ref.position);
                archive(position);
                if constexpr (Archive::kReads) ref.position = position;
            });
        case ExprKind::kAggregate:
            return with.template operator()<AggregateCall>([&](auto& call) {
                archive(call.function, call.star);
                archive.optional(call.filter);
            });
        default:
            return;
    }
}

}  // namespace

const SerializableKind* serializable_kind(ExprKind kind) {
    for (const SerializableKind& known : kKinds)
        if (known.kind == kind) return &known;
    return nullptr;
}

void PlanWriter::write(const ExprPtr& expr) {
    if (constants && constants->contains(expr.get()))
        return write(make_constant(constants->at(expr.get())));
    if (expr->kind == ExprKind::kParameter) parameters.insert(expr->get<ParameterRef>().index);
    (*this)(expr->kind, expr->type, expr->location, expr->children);
    serialize_payload(*this, *expr);
}

void PlanReader::read(ExprPtr& expr) {
    if (failed()) return;
    if (++depth_ > kMaxDepth) return fail();
    expr = std::make_unique<Expr>();
    read(expr->kind);
    // An aggregate call is valid only at the top level of an aggregation's list of calls.
    const bool is_aggregate = std::exchange(reads_aggregates_, false);
    if (is_aggregate != (expr->kind == ExprKind::kAggregate)) fail();
    (*this)(expr->type, expr->location, expr->children);
    const SerializableKind* known = serializable_kind(expr->kind);
    const std::size_t children = expr->children.size();
    if (!known || children < known->min_children || children > known->max_children || failed())
        fail();
    if (!failed()) serialize_payload(*this, *expr);
    if (!failed() && expr->kind == ExprKind::kSlot) {
        bool known_slot =
            input_ && expr->column() < input_->size() &&
            physical_of_type((*input_)[expr->column()].oid) == physical_of_type(expr->type.oid);
        if (!known_slot) fail();
    }
    if (!failed() && !is_sound(*expr)) fail();
    reads_aggregates_ = is_aggregate;
    --depth_;
}

void PlanReader::read(Type& type) {
    (*this)(type.oid, type.typmod);
    if (!failed() && !find_type(type.oid)) fail();
}

void PlanWriter::write(const Value& value) {
    (*this)(value.type(), value.is_null());
    if (value.is_null()) return;
    dispatch_physical(physical_of_type(value.type().oid), [&]<class T>() {
        if constexpr (std::is_same_v<T, std::string_view>) {
            write(value.as<T>());
        } else {
            T plain = value.as<T>();
            write(std::string_view(reinterpret_cast<const char*>(&plain), sizeof(T)));
        }
    });
}

void PlanReader::read(Value& value) {
    Type type;
    bool is_null = false;
    (*this)(type, is_null);
    if (failed()) return;
    value = Value::null(type);
    if (is_null) return;
    std::string bytes;
    read(bytes);
    if (failed()) return;
    dispatch_physical(physical_of_type(type.oid), [&]<class T>() {
        if constexpr (std::is_same_v<T, std::string_view>) {
            value = Value::of<T>(type, bytes);
        } else if constexpr (std::is_same_v<T, bool>) {
            if (bytes.size() != 1) return fail();
            value = Value::of<bool>(type, bytes[0] != 0);
        } else {
            if (bytes.size() != sizeof(T)) return fail();
            value = Value::of<T>(type, load_little<T>(bytes.data()));
        }
    });
}

void PlanWriter::write(const ScalarFunction* function) {
    write(function->spec->oid);
    const Routine* routine = function->routine;
    if (!routine) return;
    write(routine->native ? routine->native->declaration : std::string());
    if (routine->is_self_contained()) write(routine_digest(routine->descriptor));
}

const ScalarFunction* PlanReader::read_self_contained(Oid oid) {
    std::uint64_t digest = 0;
    read(digest);
    const RoutinePtr routine = catalog_ ? catalog_->routines().find(oid) : nullptr;
    if (routine && routine->is_self_contained() && routine_digest(routine->descriptor) == digest)
        return &routine->scalar;
    lookup_error_ = Error(SqlState::kProtocolViolation,
                          "cannot run plan fragment: a function definition differs between nodes");
    return nullptr;
}

void PlanReader::read(const ScalarFunction*& function) {
    Oid oid = kInvalidOid;
    read(oid);
    function = Registry::instance().scalar(oid);
    if (oid >= kFirstUserOid) {
        std::string declaration;
        read(declaration);
        function =
            declaration.empty() ? read_self_contained(oid) : find_pure_native_function(declaration);
    }
    if (!function) fail();
}

void PlanWriter::write(const AggregateFunction* function) {
    write(function->spec->oid);
    if (function->spec->oid >= kFirstUserOid) write(function->spec->signature);
}

void PlanReader::read(const AggregateFunction*& function) {
    Oid oid = kInvalidOid;
    read(oid);
    function = Registry::instance().aggregate(oid);
    if (oid >= kFirstUserOid) {
        std::string declaration;
        read(declaration);
        function = find_native_aggregate(declaration);
    }
    if (!function || !function->spec->decode) fail();
}

void PlanReader::read(const OperatorSpec*& op) {
    Oid oid = kInvalidOid;
    read(oid);
    op = oid == kInvalidOid ? nullptr : Registry::instance().find_operator(oid);
    if (oid != kInvalidOid && !op) fail();
}

std::string encode_values(const std::vector<Value>& values) {
    PlanWriter writer;
    writer(values);
    return writer.take();
}

Result<std::vector<Value>> decode_values(std::string_view bytes) {
    const FindRelation no_tables;
    PlanReader reader(bytes, no_tables);
    std::vector<Value> values;
    reader(values);
    TRY(reader.finish());
    return values;
}

}  // namespace aerolith
