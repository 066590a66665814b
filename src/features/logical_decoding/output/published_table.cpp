#include "features/logical_decoding/output/published_table.h"

#include "catalog/publications.h"
#include "ddl/statement_context.h"
#include "ddl/tables/table_builder.h"
#include "planner/bind/binder.h"

namespace aerolith {
namespace {

int partition_depth(const RelationDescriptor& table, const Catalog& catalog) {
    const RelationPtr parent = table.partition_bound ? catalog.relation(table.parents[0]) : nullptr;
    return parent ? 1 + partition_depth(*parent, catalog) : 0;
}

std::vector<std::string> published_column_names(const PublicationDescriptor& publication,
                                                const RelationDescriptor& table,
                                                const Catalog& catalog) {
    const auto entry = restricting_entry(publication.oid, table, catalog);
    std::vector<std::string> names;
    for (const ColumnDescriptor& column : table.columns) {
        const bool is_published =
            entry && !entry->columns.empty()
                ? std::ranges::count(entry->columns, column.number) > 0
                : !column.generated || (column.generated == 's' && publication.generated_columns);
        if (is_published && !column.dropped) names.push_back(column.name);
    }
    return names;
}

}  // namespace

Result<PublishedTable> PublishedTable::resolve(const RelationPtr& table,
                                               const std::vector<std::string>& publications,
                                               const OutputContext& context) {
    const Catalog& catalog = context.session.catalog();
    PublishedTable published(table);
    const Publications chosen = TRY(published.choose_target(publications, catalog));
    if (chosen.empty()) return published;
    TRY(published.choose_columns(chosen, catalog));
    // A publication without a filter, or one of a lower partition level, publishes every row of its operations.
    std::uint8_t filtered = 0;
    for (const PublicationDescriptor* publication : chosen)
        TRY(published.add_filter(*publication, context));
    for (const Filter& filter : published.filters_) filtered |= filter.events;
    published.unfiltered_events_ |= static_cast<std::uint8_t>(~filtered);
    return published;
}

Result<PublishedTable::Publications> PublishedTable::choose_target(
    const std::vector<std::string>& names, const Catalog& catalog) {
    Publications chosen;
    for (const std::string& name : names) {
        const PublicationDescriptor* publication = TRY(get_publication(name, catalog));
        const RelationDescriptor* top = topmost_included(*publication, *table_, catalog);
        if (!top || !is_publishable(*table_) || (table_->partition_key && !publication->via_root))
            continue;
        events_ |= publication->events;
        if (!publication->via_root) top = table_.get();
        if (partition_depth(*top, catalog) < partition_depth(*target_, catalog)) {
            target_ = catalog.relation(top->oid);
            chosen.clear();
        }
        if (top->oid == target_->oid) chosen.push_back(publication);
    }
    return chosen;
}

Status PublishedTable::choose_columns(const Publications& publications, const Catalog& catalog) {
    const std::vector<std::string> names =
        published_column_names(*publications[0], *target_, catalog);
    for (const PublicationDescriptor* other : publications)
        if (published_column_names(*other, *target_, catalog) != names)
            return error(
                SqlState::kFeatureNotSupported,
                "cannot use different column lists for table \"{}.{}\" in different publications",
                output_schema_name(*target_, catalog), target_->name);
    // Old rows are complete, so an ancestor's identity can replace the partition's.
    const std::set<std::string> key = identity_columns(*target_);
    const bool uses_target = published_identity(*target_) == 'f' || !key.empty();
    if (uses_target) identity_kind_ = published_identity(*target_);
    is_full = identity_kind_ == 'f';
    // Such changes precede the table's publication, or they would have been rejected.
    if (!uses_target && !has_identity)
        events_ &= TriggerDescriptor::kInsert | TriggerDescriptor::kTruncate;
    const std::vector<PluginColumn> all = std::exchange(columns, {});
    for (const std::string& name : names) {
        const ColumnDescriptor* own = table_->find_column(name);
        const auto found = std::ranges::find_if(all, [&](const PluginColumn& column) {
            return own && column.descriptor->number == own->number;
        });
        if (found == all.end()) continue;
        columns.push_back(*found);
        if (uses_target) columns.back().is_identity = is_full || key.contains(name);
    }
    return {};
}

Status PublishedTable::add_filter(const PublicationDescriptor& publication,
                                  const OutputContext& context) {
    const auto entry = restricting_entry(publication.oid, *target_, context.session.catalog());
    if (!entry || !entry->filter) {
        unfiltered_events_ |= publication.events;
        return {};
    }
    BindEnvironment environment = context.session.bind_environment();
    ParameterTypes parameters({}, false);
    const StoredTree tree =
        target_ == table_ ? entry->filter : renumbered(entry->filter, *target_, *table_);
    ExprPtr condition = TRY(
        Binder(environment, parameters).bind_stored(*tree, table_.get(), numbered_row(*table_)));
    rewrite(condition, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kColumn) return;
        const ColumnDescriptor& column = table_->column(static_cast<std::int16_t>(node->column()));
        node->kind = ExprKind::kSlot;
        node->payload.emplace<ColumnId>(static_cast<ColumnId>(filter_positions_.size()));
        filter_positions_.push_back(static_cast<std::size_t>(&column - table_->columns.data()));
        filter_row_.columns.emplace_back(column.type, 1);
    });
    filter_row_.size = 1;
    EvaluatorPtr evaluator = make_evaluator(*condition, context.evaluation);
    filters_.push_back({publication.events, std::move(condition), std::move(evaluator)});
    return {};
}

Result<bool> PublishedTable::passes(const ChangeRow& row, std::uint8_t event) {
    if (!(events_ & event)) return false;
    if (unfiltered_events_ & event) return true;
    for (std::size_t at = 0; at < filter_positions_.size(); ++at) {
        filter_row_.columns[at].reset();
        filter_row_.columns[at].set_value(0, row[filter_positions_[at]]);
    }
    for (const Filter& filter : filters_) {
        if (!(filter.events & event)) continue;
        const Vector result = TRY(filter.evaluator->evaluate(filter_row_));
        if (!result.is_null(0) && result.view().get<bool>(0)) return true;
    }
    return false;
}

Result<std::optional<StreamChange::Kind>> PublishedTable::classify(const StreamChange& change) {
    using Kind = StreamChange::Kind;
    const std::uint8_t event = change.kind == Kind::kInsert   ? TriggerDescriptor::kInsert
                               : change.kind == Kind::kUpdate ? TriggerDescriptor::kUpdate
                                                              : TriggerDescriptor::kDelete;
    const bool had_row = change.kind != Kind::kInsert && TRY(passes(change.old_row, event));
    const bool has_row = change.kind != Kind::kDelete && TRY(passes(change.new_row, event));
    if (!had_row && !has_row) return std::optional<Kind>();
    return std::optional(!had_row ? Kind::kInsert : !has_row ? Kind::kDelete : Kind::kUpdate);
}

}  // namespace aerolith
