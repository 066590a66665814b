#include "executor/statements/index_build.h"

#include <algorithm>

#include "catalog/index_methods.h"
#include "executor/rows/error_places.h"
#include "executor/rows/index_writer.h"
#include "executor/statements/inverted_build.h"
#include "executor/statements/row_places.h"
#include "executor/statements/table_rewrite.h"
#include "runtime/jobs.h"

namespace aerolith {
namespace {

Status fill_index(const RelationPtr& table, const IndexDescriptor& index, StatementContext& context,
                  Job& job) {
    std::unique_ptr<ExecContext> exec = context.make_exec_context();
    IndexKeys computed(table, *exec);
    const TableFormatPtr format = table_format(table);
    const auto writer = make_index_writer({*format, computed, *exec}, index);
    return scan_rows(table, context,
                     [&](const Chunk& rows, const std::string_view* keys) -> Status {
                         job.advance(rows.size);
                         for (std::size_t row = 0; row < rows.size; ++row) {
                             const IndexedRow indexed{rows, row, keys[row]};
                             Status added = writer->change(nullptr, &indexed);
                             if (!added.ok())
                                 return while_building(added.take_error(), *table, context);
                         }
                         return {};
                     });
}

}  // namespace

Status set_valid(const Catalog::IndexPlace& place, bool valid, StatementContext& context) {
    RelationDescriptor changed = *place.table;
    std::ranges::find(changed.indexes, place.index->oid, &IndexDescriptor::oid)->valid = valid;
    TRY(context.store().put(changed));
    return context.catalog_changed();
}

Error while_building(Error failure, const RelationDescriptor& table, StatementContext& context) {
    const std::string index = failure.diagnostic().constraint_name;
    std::string detail = failure.diagnostic().detail;
    if (failure.state() == SqlState::kExclusionViolation) {
        constexpr std::string_view kExisting = "existing ";
        if (const auto at = detail.find(kExisting); at != detail.npos)
            detail.erase(at, kExisting.size());
        return error(SqlState::kExclusionViolation, "could not create exclusion constraint \"{}\"",
                     index)
            .detail(std::move(detail))
            .table(schema_of(table, context.eval()), table.name)
            .constraint(index);
    }
    if (failure.state() != SqlState::kUniqueViolation) return failure;
    constexpr std::string_view kExists = " already exists.";
    if (detail.ends_with(kExists))
        detail.replace(detail.size() - kExists.size(), kExists.size(), " is duplicated.");
    return error(SqlState::kUniqueViolation, "could not create unique index \"{}\"", index)
        .detail(std::move(detail))
        .table(schema_of(table, context.eval()), table.name)
        .constraint(index);
}

Status build_index(const RelationPtr& table, const IndexDescriptor& index,
                   StatementContext& context) {
    TRY(place_rows_of(*table, context));
    return run_as_job("index build", index.name, [&](Job& job) {
        return kind_of(index) == IndexKind::kInverted ? build_inverted(table, index, context, job)
                                                      : fill_index(table, index, context, job);
    });
}

}  // namespace aerolith
