#include "planner/bind/stored/row_system_columns.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/deparse/deparser.h"
#include "planner/deparse/node_simplicity.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

bool is_whole_row(const Expr& expr) {
    const auto* row = std::get_if<RowCall>(&expr.payload);
    return row && !row->alias.empty();
}

}  // namespace

void Deparser::name_row(const RelationDescriptor& table, const std::string& alias,
                        ColumnId offset) {
    for (const ColumnDescriptor& column : table.columns)
        labels_[offset + static_cast<ColumnId>(column.number)] = {alias, column.name, false, alias};
    for (const SystemColumn& column : kSystemColumns)
        labels_[offset + row_system_id(column)] = {alias, std::string(column.name), false, alias};
}

void Deparser::put_whole_row(const Expr& row) {
    std::string table = row.get<RowCall>().alias;
    if (!row.children.empty() && row.children[0]->kind == ExprKind::kColumn) {
        const ColumnLabel& label = labels_[row.children[0]->column()];
        if (label.table.empty()) table = row_name_;
        if (label.written_table == table) table = label.table;
    }
    out_ += names_.quoted(table) + ".*";
}

void Deparser::put_list_item(const Expr& expr, bool show_implicit) {
    put(expr, show_implicit);
    if (is_whole_row(expr)) out_ += "::" + shown_type(expr.type);
}

void Deparser::name_row(const RelationDescriptor& table) {
    if (table.name.empty()) {
        labels_[1] = {"", "VALUE", true};
        return;
    }
    row_name_ = table.name;
    taken_.insert(table.name);
    for (const SystemColumn& column : kSystemColumns)
        labels_[row_system_id(column)] = {"", std::string(column.name)};
    for (const ColumnDescriptor& column : table.columns) {
        if (!column.dropped) labels_[static_cast<ColumnId>(column.number)] = {"", column.name};
    }
}

std::string Deparser::print(const Expr& expr, bool show_implicit) {
    put(expr, show_implicit);
    return std::exchange(out_, {});
}

void Deparser::put_between(std::string_view before, const Expr& expr, std::string_view after) {
    out_ += before;
    put(expr, false);
    out_ += after;
}

void Deparser::put_paren(const Expr& expr, bool show_implicit, const Expr& parent) {
    bool needed = pretty_ && !is_simple_node(expr, parent);
    if (needed) out_ += '(';
    put(expr, show_implicit);
    if (needed) out_ += ')';
}

void Deparser::put_list(const std::vector<ExprPtr>& list) {
    for (std::size_t i = 0; i < list.size(); ++i) {
        if (i > 0) out_ += ", ";
        put(*list[i], true);
    }
}

