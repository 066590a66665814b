#include "planner/bind/xml/xml.h"

#include "catalog/column_type.h"
#include "functions/registry.h"
#include "functions/xml/sql_xml.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/from_item.h"
#include "types/type_info.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

/// Collects the arguments of one internal function.
class XmlCall {
  public:
    XmlCall(BindContext& context, const Scope& scope, ExprPlace place, std::string construct)
        : context_(context), scope_(scope), place_(place), construct_(std::move(construct)) {}

    void add(Value constant) { arguments_.push_back(make_constant(std::move(constant))); }
    void add_count(std::size_t count) { add(Value::int4(static_cast<std::int32_t>(count))); }
    Status add(const ast::Expr& syntax, Oid type) {
        arguments_.push_back(TRY(bind_as(syntax, {type})));
        return {};
    }
    /// Adds a value of any type, which the function maps to XML.
    Status add_value(const ast::Expr& syntax) {
        ExprPtr value = TRY(bind_expr(context_, syntax, scope_, place_));
        if (!context_.recorder.is_on() || !value->is_constant())
            value = TRY(context_.coercer.resolve_unknown(std::move(value)));
        is_immutable_ = is_immutable_ && has_fixed_xml_form(value->type.oid);
        arguments_.push_back(std::move(value));
        return {};
    }
    /// Adds the names and values of XMLATTRIBUTES or XMLFOREST.
    Status add_items(ast::List<ast::FunctionArgument> items, bool are_attributes) {
        std::set<std::string> names;
        for (const ast::FunctionArgument& item : items) {
            const auto* column = item.value->try_as<ast::ColumnRef>();
            if (item.name.empty() && (!column || column->parts.empty()))
                return error(SqlState::kSyntaxError,
                             "unnamed XML {} value must be a column reference",
                             are_attributes ? "attribute" : "element")
                    .at(item.location);
            const std::string name = item.name.empty()
                                         ? xml_name(column->parts.back(), XmlEscaping::kFull)
                                         : xml_name(item.name, XmlEscaping::kPartial);
            if (are_attributes && !names.insert(name).second)
                return error(SqlState::kSyntaxError,
                             "XML attribute name \"{}\" appears more than once", name)
                    .at(item.location);
            add(Value::text(name));
            TRY(add_value(*item.value));
        }
        return {};
    }

    Result<ExprPtr> bind_as(const ast::Expr& syntax, Type type) const {
        ExprPtr value = TRY(bind_expr(context_, syntax, scope_, place_));
        if (!context_.coercer.can_coerce(value->type.oid, type.oid, CastContext::kAssignment))
            return error(SqlState::kDatatypeMismatch, "argument of {} must be type {}, not type {}",
                         construct_, format_type({type.oid}), format_type({value->type.oid}))
                .at(leftmost_location(*value));
        return context_.coercer.coerce(std::move(value), type, CastContext::kAssignment);
    }
    bool is_immutable() const { return is_immutable_; }
    std::vector<ExprPtr> take_arguments() { return std::move(arguments_); }

  private:
    BindContext& context_;
    const Scope& scope_;
    const ExprPlace place_;
    const std::string construct_;
    std::vector<ExprPtr> arguments_;
    bool is_immutable_ = true;
};

ExprPtr call_xml_function(Oid oid, std::vector<ExprPtr> arguments, int location) {
    const ScalarFunction* function = Registry::instance().scalar(oid);
    const Type type =
        oid == xml_function::kNotNull ? arguments[0]->type : Type{function->signature.result};
    return make_function_call({function}, type, std::move(arguments), location);
}

/// Adds the arguments of `syntax` to `call`, and returns the function to call.
Result<Oid> add_xml_arguments(const ast::XmlExpr& syntax, XmlCall& call) {
    using Form = ast::XmlExpr::Form;
    switch (syntax.form) {
        case Form::kConcat:
            for (const ast::Expr* value : syntax.arguments) TRY(call.add(*value, kXmlType));
            return xml_function::kConcat;
        case Form::kElement:
            call.add(Value::text(xml_name(syntax.name, XmlEscaping::kPartial)));
            call.add_count(syntax.items.size());
            TRY(call.add_items(syntax.items, true));
            for (const ast::Expr* value : syntax.arguments) TRY(call.add_value(*value));
            return call.is_immutable() ? xml_function::kElement : xml_function::kStableElement;
        case Form::kForest:
            TRY(call.add_items(syntax.items, false));
            return call.is_immutable() ? xml_function::kForest : xml_function::kStableForest;
        case Form::kParse:
            TRY(call.add(*syntax.arguments[0], type_oid::kText));
            call.add(Value::boolean(syntax.is_document));
            call.add(Value::boolean(syntax.preserves_whitespace));
            return xml_function::kParse;
        case Form::kPi:
            call.add(Value::text(xml_name(syntax.name, XmlEscaping::kPartial)));
            for (const ast::Expr* text : syntax.arguments) TRY(call.add(*text, type_oid::kText));
            return xml_function::kPi;
        case Form::kRoot:
            TRY(call.add(*syntax.arguments[0], kXmlType));
            TRY(call.add(*syntax.arguments[1], type_oid::kText));
            call.add(Value::int4(static_cast<std::int32_t>(syntax.standalone)));
            return xml_function::kRoot;
        case Form::kSerialize:
            TRY(call.add(*syntax.arguments[0], kXmlType));
            call.add(Value::boolean(syntax.is_document));
            call.add(Value::boolean(syntax.indents));
            return xml_function::kSerialize;
        case Form::kIsDocument:
            TRY(call.add(*syntax.arguments[0], kXmlType));
            return xml_function::kIsDocument;
    }
    UNREACHABLE();
}

