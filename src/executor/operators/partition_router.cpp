#include "executor/operators/partition_router.h"

#include <fmt/ranges.h>

#include "catalog/cold_rows.h"
#include "catalog/partition_index.h"
#include "catalog/partitions.h"
#include "catalog/time_partitions.h"
#include "common/scoped_value.h"
#include "executor/operators/late_routes.h"
#include "executor/operators/row_inserter.h"
#include "executor/rows/error_places.h"
#include "planner/deparse/print_tree.h"

namespace aerolith {
namespace {

bool has_triggers(const PhysicalRoute& route) {
    return !route.table->triggers.empty() || std::ranges::any_of(route.partitions, has_triggers);
}

Chunk selected(Chunk rows, Selection some) {
    if (some.size() < rows.size) rows.select(std::make_shared<Selection>(std::move(some)));
    return rows;
}

}  // namespace

struct PartitionRouter::Stop {
    Stop(const PhysicalRoute& route, ExecContext& context)
        : route(route), condition(route.condition, context), next(route.partitions.size()) {
        for (std::size_t i = 0; i < route.key.size(); ++i)
            if (route.table->partition_key->columns[i].expression)
                key_expressions.push_back(make_evaluator(*route.key[i], context));
    }

    /// Removes from `some` the rows that belong to this table, and returns them.
    Result<Selection> take(const Chunk& rows, Selection& some) const {
        if (condition.empty()) return std::exchange(some, {});
        const SelectionPtr meet = TRY(condition.matching(selected(rows, some)));
        Selection taken, others;
        for (std::uint32_t at : *meet) taken.push_back(some[at]);
        if (taken.empty()) return taken;
        std::ranges::set_difference(some, taken, std::back_inserter(others));
        some = std::move(others);
        return taken;
    }