void Deparser::put(const Expr& expr, bool show_implicit) {
    switch (expr.kind) {
        case ExprKind::kConstant:
            return put_constant(expr.value(), TypeLabel::kWhenNeeded);
        case ExprKind::kVerbatim:
            out_ += expr.value().as<std::string_view>();
            return;
        case ExprKind::kCollate:
            open();
            put_paren(*expr.children.front(), show_implicit, expr);
            out_ += " COLLATE " + names_.collation(expr.value().as<std::string_view>());
            return close();
        case ExprKind::kColumn: {
            auto label = labels_.find(expr.column());
            if (auto call = outer_aggregates_.find(expr.column()); call != outer_aggregates_.end())
                return put(*call->second, show_implicit);
            if (label == labels_.end()) return;
            const std::string& table =
                label->second.table.empty() && is_in_query_ ? row_name_ : label->second.table;
            if (!table.empty() && !omits_table_names_) out_ += names_.quoted(table) + ".";
            out_ += label->second.is_keyword ? label->second.column
                                             : names_.quoted(label->second.column);
            return;
        }
        case ExprKind::kParameter:
            return put_parameter(expr.get<ParameterRef>().index);
        case ExprKind::kField:
            return put_field(expr);
        case ExprKind::kFunction:
            return put_call(expr, show_implicit);
        case ExprKind::kRelabel:
        case ExprKind::kInOut:
        case ExprKind::kTypmod:
        case ExprKind::kArrayCast:
            return put_cast(expr, show_implicit);
        case ExprKind::kAnd:
        case ExprKind::kOr:
        case ExprKind::kNot:
            return put_bool(expr);
        case ExprKind::kIsNull:
        case ExprKind::kIsNotNull:
        case ExprKind::kBooleanTest:
        case ExprKind::kDistinct:
            return put_test(expr);
        case ExprKind::kCase:
            return put_case(expr);
        case ExprKind::kCoalesce:
            out_ += "COALESCE(";
            break;
        case ExprKind::kMinMax:
            out_ += expr.get<bool>() ? "GREATEST(" : "LEAST(";
            break;
        case ExprKind::kNullIf:
            out_ += "NULLIF(";
            put_list(expr.children.front()->children);
            out_ += ')';
            return;
        case ExprKind::kArray:
            out_ += "ARRAY[";
            put_list(expr.children);
            out_ += ']';
            if (expr.children.empty()) out_ += "::" + shown_type(expr.type);
            return;
        case ExprKind::kAnyAll:
            return put_any_all(expr);
        case ExprKind::kSubscript:
            return put_subscript(expr);
        case ExprKind::kSubquery:
            return put_subquery(expr);
        case ExprKind::kAggregate:
            return put_aggregate(expr);
        case ExprKind::kWindow:
            return put_window_call(expr);
        case ExprKind::kRow:
            if (is_whole_row(expr)) return put_whole_row(expr);
            out_ += "ROW(";
            for (const ExprPtr& field : expr.children) {
                if (field != expr.children.front()) out_ += ", ";
                put_list_item(*field, true);
            }
            out_ += ')';
            if (expr.type.oid != type_oid::kRecord) out_ += "::" + shown_type(expr.type);
            return;
        case ExprKind::kGrouping:
            out_ += "GROUPING(";
            break;
        case ExprKind::kSetFunction:
            return put_set_call(*expr.get<const SetFunction*>(), expr.children);
        default:
            return;
    }
    put_list(expr.children);
    out_ += ')';
}

/// Qualifies an argument with its function's name if tables are in scope, and prints $n if a table has that name.
void Deparser::put_parameter(std::uint32_t index) {
    const auto known = parameters_.find(index);
    if (known == parameters_.end() || taken_.contains(known->second.table)) {
        out_ += fmt::format("${}", index + 1);
        return;
    }
    const ColumnLabel& label = known->second;
    if (!taken_.empty()) out_ += names_.quoted(label.table) + ".";
    out_ += names_.quoted(label.column);
}

/// (t.price).amount
/// Skips the conversion of a domain to its base type, which field selection and subscripts imply.
static const Expr& without_implicit_relabel(const Expr& expr) {
    return expr.kind == ExprKind::kRelabel && is_implicit_cast(expr) ? *expr.children.front()
                                                                     : expr;
}

void Deparser::put_field(const Expr& expr) {
    const Expr& row = without_implicit_relabel(*expr.children.front());
    const bool is_bare = row.kind == ExprKind::kSubscript || row.kind == expr.kind;
    if (!is_bare) out_ += '(';
    put(row, true);
    out_ += (is_bare ? "." : ").") + names_.quoted(expr.get<FieldRef>().name);
}

void Deparser::put_bool(const Expr& expr) {
    open();
    if (expr.kind == ExprKind::kNot) {
        out_ += "NOT ";
        put_paren(*expr.children.front(), false, expr);
        return close();
    }
    for (std::size_t i = 0; i < expr.children.size(); ++i) {
        if (i > 0) out_ += expr.kind == ExprKind::kAnd ? " AND " : " OR ";
        put_paren(*expr.children[i], false, expr);
    }
    close();
}

void Deparser::put_test(const Expr& expr) {
    static constexpr std::string_view kTests[] = {
        " IS TRUE", " IS NOT TRUE", " IS FALSE", " IS NOT FALSE", " IS UNKNOWN", " IS NOT UNKNOWN"};
    open();
    if (expr.kind == ExprKind::kDistinct) {
        const Expr& equality = *expr.children.front();
        put_paren(*equality.children[0], true, expr);
        out_ += " IS DISTINCT FROM ";
        put_paren(*equality.children[1], true, expr);
        return close();
    }
    put_paren(*expr.children.front(), expr.kind != ExprKind::kBooleanTest, expr);
    if (expr.kind == ExprKind::kBooleanTest)
        out_ += kTests[static_cast<int>(expr.get<BooleanTestKind>())];
    else
        out_ += expr.kind == ExprKind::kIsNull ? " IS NULL" : " IS NOT NULL";
    close();
}

