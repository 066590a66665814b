#include "features/models/predict.h"

#include "features/models/model_language.h"
#include "functions/registry.h"
#include "planner/bind/call/named_notation.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/resolve.h"
#include "planner/deparse/catalog_names.h"
#include "planner/logical/make.h"
#include "types/text/qualified_name.h"

namespace aerolith::ml {
namespace {

/// Returns the text of 'name' or 'name'::text, which is how a stored definition prints it.
std::optional<std::string_view> written_model_name(const ast::FunctionArgument& argument) {
    const ast::Expr* value = argument.value;
    if (const auto* cast = value->try_as<ast::TypeCast>();
        cast && cast->type->name.base() == "text")
        value = cast->operand;
    const auto* constant = value->try_as<ast::Constant>();
    if (!constant || constant->type != ast::Constant::Type::kString) return std::nullopt;
    return constant->text;
}

class PredictionBinder {
  public:
    PredictionBinder(BindContext& context, const ast::FunctionCall& call, const Scope& scope,
                     ExprPlace place)
        : context_(context), call_(call), scope_(scope), place_(place) {}

    Result<ExprPtr> bind() {
        routine_ = TRY(find_model());
        if (!routine_) return ExprPtr();
        if (call_.over || call_.filter || call_.distinct || call_.within_group || call_.variadic ||
            !call_.order_by.empty())
            return error(SqlState::kWrongObjectType, "{} takes only a list of arguments",
                         call_.name.base())
                .at(call_.location);
        const FunctionDescriptor& function = routine_->descriptor;
        if (has_named_arguments(call_))
            return not_supported("a named argument of a prediction", call_.location)
                .hint("Pass the features in order, or call the model like a function.");
        TRY(context_.uses.use_routine(*routine_));
        context_.symbols.note_use({function.oid});
        if (call_.name.base() != "predict") return bind_probability();
        return make_function_call({&routine_->scalar}, {function.result},
                                  TRY(bind_features(call_.arguments.subspan(1))), call_.location);
    }

  private:
    /// Returns null if the call is not one of the macro.
    Result<RoutinePtr> find_model() {
        const BindEnvironment& environment = context_.environment;
        const bool is_qualified = call_.name.qualified();
        if (call_.arguments.size() < 2 || (is_qualified && call_.name.parts[0] != "aerolith"))
            return RoutinePtr();
        const std::optional<std::string_view> written = written_model_name(call_.arguments[0]);
        Symbols& symbols = context_.symbols;
        // The key of an ordinary function has at least three parts.
        const std::array<std::string_view, 2> parts{is_qualified ? "aerolith" : call_.name.base(),
                                                    written.value_or("")};
        const std::string key = symbols.key(Symbols::Kind::kFunction, parts);
        if (symbols.is_replaying()) return environment.catalog.routines().find(symbols.find(key));

        const RoutineScope routines{environment.catalog, environment.search_path};
        if (!is_qualified && !routines.named("", call_.name.base()).empty()) return RoutinePtr();
        const int location = call_.arguments[0].value->location;
        if (!written)
            return not_supported("a model name that is not a string constant", location)
                .hint("Write the name in single quotes, or call the model like a function.");
        const std::vector<std::string> name =
            TRY(split_name(*written, NameKind::kInSchema, environment.database));
        const std::vector<std::string_view> views(name.begin(), name.end());
        TRY(context_.names.use_schema_of({views, location}));
        std::vector<RoutinePtr> found =
            routines.named(name.size() > 1 ? views[0] : "", views.back());
        std::erase_if(found, [](const RoutinePtr& each) {
            return each->descriptor.language != kModelLanguage;
        });
        if (found.empty())
            return error(SqlState::kUndefinedObject, "model \"{}\" does not exist", *written)
                .at(location);
        if (found.size() > 1 && found[0]->descriptor.schema == found[1]->descriptor.schema)
            return error(SqlState::kAmbiguousFunction, "model name \"{}\" is not unique", *written)
                .at(location);
        symbols.note(key, found[0]->descriptor.oid);
        return found[0];
    }