    const PhysicalRoute& route;
    const Predicate condition;
    std::vector<std::unique_ptr<Stop>> next;
    std::vector<std::unique_ptr<Stop>> late;  // the most recently found one first
    /// Set if the route belongs to another plan, which numbers its correlation parameters independently.
    std::optional<std::uint32_t> correlation_count;
    std::vector<EvaluatorPtr> key_expressions;
    /// For a table with many partitions.
    std::shared_ptr<const PartitionIndex> index;
    EvaluatorPtr first_key;
    std::optional<ColumnOrder> order;
    std::unique_ptr<RowInserter> inserter;
};

PartitionRouter::PartitionRouter(const PhysicalRoute& route, ModifyBase& change,
                                 const RelationDescriptor& table, ExecContext& context)
    : context_(context),
      origin_{change},
      table_(table),
      as_routed_(table, *route.table),
      first_(std::make_unique<Stop>(route, context)),
      keeps_order_(change.node().has_returning || has_triggers(route)) {}

PartitionRouter::~PartitionRouter() = default;

Status PartitionRouter::insert(const Chunk& given, PushTarget& target, const Chunk* extra) {
    origin_.extra = extra;
    const Chunk rows = as_routed_(given);
    Selection all = row_numbers(0, rows.size);
    Selection within = TRY(first_->take(rows, all));
    if (!all.empty())
        return outside_partition(*first_->route.table, rows, all.front(), context_.eval);
    std::vector<Stop*> found(rows.size);
    TRY(find(*first_, rows, within, found));
    if (!keeps_order_)
        std::ranges::stable_sort(within, {},
                                 [&](std::uint32_t row) { return found[row]->route.table->oid; });
    for (auto from = within.begin(); from != within.end();) {
        TRY(context_.eval.check_interrupts());
        Stop& stop = *found[*from];
        const auto end = std::find_if(from, within.end(),
                                      [&](std::uint32_t row) { return found[row] != &stop; });
        TRY(write(stop, selected(given, Selection(from, end)), target));
        from = end;
    }
    return {};
}

Result<std::optional<Chunk>> PartitionRouter::move(const Chunk& row, const Chunk* extra,
                                                   PushTarget& target) {
    origin_.is_moved = true;
    TRY(insert(row, target, extra));
    return std::exchange(origin_.arrived, std::nullopt);
}

Status PartitionRouter::find(Stop& stop, const Chunk& rows, Selection some,
                             std::vector<Stop*>& found) {
    if (stop.route.insert) {
        for (std::uint32_t row : some) found[row] = &stop;
        return {};
    }
    if (some.empty()) return {};
    // The bounds may not need the whole key. A stored row whose key cannot be computed would make it impossible to add a
    // partition later.
    for (const EvaluatorPtr& key : stop.key_expressions) TRY(key->evaluate(selected(rows, some)));
    const auto offer = [&](std::size_t i, Selection& candidates) -> Status {
        std::unique_ptr<Stop>& next = stop.next[i];
        if (!next) next = std::make_unique<Stop>(stop.route.partitions[i], context_);
        next->correlation_count = stop.correlation_count;
        return find(*next, rows, TRY(next->take(rows, candidates)), found);
    };
    constexpr std::size_t kMinIndexedPartitions = 8;
    if (stop.next.size() >= kMinIndexedPartitions && context_.session.catalog) {
        for (auto& [partition, guessed] :
             TRY(guess_partitions(stop, rows, std::exchange(some, {})))) {
            if (partition < stop.next.size()) TRY(offer(partition, guessed));
            some.insert(some.end(), guessed.begin(), guessed.end());
        }
        std::ranges::sort(some);
    }
    for (std::size_t i = 0; i < stop.next.size() && !some.empty(); ++i) TRY(offer(i, some));
    return some.empty() ? Status() : find_late(stop, rows, std::move(some), found);
}

Status PartitionRouter::find_late(Stop& stop, const Chunk& rows, Selection some,
                                  std::vector<Stop*>& found) {
    const RelationDescriptor& table = *stop.route.table;
    LateRoutes* const routes = context_.statement.late_routes;
    if (is_cold(table) && !routes) return needs_warm_rows("insert into", table);
    if (!is_cold(table) && (!routes || !has_partition_interval(table)))
        return no_partition(stop, rows, some.front());
    for (std::size_t i = 0; i < stop.late.size() && !some.empty(); ++i) {
        TRY(context_.eval.check_interrupts());
        TRY(find(*stop.late[i], rows, TRY(stop.late[i]->take(rows, some)), found));
    }
    while (!some.empty()) {
        const std::uint32_t first = some.front();
        std::optional<Value> key;
        if (table.partition_key)
            key = TRY(make_evaluator(*stop.route.key[0], context_)->evaluate(row_at(rows, first)))
                      .value(0);
        if (key && key->is_null()) return no_partition(stop, rows, first);
        const LateRoutes::Found arrived =
            TRY(routes->find(first_->route, table, key ? &*key : nullptr));
        if (!arrived.route) return no_partition(stop, rows, first);
        Stop& next =
            **stop.late.insert(stop.late.begin(), std::make_unique<Stop>(*arrived.route, context_));
        next.correlation_count = arrived.correlation_count;
        TRY(find(next, rows, TRY(next.take(rows, some)), found));
        if (!some.empty() && some.front() == first) return no_partition(stop, rows, first);
    }
    return {};
}

Result<std::map<std::size_t, Selection>> PartitionRouter::guess_partitions(Stop& stop,
                                                                           const Chunk& rows,
                                                                           const Selection& some) {
    if (!stop.index) {
        stop.index = PartitionIndex::of(*stop.route.table, *context_.session.catalog);
        stop.first_key = make_evaluator(*stop.route.key[0], context_);
    }
    // Partitions are sorted by OID, except for the default partition at the end.
    std::span<const PhysicalRoute> bounded = stop.route.partitions;
    if (bounded.back().condition.empty()) bounded = bounded.first(bounded.size() - 1);
    const Vector keys = TRY(stop.first_key->evaluate(selected(rows, some)));
    const bool is_comparable = stop.index->takes(keys.type().oid);
    std::map<std::size_t, Selection> guesses;
    std::vector<Oid> oids;
    for (std::size_t i = 0; i < some.size(); ++i) {
        oids.clear();
        if (is_comparable) stop.index->find_equal(keys.value(i), oids);
        const auto route =
            std::ranges::lower_bound(bounded, oids.empty() ? kInvalidOid : oids[0], {},
                                     [](const auto& each) { return each.table->oid; });
        const bool is_known =
            !oids.empty() && route != bounded.end() && route->table->oid == oids[0];
        guesses[is_known ? static_cast<std::size_t>(route - bounded.begin()) : SIZE_MAX].push_back(
            some[i]);
    }
    return guesses;
}

Error PartitionRouter::no_partition(const Stop& stop, const Chunk& rows, std::size_t row) {
    const RelationDescriptor& table = *stop.route.table;
    Error none = error(SqlState::kCheckViolation, "no partition of relation \"{}\" found for row",
                       table.name)
                     .table(schema_of(table, context_.eval), table.name);
    const Chunk one = row_at(rows, row);
    Chunk key;
    std::vector<std::string> names;
    for (const IndexColumn& column : table.partition_key->columns) {
        Result<Vector> value =
            make_evaluator(*stop.route.key[names.size()], context_)->evaluate(one);
        if (!value.ok() || !context_.eval.may_show(table.oid, std::span(&column.number, 1)))
            return none;
        key.columns.push_back(std::move(*value));
        Result<std::string> name =
            print_key(column, table, {{*context_.session.catalog, {}}, context_.eval});
        if (!name.ok()) return none;
        names.push_back(std::move(*name));
    }
    return std::move(none).detail(
        fmt::format("Partition key of the failing row contains ({}) = {}.", fmt::join(names, ", "),
                    failing_row(key, 0, context_.eval.format())));
}

Status PartitionRouter::write(Stop& stop, const Chunk& rows, PushTarget& target) {
    std::optional<ScopedValue<std::vector<Value>>> own_correlations;
    if (std::vector<Value>& values = context_.worker.correlations; stop.correlation_count > 0u)
        own_correlations.emplace(values, std::vector<Value>(std::max<std::size_t>(
                                             *stop.correlation_count, values.size())));
    if (!stop.inserter) {
        stop.order.emplace(table_, *stop.route.table);
        stop.inserter = std::make_unique<RowInserter>(*stop.route.insert, context_, &origin_);
    }
    return stop.inserter->insert((*stop.order)(rows), target);
}

}  // namespace aerolith
