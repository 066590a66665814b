#include "executor/statements/extension_members.h"

#include <boost/algorithm/string/replace.hpp>

#include "executor/statements/names.h"
#include "executor/statements/objects.h"
#include "functions/text/text_functions.h"

namespace aerolith {
namespace {

class MemberMaker {
  public:
    MemberMaker(Oid schema, StatementContext& context) : schema_(schema), context_(context) {}

    Result<std::vector<Oid>> make(const AvailableExtension& source) {
        if (!source.type.empty()) TRY(add_type(source.type));
        for (const auto& function : source.functions) TRY(add_function(function));
        for (const auto& op : source.operators) TRY(add_operator(op));
        for (const CastSpec& cast : source.casts) TRY(add_cast(cast));
        for (const auto& [from, to, function] : source.conversions)
            TRY(add_cast({from, to, CastContext::kExplicit, CastMethod::kFunction,
                          functions_.at({function, {from}})}));
        for (const auto& aggregate : source.aggregates) TRY(add_aggregate(aggregate));
        if (source.dictionary) {
            auto dictionary = named<DictionaryDescriptor>(source.name);
            dictionary.source = *source.dictionary;
            TRY(add(dictionary));
        }
        for (const auto& view : source.views) TRY(add_view(view));
        return std::move(members_);
    }

  private:
    template <class Descriptor>
    Descriptor named(std::string_view name) const {
        Descriptor object;
        object.schema = schema_;
        object.name = name;
        object.owner = kBootstrapRole;
        return object;
    }
    Oid actual(Oid type) const { return type == AvailableExtension::kOwnType ? type_ : type; }

    Status add(auto& object) {
        if (!TRY(put_new_object(object, context_))) {
            if (class_of(object) == ObjectClass::kFunction)
                return error(SqlState::kDuplicateFunction,
                             "function \"{}\" already exists with same argument types",
                             object.name);
            return error(SqlState::kDuplicateObject, "{} \"{}\" already exists",
                         object_of(object, context_).kind, object.name);
        }
        members_.push_back(object.oid);
        return {};
    }

    Status add_type(std::string_view name) {
        if (context_.catalog().find_relation(schema_, name))
            return error(SqlState::kDuplicateObject, "type \"{}\" already exists", name);
        auto type = named<TypeDescriptor>(name);
        type.kind = 'b';
        type.implementation = name;
        type.array = TRY(context_.new_oid());
        TRY(add(type));
        type_ = type.oid;
        return {};
    }

    Status add_function(const AvailableExtension::Function& source) {
        auto function = named<FunctionDescriptor>(source.name);
        function.language = "sql";
        for (Oid type : source.arguments) function.parameters.emplace_back().type = actual(type);
        function.result = actual(source.result);
        function.returns_set = source.returns_set;
        function.rows = source.returns_set ? 1000 : 0;
        function.strict = source.strict;
        function.volatility = static_cast<char>(source.volatility);
        function.parallel = 's';
        function.cost = 1;
        for (std::string_view column : source.columns)
            function.parameters.push_back({std::string(column), type_oid::kText, 'o', {}});
        function.body = fmt::format("SELECT {}", source.expression);
        boost::replace_all(function.body, "@extschema@",
                           quoted_name(context_.catalog().schema(schema_)->name));
        TRY(add(function));
        functions_[{source.name, source.arguments}] = function.oid;
        return {};
    }

    Status add_operator(const AvailableExtension::Operator& source) {
        auto op = named<OperatorDescriptor>(source.name);
        op.left = actual(source.left);
        op.right = actual(source.right);
        op.result = actual(source.result);
        std::vector<Oid> operands{source.left, source.right};
        std::erase(operands, kInvalidOid);
        op.function = source.own_function.empty() ? source.function
                                                  : functions_.at({source.own_function, operands});
        return add(op);
    }

    Status add_cast(const CastSpec& source) {
        CastDescriptor cast;
        cast.spec = source;
        cast.spec.source = actual(source.source);
        cast.spec.target = actual(source.target);
        cast.name = cast_name(cast.spec.source, cast.spec.target);
        return add(cast);
    }

    Status add_aggregate(const AvailableExtension::Aggregate& source) {
        auto function = named<FunctionDescriptor>(source.name);
        function.parameters.emplace_back().type = function.result = type_;
        AggregateMethod& method = function.make_aggregate().plain;
        method.state = type_;
        method.transition =
            functions_.at({source.transition, std::vector(2, AvailableExtension::kOwnType)});
        return add(function);
    }

    Status add_view(const AvailableExtension::View& source) {
        const std::string name =
            quoted_name(context_.catalog().schema(schema_)->name) + "." + quoted_name(source.name);
        for (const RawStatement& raw : TRY(Parser().parse(fmt::format(
                 "CREATE VIEW {0} AS {1}; GRANT SELECT ON {0} TO PUBLIC", name, source.query)))) {
            Result<std::string> done = find_utility(raw.kind)(*raw.statement, context_);
            if (!done.ok()) return without_position(done.take_error());
        }
        members_.push_back(context_.catalog().find_relation(schema_, source.name)->oid);
        return {};
    }

    const Oid schema_;
    StatementContext& context_;
    Oid type_ = kInvalidOid;
    std::map<std::pair<std::string_view, std::vector<Oid>>, Oid> functions_;
    std::vector<Oid> members_;
};

}  // namespace

Result<std::vector<Oid>> put_members(const AvailableExtension& source, Oid schema,
                                     StatementContext& context) {
    return MemberMaker(schema, context).make(source);
}

}  // namespace aerolith
