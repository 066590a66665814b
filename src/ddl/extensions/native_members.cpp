#include "ddl/extensions/native_members.h"

#include "ddl/extensions/extension.h"
#include "ddl/extensions/membership.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/objects.h"
#include "functions/type_functions.h"
#include "planner/bind/stored/define.h"

namespace aerolith {
namespace {

template <class Descriptor>
Descriptor native_member(std::string_view name, Oid schema, StatementContext& context) {
    Descriptor object;
    object.schema = schema;
    object.name = name;
    object.owner = context.current_role();
    return object;
}

Result<FunctionDescriptor> describe_native(const NativeFunction& source,
                                           const std::map<std::string, Oid>& own_types, Oid schema,
                                           StatementContext& context) {
    const auto type_named = [&](std::string_view name) {
        const Oid built_in = built_in_type_named(name);
        return built_in != kInvalidOid ? built_in : own_types.at(std::string(name));
    };
    const NativeDeclaration declared(source.declaration);
    auto function = native_member<FunctionDescriptor>(source.name(), schema, context);
    function.language = kNativeLanguage;
    function.body = source.declaration;
    for (const auto& each : declared.parameters) {
        const Oid type = type_named(each.type);
        function.parameters.push_back(
            {std::string(each.name), type, each.is_output ? 'o' : 'i', {}});
        if (each.default_value.empty()) continue;
        const auto value = TRY(Parser().parse_expression(each.default_value));
        BindEnvironment environment = context.bind_environment();
        function.parameters.back().default_value = TRY(
            define_expression(*value, BoundTree::Kind::kDefault, nullptr, environment, Type{type}));
    }
    function.result = type_named(declared.result);
    function.returns_set = declared.returns_set;
    function.rows = declared.returns_set ? 1000 : 0;
    function.strict = !(source.traits & NativeFunction::kCalledOnNull);
    if (!(source.traits & NativeFunction::kVolatile))
        function.volatility = source.traits & NativeFunction::kStable ? 's' : 'i';
    function.parallel = 's';
    function.cost = 1;
    return function;
}

Status create_native_operator(const NativeOperator& source, const FunctionDescriptor& function,
                              StatementContext& context) {
    auto op = native_member<OperatorDescriptor>(source.name, function.schema, context);
    const std::vector<Oid> operands = function.input_types();
    if (operands.size() == 2) op.left = operands.front();
    op.right = operands.back();
    op.result = function.result;
    op.function = source.built_in != kInvalidOid ? source.built_in : function.oid;
    if (!source.commutator.empty()) op.commutator = {op.schema, source.commutator};
    if (!source.negator.empty()) op.negator = {op.schema, source.negator};
    if (!source.estimators.empty()) {
        op.restriction = find_type_function(fmt::format("{}sel", source.estimators))->oid;
        op.join = find_type_function(fmt::format("{}joinsel", source.estimators))->oid;
    }
    op.hashes = op.merges = source.name == "=";
    if (TRY(put_new_object(op, context))) return {};
    return error(SqlState::kDuplicateFunction, "operator {} already exists", op.name);
}

}  // namespace

Status create_native_types(const BuiltInExtension& source, Oid schema, StatementContext& context) {
    for (const NativeType& native : source.types) {
        auto type = native_member<TypeDescriptor>(native.name, schema, context);
        type.kind = 'b';
        type.implementation = native.name;
        type.array = TRY(context.new_oid());
        if (context.catalog().find_relation(schema, type.name) ||
            !TRY(put_new_object(type, context)))
            return duplicate_object("type", type.name);
    }
    return {};
}

Status create_native_functions(const BuiltInExtension& source, Oid schema,
                               StatementContext& context) {
    TRY(record_new_members(context));
    std::map<std::string, Oid> own_types;
    for (Oid member : find_extension(source.name, context)->members) {
        if (const TypePtr type = context.catalog().types().find(member)) {
            own_types[type->name] = type->oid;
            own_types[type->name + "[]"] = type->array;
        }
    }
    for (const NativeFunction& native : source.functions) {
        FunctionDescriptor function = TRY(describe_native(native, own_types, schema, context));
        TRY(put_routine(function, false, context));
        for (const NativeOperator& op : native.operators)
            TRY(create_native_operator(op, function, context));
    }
    return {};
}

}  // namespace aerolith
