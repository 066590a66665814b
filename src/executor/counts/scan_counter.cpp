#include "executor/counts/scan_counter.h"

#include "common/tenant_registry.h"
#include "executor/counts/count_table.h"
#include "planner/physical/row_search.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

void add_searched_indexes(const RowSearch& search, const RelationDescriptor& table, auto& indexes) {
    for (const RowSearch& part : search.parts) add_searched_indexes(part, table, indexes);
    const IndexDescriptor* index = search.index ? search.index : table.primary_key();
    if (search.parts.empty() && index) indexes.push_back(index->oid);
}

}  // namespace

ScanCounter::ScanCounter(const PhysicalScan& scan, const ExecContext& context)
    : scan_(scan),
      context_(context),
      counts_(scan.by_ctid ? nullptr : context.node.counts),
      database_(context.session.database),
      table_(scan.table->oid),
      time_(context.eval.statement_time() + kUnixMicrosAt2000) {
    if (scan.search) {
        access_ = Access::kBitmap;
        add_searched_indexes(scan.search->rows, *scan.table, indexes_);
    } else if (scan.nearest_index) {
        access_ = Access::kIndex;
        indexes_.push_back(scan.nearest_index->oid);
    } else if (const IndexDescriptor* index = scan.index ? scan.index : scan.table->primary_key();
               index && scan.uses_index()) {
        access_ = Access::kIndex;
        indexes_.push_back(index->oid);
    }
}

void ScanCounter::read(std::size_t rows) {
    rows_ += static_cast<std::int64_t>(rows);
    count_usage(&TenantUsage::rows_read, rows);
}

void ScanCounter::read_columns(std::size_t rows) {
    read(rows);
    count_usage(&TenantUsage::bytes_read, rows * scan_.types.size() * sizeof(std::int64_t));
}

void ScanCounter::read_bytes(const std::string_view* keys, const std::string_view* values,
                             std::size_t count) {
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < count; ++i) bytes += keys[i].size() + values[i].size();
    count_usage(&TenantUsage::bytes_read, bytes);
}

ScanCounter::~ScanCounter() {
    if (!counts_ || runs_ + rows_ == 0) return;
    switch (access_) {
        case Access::kSequential:
            counts_->add(
                {database_, table_},
                {{Count::kScans, runs_}, {Count::kLastScan, time_}, {Count::kReturned, rows_}});
            break;
        case Access::kIndex:
            counts_->add({database_, indexes_.front()}, {{Count::kScans, runs_},
                                                         {Count::kLastScan, time_},
                                                         {Count::kReturned, rows_},
                                                         {Count::kFetched, rows_}});
            break;
        case Access::kBitmap:
            counts_->add({database_, table_}, {{Count::kFetched, rows_}});
            for (const Oid index : indexes_)
                counts_->add({database_, index},
                             {{Count::kScans, runs_}, {Count::kLastScan, time_}});
    }
}

}  // namespace aerolith