    Result<ExprPtr> bind_probability() {
        constexpr Type kText{type_oid::kText}, kResult{type_oid::kFloat8};
        const FunctionDescriptor& function = routine_->descriptor;
        if (TRY(model_of(*routine_))->classes.empty())
            return error(SqlState::kWrongObjectType, "model \"{}\" does not predict classes",
                         function.name)
                .at(call_.location);
        ExprPtr wanted = TRY(bind_as(*call_.arguments[1].value, {"class", function.result}));
        std::vector<ExprPtr> arguments = TRY(bind_features(call_.arguments.subspan(2)));
        if (!context_.recorder.is_on()) {
            arguments.push_back(
                TRY(context_.coercer.coerce(std::move(wanted), kText, CastContext::kExplicit)));
            return make_function_call({&routine_->scalar}, kResult, std::move(arguments),
                                      call_.location);
        }
        const std::string name = CatalogNames{context_.environment.catalog, {}}.routine(function);
        arguments.insert(arguments.begin(), std::move(wanted));
        arguments.insert(arguments.begin(), make_constant(Value::text(name)));
        return make_function_call({Registry::instance().scalar(kPredictProbabilityFunction)},
                                  kResult, std::move(arguments), call_.location);
    }

    /// Binds `table.*` as the columns that have the names of the features, and otherwise one argument for each feature.
    Result<std::vector<ExprPtr>> bind_features(ast::List<ast::FunctionArgument> written) {
        const std::vector<FunctionParameter>& features = routine_->descriptor.parameters;
        std::vector<ExprPtr> arguments(features.size());
        const auto* row =
            written.size() == 1 ? written[0].value->try_as<ast::ColumnRef>() : nullptr;
        if (row && row->star) {
            std::vector<std::string_view> parts(row->parts.begin(), row->parts.end());
            parts.emplace_back();
            ast::ColumnRef column = *row;
            column.parts = parts;
            column.star = false;
            for (std::size_t i = 0; i < features.size(); ++i) {
                parts.back() = features[i].name;
                arguments[i] = TRY(bind_as(column, features[i]));
            }
            return arguments;
        }
        if (written.size() != features.size()) {
            std::vector<std::string_view> names;
            for (const FunctionParameter& each : features) names.push_back(each.name);
            return error(SqlState::kUndefinedFunction, "the arguments do not match model \"{}\"",
                         routine_->descriptor.name)
                .hint(fmt::format("Pass the features ({}) in this order, or as table.*.",
                                  fmt::join(names, ", ")))
                .at(call_.location);
        }
        for (std::size_t i = 0; i < features.size(); ++i)
            arguments[i] = TRY(bind_as(*written[i].value, features[i]));
        return arguments;
    }

    /// An assignment cast accepts every type that CREATE MODEL has converted to the parameter's type.
    Result<ExprPtr> bind_as(const ast::Expr& written, const FunctionParameter& parameter) {
        ExprPtr value = TRY(bind_expr(context_, written, scope_, place_));
        if (!context_.coercer.can_coerce(value->type.oid, parameter.type, CastContext::kAssignment))
            return error(SqlState::kDatatypeMismatch,
                         "argument \"{}\" of model \"{}\" must be type {}, not type {}",
                         parameter.name, routine_->descriptor.name, format_type({parameter.type}),
                         format_type(value->type))
                .at(written.location);
        return context_.coercer.coerce(std::move(value), {parameter.type},
                                       CastContext::kAssignment);
    }

    BindContext& context_;
    const ast::FunctionCall& call_;
    const Scope& scope_;
    const ExprPlace place_;
    RoutinePtr routine_;
};

}  // namespace

Result<ExprPtr> bind_prediction(BindContext& context, const ast::FunctionCall& call,
                                const Scope& scope, ExprPlace place) {
    return PredictionBinder(context, call, scope, place).bind();
}

}  // namespace aerolith::ml
