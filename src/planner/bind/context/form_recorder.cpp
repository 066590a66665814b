#include "planner/bind/context/form_recorder.h"

#include "planner/bind/query/select_level.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

ExprPtr annotated(ExprKind kind, ExprPtr expr, std::string_view text) {
    Type type = expr->type;
    ExprPtr with = make_expr(kind, type, expr_list(std::move(expr)));
    with->payload = Value::text(text);
    return with;
}

}  // namespace

FormRecorder::Query::Query(FormRecorder& recorder, const ast::SelectStatement& select)
    : recorder_(recorder),
      record_(recorder.is_on() ? std::make_shared<QueryRecord>() : nullptr),
      current_(recorder.state_.current, record_.get()) {
    if (record_) record_->syntax = &select;
}

void FormRecorder::Query::close(SelectOutput& output) {
    if (!record_) return;
    record_->columns = output.columns;
    output.record = recorder_.last_ = record_;
}

void FormRecorder::record_table(const ast::TableRef& ref, const Scope& scope,
                                std::shared_ptr<const QueryRecord> query) {
    if (!current()) return;
    const ScopeTable& entry = scope.tables.back();
    TableRecord& record = current()->tables[&ref];
    record.relation = entry.source;
    record.query = std::move(query);
    record.alias = entry.alias;
    for (const ScopeColumn& column : entry.columns)
        record.columns.push_back(
            {column.id, column.unaliased_name(), column.is_aliased ? column.name : std::string()});
}

void FormRecorder::record_level(const SelectLevel& level) {
    QueryRecord* record = current();
    if (!record) return;
    record->targets = clone_all(level.targets);
    record->visible_targets = level.visible_targets;
    if (level.having) record->having = level.having->clone();
    for (const ProjectItem& group : level.groups) record->groups.push_back(group.expr->clone());
    record->has_grouping_sets = level.has_grouping_sets;
    for (const SortKey& key : level.order) record->order.push_back(key.clone());
    for (const ExprPtr& key : level.distinct_on) record->distinct_on.push_back(key->clone());
}

ExprPtr FormRecorder::verbatim(ExprPtr expr, std::string_view text) const {
    if (!is_on()) return expr;
    return annotated(ExprKind::kVerbatim, std::move(expr), text);
}

ExprPtr record_collation(ExprPtr operand, std::string_view collation) {
    return annotated(ExprKind::kCollate, std::move(operand), collation);
}

}  // namespace aerolith