void Deparser::put_call(const Expr& expr, bool show_implicit) {
    const FunctionCall& call = expr.call();
    if (call.is_cast) return put_cast(expr, show_implicit);
    if (!call.op) return put_function(expr);
    if (!put_negated_number(expr)) put_operator(shown_operator(*call.op), expr);
}

void Deparser::put_operator(std::string_view name, const Expr& expr) {
    bool brackets = !pretty_ || expr.children.front()->kind == ExprKind::kRow;
    if (brackets) out_ += '(';
    if (expr.children.size() == 2) {
        put_paren(*expr.children[0], true, expr);
        out_ += ' ';
    }
    out_ += name;
    out_ += ' ';
    put_paren(*expr.children.back(), true, expr);
    if (brackets) out_ += ')';
}

void Deparser::put_cast(const Expr& expr, bool show_implicit) {
    const Expr& operand = cast_operand(expr);
    if (is_implicit_cast(expr) && !show_implicit) return put_paren(operand, false, expr);
    if (operand.is_constant() && operand.type == Type{expr.type.oid}) {
        put_constant(operand.value(), TypeLabel::kNever);
    } else {
        open();
        put_paren(operand, false, expr);
        close();
    }
    out_ += "::" + shown_type(expr.type);
}

void Deparser::put_case(const Expr& expr) {
    const bool* simple = std::get_if<bool>(&expr.payload);
    bool has_operand = simple && *simple;
    keyword("CASE", 0, 4, 0);
    if (has_operand) {
        const Expr* operand = expr.children.front()->children.front().get();
        while (is_implicit_cast(*operand)) operand = &cast_operand(*operand);
        out_ += ' ';
        put(*operand, true);
    }
    for (std::size_t i = 0; i + 1 < expr.children.size(); i += 2) {
        keyword("WHEN ", 0, 0, 0);
        put(has_operand ? *expr.children[i]->children.back() : *expr.children[i], false);
        out_ += " THEN ";
        put(*expr.children[i + 1], true);
    }
    keyword("ELSE ", 0, 0, 0);
    put(*expr.children.back(), true);
    keyword("END", -4, 0, 0);
}

void Deparser::put_any_all(const Expr& expr) {
    const auto& call = expr.get<AnyAllCall>();
    open();
    put_paren(*expr.children[0], true, expr);
    out_ +=
        fmt::format(" {} {} (", call.op ? shown_operator(*call.op) : "=", call.all ? "ALL" : "ANY");
    put_paren(*expr.children[1], true, expr);
    // Without a cast, a subquery here would be parsed as ANY (subquery).
    if (expr.children[1]->kind == ExprKind::kSubquery)
        out_ += "::" + shown_type(expr.children[1]->type);
    out_ += ')';
    close();
}

void Deparser::put_subscript(const Expr& expr) {
    const Expr& operand = *expr.children.front();
    const bool is_fixed = operand.kind == ExprKind::kFunction &&
                          !operand.call().function->routine &&
                          operand.call().function->signature.name == "aerolith_fixed_array";
    const Expr& array = is_fixed ? *operand.children.front() : without_implicit_relabel(operand);
    bool bare = array.kind == ExprKind::kColumn;
    if (!bare) out_ += '(';
    put(array, true);
    if (!bare) out_ += ')';
    bool slice = expr.get<bool>();
    for (std::size_t i = 1; i < expr.children.size(); ++i) {
        out_ += '[';
        if (slice) {
            if (expr.children[i]->type.oid != type_oid::kVoid) put(*expr.children[i], false);
            out_ += ':';
            ++i;
        }
        if (expr.children[i]->type.oid != type_oid::kVoid) put(*expr.children[i], false);
        out_ += ']';
    }
}

}  // namespace aerolith
