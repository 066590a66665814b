#include "ddl/indexes/vector_index.h"

#include "catalog/operator_classes/operator_class.h"
#include "common/statement_boundary.h"
#include "ddl/bulk/gather_rows.h"
#include "executor/vectors/vector_cache.h"
#include "runtime/blocking.h"
#include "txn/rows/row_locator.h"
#include "txn/transaction_manager.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

Status accept_vector_column(IndexColumn& column, const IndexDescriptor& index,
                            std::string_view name, StatementContext&) {
    constexpr Oid kVarbit = 1562;
    column.operator_class = name;
    const Type type = base_type(column.type);
    const OperatorClass* found = find_extension_class(column, index.method);
    if (!found && name.empty()) return no_default_class(column.type.oid, index.method);
    if (!found) return no_such_class(name, index.method);
    if (type.oid == kVarbit && found->native_type.empty())
        return error(SqlState::kFeatureNotSupported, "type not supported for {} index",
                     index.method);
    if (!takes_type(*found, type_info(type.oid))) return class_rejects_type(name, column.type.oid);
    if (type.typmod < 0)
        return Error(SqlState::kInvalidParameterValue, "column does not have dimensions");
    if (type.typmod > found->distance->max_dimensions)
        return error(SqlState::kProgramLimitExceeded,
                     "column cannot have more than {} dimensions for {} index",
                     found->distance->max_dimensions, index.method);
    const GraphOptions standard;
    if (integer_option(index, "ef_construction", standard.ef_construction) <
        2 * integer_option(index, "m", standard.m))
        return Error(SqlState::kInvalidParameterValue,
                     "ef_construction must be greater than or equal to 2 * m");
    if (found->is_default) column.operator_class.clear();
    return {};
}

Status build_vector_graph(const RelationDescriptor& table, const IndexDescriptor& index,
                          const IndexEntrySource& entries, StatementContext& context) {
    const VectorSpace space = VectorSpace::of(index);
    VectorCache* cache = context.make_exec_context()->node.vectors;
    // Otherwise the first search of each range builds its graph, on a node that stores the range.
    const RowLocator::Range stored =
        RowLocator(context.storage().transactions().rows()).first_range(space.span);
    if (!cache || !stored.is_local || stored.span.end != space.span.end) return {};
    const WorkerGroup workers = maintenance_workers(table, context);
    const TransactionId creator = entries ? context.transaction().transaction_id() : 0;
    CancelToken& cancel = context.cancel_token();
    Status built;
    bool threw = false;
    run_blocking(&cancel, [&](std::atomic<bool>&) {
        built = guarded(threw, [&] {
            return cache->build(space, entries, creator, workers, [&] { return cancel.check(); });
        });
    });
    return built;
}

}  // namespace aerolith