Status check_xml_table_names(const ast::XmlTable& syntax) {
    std::set<std::string_view> names;
    bool has_ordinality = false;
    for (const ast::XmlTableColumn& column : syntax.columns) {
        if (!column.type && std::exchange(has_ordinality, true))
            return Error(SqlState::kSyntaxError, "only one FOR ORDINALITY column is allowed")
                .at(column.location);
        if (column.type && column.type->set_of)
            return error(SqlState::kInvalidTableDefinition,
                         "column \"{}\" cannot be declared SETOF", column.name)
                .at(column.location);
        if (!names.insert(column.name).second)
            return error(SqlState::kSyntaxError, "column name \"{}\" is not unique", column.name)
                .at(column.location);
    }
    names.clear();
    for (const ast::FunctionArgument& item : syntax.namespaces) {
        if (names.insert(item.name).second) continue;
        return Error(SqlState::kSyntaxError,
                     item.name.empty()
                         ? "only one default namespace is allowed"
                         : fmt::format("namespace name \"{}\" is not unique", item.name))
            .at(item.location);
    }
    if (syntax.alias.columns.size() > syntax.columns.size())
        return error(SqlState::kInvalidColumnReference,
                     "XMLTABLE function has {} columns available but {} columns specified",
                     syntax.columns.size(), syntax.alias.columns.size());
    return {};
}

/// Applies the default, and then the constraints, to the value that the XPath expression of `column` returned.
ExprPtr xml_column_value(const ast::XmlTableColumn& column, ExprPtr value, ExprPtr default_value) {
    if (!default_value) return with_domain_checks(std::move(value));
    const Type type = value->type;
    std::vector<ExprPtr> choices, checked;
    choices.push_back(std::move(value));
    choices.push_back(std::move(default_value));
    checked.push_back(with_domain_checks(make_expr(ExprKind::kCoalesce, type, std::move(choices))));
    if (!column.not_null) return std::move(checked[0]);
    checked.push_back(make_constant(Value::text(column.name)));
    return call_xml_function(xml_function::kNotNull, std::move(checked), column.location);
}

}  // namespace

Result<ExprPtr> bind_xml_expr(BindContext& context, const ast::XmlExpr& syntax, const Scope& scope,
                              ExprPlace place) {
    std::string construct(ast::xml_form_name(syntax.form));
    for (char& c : construct) c = c == '_' ? ' ' : static_cast<char>(c - 'a' + 'A');
    XmlCall call(context, scope, place, std::move(construct));
    const Oid function = TRY(add_xml_arguments(syntax, call));
    if (!syntax.type) return call_xml_function(function, call.take_arguments(), syntax.location);

    const Type type = TRY(context.names.bind_type_name(*syntax.type));
    if (!context.coercer.can_coerce(type_oid::kText, type.oid, CastContext::kImplicit))
        return error(SqlState::kCannotCoerce, "cannot cast XMLSERIALIZE result to {}",
                     format_type({type.oid}))
            .at(syntax.location);
    call.add(Value::int4(static_cast<std::int32_t>(type.oid)));
    call.add(Value::int4(type.typmod));
    return context.coercer.coerce(
        call_xml_function(function, call.take_arguments(), syntax.location), type,
        CastContext::kImplicit);
}

Result<LogicalPtr> bind_xml_table(BindContext& context, const ast::TableRef& ref, Scope& scope) {
    const auto& syntax = ref.as<ast::XmlTable>();
    XmlCall call(context, scope, ExprPlace::kFunctionInFrom, "XMLTABLE");
    TRY(call.add(*syntax.document, kXmlType));
    TRY(call.add(*syntax.row_path, type_oid::kText));
    TRY(check_xml_table_names(syntax));
    call.add_count(syntax.namespaces.size());
    for (const ast::FunctionArgument& item : syntax.namespaces) {
        call.add(Value::text(item.name));
        TRY(call.add(*item.value, type_oid::kText));
    }

    SetFunctionItem rows;
    std::vector<ProjectItem> columns;
    TableRecord written;
    for (const ast::XmlTableColumn& column : syntax.columns) {
        const Type type =
            column.type ? TRY(context.names.bind_type_name(*column.type)) : Type{type_oid::kInt4};
        TRY(check_column_type(column.name, type));
        const XmlColumnKind kind = !column.type ? XmlColumnKind::kOrdinality
                                   : column.not_null && !column.default_value
                                       ? XmlColumnKind::kNotNull
                                       : XmlColumnKind::kNullable;
        call.add(Value::int4(static_cast<std::int32_t>(kind)));
        call.add(Value::text(column.name));
        if (column.path)
            TRY(call.add(*column.path, type_oid::kText));
        else
            call.add(Value::text(column.name));
        ExprPtr default_value;
        if (column.default_value) {
            default_value = TRY(call.bind_as(*column.default_value, type));
            if (context.recorder.is_on()) written.values.push_back(default_value->clone());
        }
        rows.columns.push_back(context.new_output(column.name, type));
        columns.push_back({context.new_output(column.name, type),
                           xml_column_value(column, make_column(rows.columns.back().id, type),
                                            std::move(default_value))});
    }
    rows.function = Registry::instance().set(xml_function::kTable);
    rows.arguments = call.take_arguments();

    auto source = std::make_unique<LogicalSetFunction>();
    source->alias = from_item_alias(ref);
    if (context.recorder.is_on()) written.functions.push_back(rows.clone());
    source->items.push_back(std::move(rows));
    return add_from_item(context, ref, std::move(source), std::move(columns), std::move(written),
                         scope);
}

}  // namespace aerolith
