#include "functions/registry.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "planner/rules/stored_forms.h"
#include "types/large_value.h"
#include "types/text/database_encoding.h"

/// Takes the length of a large string from its reference, and lets the scan read only the chunks of a substring:
///   SELECT length(body), substr(body, $1, 100) FROM f
/// The rule leaves statements that lock rows alone, because they evaluate expressions again for a newer row version. It
/// also keeps calls that an index or the statistics of an expression could match.
namespace aerolith {
namespace {

/// A call that needs only a part of its first argument.
struct PartialRead {
    Oid replacement;
    ExprPtr start = nullptr, length = nullptr;  // of a substring
};

std::optional<PartialRead> partial_read_of(const Expr& call) {
    if (call.kind != ExprKind::kFunction) return std::nullopt;
    const auto substring = [&](Oid replacement) {
        return PartialRead{replacement, call.children[1]->clone(), call.children[2]->clone()};
    };
    switch (call.call().function->spec->oid) {
        case 1374:  // octet_length(text), which counts the bytes of the database's encoding
            if (!is_utf8_database()) return std::nullopt;
            [[fallthrough]];
        case 720:
        case 2010:  // octet_length(bytea), length(bytea)
            return PartialRead{kStoredByteLengthFunction};
        case 1269:  // pg_column_size
            return PartialRead{kStoredSizeFunction};
        case 1317:
        case 1369:
        case 1381:  // length, character_length and char_length of text
            return PartialRead{kStoredCharacterLengthFunction};
        case 877:
        case 936:  // substr and substring of text, with a length
            return substring(kStoredTextSubstringFunction);
        case 2012:
        case 2085:  // the same of bytea
            return substring(kStoredByteSubstringFunction);
        case 3060:  // left
            if (const Expr& count = *call.children[1];
                count.is_non_null_constant() && count.value().as<std::int32_t>() >= 0)
                return PartialRead{kStoredTextSubstringFunction, make_constant(Value::int4(1)),
                                   count.clone()};
            [[fallthrough]];
        default:
            return std::nullopt;
    }
}

bool may_gain(const LogicalScan& scan, const ScanColumn& column) {
    constexpr double kMinAverageWidth = 64;
    // A vector can convert its numerics, and run-time pruning matches the expressions of a partition key.
    if (scan.table->overflow == 0 || base_type(column.type).oid == type_oid::kNumeric ||
        (scan.partition_condition &&
         columns_read_by(*scan.partition_condition).contains(column.id)))
        return false;
    for (const IndexDescriptor& index : scan.table->indexes)
        if (std::ranges::count(index.columns, column.number, &IndexColumn::number) > 0 ||
            std::ranges::count(index.included, column.number) > 0)
            return false;
    const auto reads_it = [&](const ExprPtr& expr) {
        return expr && columns_read_by(*expr).contains(column.id);
    };
    for (const IndexExpressions& index : scan.index_expressions)
        if (std::ranges::any_of(index.columns, reads_it) ||
            std::ranges::any_of(index.predicate, reads_it))
            return false;
    if (!scan.statistics) return true;
    const auto known = scan.statistics->columns.find(column.number);
    return known == scan.statistics->columns.end() ||
           known->second.average_width >= kMinAverageWidth;
}

/// Returns whether the scan can evaluate the operands of `form` before it has read any large value, and for every row.
bool has_operands(const LogicalScan& scan, const DocumentPath& form, bool hides_rows) {
    return std::ranges::all_of(operand_columns({form}), [&](ColumnId id) {
        const auto column = std::ranges::find(scan.columns, id, &ScanColumn::id);
        return !hides_rows && column != scan.columns.end() && !may_be_large(column->type);
    });
}

void replace_call(Expr& call, LogicalOp& op, RuleContext& context) {
    if (call.children.empty() || !call.children[0]) return;
    const Expr& value = strip_relabels(*call.children[0]);
    std::optional<PartialRead> read =
        value.kind == ExprKind::kColumn ? partial_read_of(call) : std::nullopt;
    if (!read ||
        (read->start && !(is_plain_operand(*read->start) && is_plain_operand(*read->length))))
        return;
    // The scan counts bytes or characters according to the column's type.
    if ((base_type(value.type).oid == type_oid::kBytea) !=
        (base_type(call.children[0]->type).oid == type_oid::kBytea))
        return;
    using enum DocumentStep::Kind;
    std::vector<DocumentPath> forms{step_without_operand(kReference)};
    if (read->start)
        forms.push_back({{kSubstring, read->start->clone()}, {kSubstring, read->length->clone()}});
    std::vector<ExprPtr> arguments;
    for (const DocumentPath& form : forms) {
        const auto mark = [&](LogicalScan& scan, const ScanColumn& column, ColumnId stored) {
            return may_gain(scan, column) && has_operands(scan, form, context.hides_rows) &&
                   scan.parts.emplace(stored, std::vector<DocumentPath>{form}).second;
        };
        const std::optional<OutputColumn> stored =
            StoredForms(context, mark).add_below(op, value.column());
        if (!stored) return;
        arguments.push_back(make_column(*stored));
    }
    if (read->start) {
        arguments.push_back(std::move(read->start));
        arguments.push_back(std::move(read->length));
    }
    call.children = std::move(arguments);
    call.payload = FunctionCall{Registry::instance().scalar(read->replacement)};
}

void replace_calls(LogicalOp& op, RuleContext& context) {
    using enum LogicalKind;
    for (LogicalPtr& child : op.children) replace_calls(*child, context);
    if (op.kind != kProject && op.kind != kFilter && op.kind != kJoin && op.kind != kSort &&
        op.kind != kAggregate)
        return;
    for_each_expr(op, [&](ExprPtr& expr) {
        rewrite(expr, [&](ExprPtr& node) { replace_call(*node, op, context); });
    });
}

bool locks_rows(const LogicalOp& op) {
    using enum LogicalKind;
    return op.kind == kLockRows || op.kind == kUpdate || op.kind == kDelete || op.kind == kMerge ||
           std::ranges::any_of(op.children,
                               [](const LogicalPtr& child) { return locks_rows(*child); });
}

}  // namespace

void read_value_parts(LogicalPtr& root, RuleContext& context) {
    if (context.has_cold_tables || locks_rows(*root)) return;
    const std::vector<OutputColumn> columns = typed_output_columns(*root);
    replace_calls(*root, context);
    if (output_columns(*root).size() > columns.size())
        root = project_above(std::move(root), pass_through(columns));
}

}  // namespace aerolith
