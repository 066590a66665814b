#include "functions/aggregate/hypothetical.h"
#include "functions/text/text_functions.h"
#include "functions/xml/sql_xml.h"
#include "planner/bind/call/user_ordered_set.h"
#include "planner/deparse/deparser.h"
#include "planner/deparse/node_simplicity.h"
#include "planner/logical/operator_order.h"
#include "types/type_info.h"

namespace aerolith {

std::string Deparser::shown_type(Type type) {
    const TypeInfo* info = find_type(type.oid);
    const Oid own = info && info->category == 'A' ? info->element : type.oid;
    if (own < kFirstCatalogType) return type_text(type);
    return names_.type(type);
}

void Deparser::put_name(const Signature& function, const Routine* routine) {
    if (routine) {
        out_ += names_.routine(routine->descriptor);
        return;
    }
    if (!function.schema.empty()) out_ += names_.quoted(function.schema) + ".";
    out_ += names_.quoted(function.name);
}

std::string Deparser::shown_operator(const OperatorSpec& op) {
    const std::string name = names_.operator_name(op);
    return name == op.name ? name : "OPERATOR(" + name + ")";
}

void Deparser::put_aggregate_head(const AggregateFunction& function, const Expr& expr,
                                  bool distinct) {
    const RoutinePtr routine = names_.catalog.routines().find(function.spec->oid);
    const bool is_variadic = routine && function.signature.variadic_element != kInvalidOid;
    put_called_name(function.signature, routine.get(), expr.children, is_variadic);
    out_ += distinct ? "(DISTINCT " : "(";
    if (expr.children.empty()) out_ += '*';
    put_arguments(expr.children, is_variadic);
}

XmlSyntax Deparser::xml_syntax() {
    return {[this](const Expr& expr, bool show_implicit) {
                return text_of([&] { put(expr, show_implicit); });
            },
            [this](Type type) { return shown_type(type); }};
}

void Deparser::put_xml(const Expr& expr) {
    if (expr.call().function->spec->oid == xml_function::kIsDocument) {
        open();
        put_paren(*expr.children[0], false, expr);
        out_ += " IS DOCUMENT";
        return close();
    }
    const std::string text = xml_syntax().call(expr);
    out_ += text;
}

void Deparser::put_function(const Expr& expr) {
    const FunctionCall& call = expr.call();
    std::string_view name = call.function->signature.name;
    if (call.sql_syntax && put_sql_syntax(expr, name)) return;
    if (put_json(expr)) return;
    if (XmlSyntax::covers(expr)) return put_xml(expr);
    put_called_name(call.function->signature, call.function->routine, expr.children,
                    call.variadic_array);
    out_ += '(';
    put_arguments(expr.children, call.variadic_array);
    out_ += ')';
}

/// Prints a call that was written in special SQL syntax. Returns false if `name` has no such syntax.
bool Deparser::put_sql_syntax(const Expr& expr, std::string_view name) {
    const std::vector<ExprPtr>& arguments = expr.children;

    auto clauses = [&](std::string_view head, std::initializer_list<std::string_view> words) {
        out_ += head;
        std::size_t i = 0;
        for (std::string_view word : words) {
            if (i >= arguments.size()) break;
            put_between(word, *arguments[i++]);
        }
        out_ += ')';
        return true;
    };
    if (name == "timezone") {
        const bool has_zone = arguments.size() == 2;
        out_ += '(';
        put_paren(*arguments[has_zone ? 1 : 0], false, expr);
        out_ += has_zone ? " AT TIME ZONE " : " AT LOCAL";
        if (has_zone) put_paren(*arguments[0], false, expr);
        out_ += ')';
        return true;
    }
    if (name == "normalize" || name == "is_normalized") {
        const bool is_test = name != "normalize";
        out_ += is_test ? "(" : "NORMALIZE(";
        is_test ? put_paren(*arguments[0], false, expr) : put(*arguments[0], false);
        if (is_test) out_ += " IS";
        if (arguments.size() == 2 && arguments[1]->is_constant())
            out_.append(is_test ? " " : ", ").append(arguments[1]->value().as<std::string_view>());
        out_ += is_test ? " NORMALIZED)" : ")";
        return true;
    }
    if (name == "extract" && arguments.size() == 2 && arguments[0]->is_constant()) {
        out_ += "EXTRACT(";
        // Any string is accepted as the field, and must not be read back as SQL.
        const auto field = arguments[0]->value().as<std::string_view>();
        if (!field.empty() &&
            std::ranges::all_of(field, [](unsigned char c) { return std::islower(c) || c == '_'; }))
            out_ += field;
        else
            quote_identifier(field, out_, true);
        put_between(" FROM ", *arguments[1], ")");
        return true;
    }
    if (name == "xmlexists") {
        clauses("XMLEXISTS(", {"(", ") PASSING ("});
        out_ += ')';
        return true;
    }
    if (name == "overlay") return clauses("OVERLAY(", {"", " PLACING ", " FROM ", " FOR "});
    if (name == "substring" && arguments.size() == 3 && arguments[1]->type.oid == type_oid::kText)
        return clauses("SUBSTRING(", {"", " SIMILAR ", " ESCAPE "});
    if (name == "substring") return clauses("SUBSTRING(", {"", " FROM ", " FOR "});
    if (name == "position" && arguments.size() == 2) {
        put_between("POSITION((", *arguments[1], ")");
        put_between(" IN (", *arguments[0], "))");
        return true;
    }
    std::string_view side = name == "btrim"   ? "BOTH"
                            : name == "ltrim" ? "LEADING"
                            : name == "rtrim" ? "TRAILING"
                                              : "";
    if (side.empty()) return false;
    out_ += fmt::format("TRIM({}", side);
    if (arguments.size() == 2) put_between(" ", *arguments[1]);
    put_between(" FROM ", *arguments[0], ")");
    return true;
}

void Deparser::put_aggregate(const Expr& expr) {
    const auto& call = expr.get<AggregateCall>();
    if (put_json(expr)) return put_filter(call.filter);
    if (call.function->spec->ordered_set ||
        (!call.order.empty() && user_ordered_set(*call.function, names_.catalog))) {
        put_name(call.function->signature,
                 names_.catalog.routines().find(call.function->spec->oid).get());
        out_ += '(';
        // The sorted arguments are the last ones.
        std::size_t direct = expr.children.size() - call.order.size();
        const std::size_t first = is_hypothetical_set(*call.function) ? 1 : 0;
        for (std::size_t i = first; i < direct; ++i) {
            if (i > first) out_ += ", ";
            put(*expr.children[i], true);
        }
        out_ += ") WITHIN GROUP (ORDER BY ";
        put_keys(call.order);
        out_ += ')';
        return put_filter(call.filter);
    }
    put_aggregate_head(*call.function, expr, call.distinct);
    if (!call.order.empty()) out_ += " ORDER BY ";
    put_keys(call.order);
    out_ += ')';
    put_filter(call.filter);
}

void Deparser::put_filter(const ExprPtr& filter) {
    if (filter) put_between(" FILTER (WHERE ", *filter, ")");
}

void Deparser::put_subquery(const Expr& expr) {
    const auto& call = expr.get<SubqueryCall>();
    out_ += call.kind == SubqueryKind::kArray ? "ARRAY(" : "(";
    if (call.kind == SubqueryKind::kExists) {
        out_ += "EXISTS ";
    } else if (call.comparison) {
        bool row =
            call.comparison->kind == ExprKind::kAnd || call.comparison->kind == ExprKind::kOr;
        const Expr& first = row ? *call.comparison->children.front() : *call.comparison;
        const std::string op = shown_operator(*first.call().op);
        if (row) {
            out_ += '(';
            for (std::size_t i = 0; i < call.comparison->children.size(); ++i) {
                if (i > 0) out_ += ", ";
                put(*call.comparison->children[i]->children.front(), true);
            }
            out_ += ')';
        } else {
            put_paren(*first.children.front(), true, expr);
        }
        if (call.kind == SubqueryKind::kAny && op == "=")
            out_ += " IN ";
        else
            out_ += fmt::format(" {} {} ", op, call.kind == SubqueryKind::kAny ? "ANY" : "ALL");
    }
    bool bracketed = call.kind != SubqueryKind::kScalar && call.kind != SubqueryKind::kArray;
    if (bracketed) out_ += '(';
    if (call.record) put_query(*call.record, nullptr, false, indent_);
    if (bracketed) out_ += ')';
    out_ += ')';
}

}  // namespace aerolith
