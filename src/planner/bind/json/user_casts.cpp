#include "planner/bind/json/user_casts.h"

#include "catalog/internal_aggregates.h"
#include "functions/extension_points.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/rows.h"
#include "planner/logical/make.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

// to_json, array_to_json, row_to_json, json_build_array, json_agg, JSON_ARRAY, JSON_SCALAR and their variants
constexpr Oid kJsonOfValues[] = {3176, 3787, 3153, 3154, 3155,  3156,  3198, 3271,
                                 3175, 3267, 6276, 6284, 15213, 15214, 15221};
// json_build_object, json_object_agg, JSON_OBJECT and their variants. The values are at the odd positions.
constexpr Oid kJsonOfPairs[] = {3200, 3273, 3197, 3270, 6280,  6281,
                                6282, 6288, 6289, 6290, 15211, 15220};

/// Builds conversions: expressions that read a value through kLetValue, and return it with json in place of each part
/// that has a cast.
class JsonConversions {
  public:
    explicit JsonConversions(BindContext& context) : context_(context) {}

    /// Returns null if no part of `type` has a cast. `source` is the expression that produces the value, if known.
    Result<ExprPtr> find(Type type, const Expr* source) {
        const TypeInfo& info = type_info(base_type(type).oid);
        const bool is_anonymous =
            info.oid == type_oid::kRecord || info.element == type_oid::kRecord;
        if (is_anonymous ? !source : info.oid < kFirstCatalogType || plain_.contains(info.oid))
            return ExprPtr();
        if (++parts_ > kMaxParts)
            return Error(SqlState::kProgramLimitExceeded,
                         "value has too many fields with a cast to json");
        ExprPtr conversion =
            TRY(info.element == type_oid::kRecord || info.is_array() ? of_array(info, source)
                : is_anonymous || info.kind == 'c'                   ? of_row(info.oid, source)
                                                                     : of_scalar(info.oid));
        if (!conversion) plain_.insert(info.oid);
        return conversion;
    }

    /// `value` stays intact, so that it still matches an expression of GROUP BY.
    static ExprPtr apply(ExprPtr conversion, ExprPtr value) {
        if (!conversion) return value;
        const Type type = conversion->type;
        return make_expr(ExprKind::kLet, type, expr_list(std::move(value), std::move(conversion)));
    }

  private:
    /// Nested composite types can have exponentially many fields.
    static constexpr std::size_t kMaxParts = 20'000;

    static ExprPtr input(Oid type) {
        ExprPtr value = make_expr(ExprKind::kLetValue, {type}, {});
        value->payload = FieldRef{0};
        return value;
    }

    Result<ExprPtr> of_scalar(Oid type) const {
        // The cast is not recorded in a stored tree: as in PostgreSQL, a view uses the casts that exist when it is read.
        const CastSpec* cast = context_.environment.catalog.cast(type, type_oid::kJson);
        if (!cast || cast->method != CastMethod::kFunction || is_stored_as_jsonb(type))
            return ExprPtr();
        const Type json{type_oid::kJson};
        const ScalarFunction* function = TRY(context_.coercer.use_function(cast->function));
        if (function->signature.arguments.size() > 1)
            return not_supported("converting to JSON by a cast function with several arguments");
        ExprPtr call = make_function_call({function}, json, expr_list(input(type)));
        ExprPtr is_present = make_predicate(ExprKind::kIsNotNull, input(type));
        return make_expr(
            ExprKind::kCase, json,
            expr_list(std::move(is_present), std::move(call), make_constant(Value::null(json))));
    }

    Result<ExprPtr> of_array(const TypeInfo& array, const Expr* source) {
        constexpr Oid kArrayAgg = 2335;
        const auto* aggregate = source ? std::get_if<AggregateCall>(&source->payload) : nullptr;
        const bool is_gathered = aggregate && aggregate->function->spec->oid == kArrayAgg;
        ExprPtr element =
            TRY(find({array.element}, is_gathered ? source->children[0].get() : nullptr));
        if (!element) return ExprPtr();
        element = apply(std::move(element), make_expr(ExprKind::kElement, {array.element}, {}));
        if (type_info(element->type.oid).array == kInvalidOid) {
            // The elements are of a domain over an array, and there is no array of json[].
            constexpr Oid kToJson = 3176;
            element = make_function_call({context_.environment.catalog.function(kToJson)},
                                         {type_oid::kJson}, expr_list(std::move(element)));
        }
        const Type type{type_info(element->type.oid).array};
        ExprPtr cast =
            make_expr(ExprKind::kArrayCast, type, expr_list(input(array.oid), std::move(element)));
        cast->payload = true;
        return cast;
    }

    Result<ExprPtr> of_row(Oid type, const Expr* source) {
        const bool is_anonymous = type == type_oid::kRecord;
        const std::vector<RowField> fields = is_anonymous
                                                 ? context_.row_types.fields_of_row(*source)
                                                 : context_.row_types.fields_of_type(type);
        const bool has_sources = is_anonymous && source->kind == ExprKind::kRow;
        std::vector<ExprPtr> parts(fields.size());
        for (std::size_t i = 0; i < fields.size(); ++i)
            parts[i] = TRY(find(fields[i].type, has_sources ? source->children[i].get() : nullptr));
        if (std::ranges::all_of(parts, std::logical_not())) return ExprPtr();
        RowCall call;
        for (std::size_t i = 0; i < fields.size(); ++i) {
            parts[i] = apply(std::move(parts[i]), field_of(input(type), i, fields[i], -1));
            call.names.push_back(fields[i].name);
        }
        call.existence = std::ssize(parts);
        parts.push_back(input(type));
        ExprPtr row = make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(parts));
        row->payload = std::move(call);
        return row;
    }

    BindContext& context_;
    std::set<Oid> plain_;  // types that are known to need no conversion
    std::size_t parts_ = 0;
};

/// Makes a DISTINCT aggregate compare its arguments as they are now, because json has no equality.
Status keep_distinct_keys(Expr& call) {
    auto* aggregate = std::get_if<AggregateCall>(&call.payload);
    if (!aggregate || !aggregate->distinct || aggregate->is_distinct_by_order) return {};
    for (const ExprPtr& argument : call.children) {
        if (is_volatile(*argument))
            return not_supported("DISTINCT over a volatile expression with a cast to json",
                                 call.location);
        aggregate->order.push_back({argument->clone()});
    }
    aggregate->is_distinct_by_order = true;
    return {};
}

}  // namespace

Status apply_json_casts(BindContext& context, Oid function, Expr& call) {
    if (context.environment.catalog.objects<CastDescriptor>().empty() ||
        context.coercer.keeps_form())
        return {};
    if (const RoutinePtr own = context.environment.catalog.routines().find(function);
        own && own->descriptor.aggregate)
        if (const AggregateFunction* built_in =
                equivalent_aggregate(own->descriptor.aggregate->plain))
            function = built_in->spec->oid;
    const bool has_keys = std::ranges::count(kJsonOfPairs, function) > 0;
    if (!has_keys && std::ranges::count(kJsonOfValues, function) == 0) return {};
    JsonConversions conversions(context);
    for (std::size_t i = has_keys ? 1 : 0; i < call.children.size(); i += has_keys ? 2 : 1) {
        ExprPtr& argument = call.children[i];
        ExprPtr conversion = TRY(conversions.find(argument->type, argument.get()));
        if (!conversion) continue;
        TRY(keep_distinct_keys(call));
        argument = JsonConversions::apply(std::move(conversion), std::move(argument));
    }
    return {};
}

}  // namespace aerolith
