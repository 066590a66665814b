#include "ddl/extensions/extension_members.h"

#include <boost/algorithm/string/replace.hpp>

#include "catalog/built_in_access.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/names.h"
#include "ddl/objects/objects.h"
#include "functions/text/text_functions.h"
#include "functions/type_functions.h"
#include "planner/bind/stored/define.h"

namespace aerolith {
namespace {

std::string member_body(const AvailableExtension::Function& source, std::string_view schema) {
    return boost::replace_all_copy(fmt::format("SELECT {}", source.expression), "@extschema@",
                                   quoted_name(schema));
}

/// Returns whether the expression is a call of a built-in function that PUBLIC may not execute.
bool calls_administration(std::string_view expression) {
    return std::ranges::any_of(built_in_functions(), [&](const BuiltInFunction& function) {
        return function_rule(function.oid) == BuiltInRule::kSuperuser &&
               expression.starts_with(
                   fmt::format("{}.{}(", function.signature->schema, function.signature->name));
    });
}

Status move_member_name(const SchemaObject& member, const SchemaDescriptor& to,
                        StatementContext& context) {
    TRY(context.store().release_name(member.object_class, member.head.schema, member.key));
    const bool is_row_type = member.object_class == class_of(TypeDescriptor()) &&
                             context.catalog().find_relation(to.oid, member.head.name);
    if (!is_row_type &&
        TRY(context.store().claim_name(member.object_class, to.oid, member.key, member.head.oid)))
        return {};
    return error(member.object_class == ObjectClass::kFunction ? SqlState::kDuplicateFunction
                                                               : SqlState::kDuplicateObject,
                 "{} already exists in schema \"{}\"", member.text(), to.name);
}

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
        for (const auto& function : source.functions) TRY(bind_body(function));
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
    Oid actual(Oid type) const { return type == AvailableExtension::kExtensionType ? type_ : type; }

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
        function.body = member_body(source, context_.catalog().schema(schema_)->name);
        if (calls_administration(source.expression)) {
            // The wrapper stands in for the built-in function, so EXECUTE on the wrapper alone must suffice.
            function.security_definer = true;
            function.acl = Acl{{kBootstrapRole, kBootstrapRole, privilege::kExecute, 0}};
        }
        TRY(add(function));
        functions_[{source.name, source.arguments}] = function.oid;
        return {};
    }

    /// A body that names the extension's type must keep it when the schema is renamed. It can use the
    /// extension's casts, so it is bound last.
    Status bind_body(const AvailableExtension::Function& source) {
        if (source.expression.find("@extschema@") == std::string_view::npos) return {};
        FunctionDescriptor function = context_.catalog()
                                          .routines()
                                          .find(functions_.at({source.name, source.arguments}))
                                          ->descriptor;
        BindEnvironment environment = context_.bind_environment();
        environment.search_path = {kPgCatalogSchema};
        environment.role = kBootstrapRole;
        const RawStatement body = TRY(Parser().parse(std::exchange(function.body, {}))).front();
        function.standard_body = 'r';
        function.statements = {
            TRY(define_routine_statement(*body.statement, function, environment))};
        TRY(context_.store().put(function));
        return context_.catalog_changed();
    }

    Status add_operator(const AvailableExtension::Operator& source) {
        auto op = named<OperatorDescriptor>(source.name);
        op.left = actual(source.left);
        op.right = actual(source.right);
        op.result = actual(source.result);
        std::vector<Oid> operands{source.left, source.right};
        std::erase(operands, kInvalidOid);
        op.function = source.extension_function.empty()
                          ? source.function
                          : functions_.at({source.extension_function, operands});
        if (!source.commutator.empty()) op.commutator = {schema_, std::string(source.commutator)};
        if (!source.negator.empty()) op.negator = {schema_, std::string(source.negator)};
        for (const TypeFunction& function : type_functions()) {
            if (function.name == std::string(source.estimators) + "sel")
                op.restriction = function.oid;
            if (function.name == std::string(source.estimators) + "joinsel") op.join = function.oid;
        }
        op.hashes = op.merges = source.name == "=";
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
            functions_.at({source.transition, std::vector(2, AvailableExtension::kExtensionType)});
        return add(function);
    }

    Status add_view(const AvailableExtension::View& source) {
        const std::string name =
            quoted_name(context_.catalog().schema(schema_)->name) + "." + quoted_name(source.name);
        const ScopedRoleSwitch undoes_settings(context_.current_role(), context_);
        TRY(context_.eval().set_setting("search_path", "pg_catalog", true));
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

Status move_members(const ExtensionDescriptor& extension, Oid schema, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const SchemaDescriptor &from = *catalog.schema(extension.schema), &to = *catalog.schema(schema);
    auto move = [&]<class Member>(Member member) -> Status {
        if (member.schema == kInvalidOid) return {};
        TRY(move_member_name(object_of(member, context), to, context));
        member.schema = schema;
        if constexpr (std::is_same_v<Member, OperatorDescriptor>)
            for (OperatorName* partner : {&member.commutator, &member.negator})
                if (partner->schema == from.oid) partner->schema = schema;
        return context.store().put(member);
    };
    for (Oid oid : extension.members) {
        Status done;
        catalog.with_object(oid, [&](const auto& member) { done = move(member); });
        TRY(std::move(done));
        if (!catalog.relation(oid)) continue;
        auto view = std::make_shared<RelationDescriptor>(*catalog.relation(oid));
        TRY(move_member_name({ObjectClass::kRelation, *view, "relation", view->name, view->name},
                             to, context));
        view->schema = schema;
        TRY(context.store().put(*view));
    }
    return context.catalog_changed();
}

}  // namespace aerolith
