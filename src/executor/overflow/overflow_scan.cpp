#include "executor/overflow/overflow_scan.h"

#include "executor/expression/concealed_errors.h"

namespace aerolith {

OverflowScan::OverflowScan(const PhysicalScan& scan, const std::vector<ExprPtr>& conditions,
                           const Predicate& filter, ExecContext& context)
    : scan_(scan),
      conditions_(conditions),
      filter_(filter),
      context_(context),
      reader_(*table_format(scan.table), scan.output, context.transaction) {
    for (const std::uint32_t slot : scan.unread) reader_.skip(slot);
}

bool OverflowScan::reads_references(const Expr& condition, const Chunk& rows) const {
    bool looks = false;
    walk(condition, [&](const Expr& part) {
        looks |= part.kind == ExprKind::kSubquery ||
                 (part.kind == ExprKind::kSlot && reader_.has_references(rows, part.column()));
    });
    return looks;
}

Result<OverflowReader::Parts> OverflowScan::parts_for(std::size_t slot, const Chunk& row) {
    OverflowReader::Parts parts{scan_.types[slot]};
    for (const DocumentPath& path : scan_.parts.at(slot)) {
        std::vector<Value> operands;
        for (const DocumentStep& step : path) {
            if (reads_references(*step.operand, row)) {
                parts.of_documents.add({}, {});
                parts.of_chunks.add({}, {});
                return parts;
            }
            Result<Vector> operand = make_evaluator(*step.operand, context_)->evaluate(row);
            if (!operand.ok() && is_operational_failure(operand.error()))
                return operand.take_error();
            // The expression raises the error itself, if a row reaches it.
            operands.push_back(operand.ok() ? operand->value(0) : Value::null(step.operand->type));
        }
        parts.of_documents.add(path, operands);
        parts.of_chunks.add(path, operands);
    }
    return parts;
}

Status OverflowScan::choose_parts(const Chunk& rows) {
    for (const auto& [slot, paths] : scan_.parts) {
        bool depends_on_row = false;
        for (const DocumentPath& path : paths)
            for (const DocumentStep& step : path)
                depends_on_row |= !is_same_for_all_rows(*step.operand);
        OverflowReader::PartsByRow parts;
        if (!depends_on_row) parts.emplace(0, TRY(parts_for(slot, single_row())));
        for (std::uint32_t i = 0; depends_on_row && i < rows.size; ++i) {
            const VectorView values = rows.columns[slot].view();
            if (values.is_null(i) || !ValueReference::matches(values.get<std::string_view>(i)))
                continue;
            Chunk row = rows;
            row.select(std::make_shared<Selection>(1, i));
            parts.emplace(i, TRY(parts_for(slot, row)));
        }
        reader_.want(slot, std::move(parts));
    }
    return {};
}

Result<bool> OverflowScan::push(Chunk& rows, PushTarget& target) {
    if (!reader_.has_references(rows)) return filter_.push(rows, target);
    std::size_t asked = 0;
    for (; !filter_.is_volatile() && asked < conditions_.size() && rows.size > 0 &&
           !reads_references(*conditions_[asked], rows);
         ++asked)
        rows.select(TRY(filter_.matching_one(asked, rows)));
    TRY(choose_parts(rows));
    const std::uint64_t values = reader_.values_read(), pieces = reader_.pieces_read();
    Result<bool> more = reader_.read(
        rows, context_.snapshot,
        [&](Chunk& some, std::size_t) -> Result<bool> {
            TRY(context_.eval.check_interrupts());
            return asked == conditions_.size() ? target.push(some) : filter_.push(some, target);
        },
        &context_.reads());
    if (context_.worker.statistics) {
        PlanNodeStatistics& counted = (*context_.worker.statistics)[&scan_];
        counted.large_values_read += reader_.values_read() - values;
        counted.pieces_read += reader_.pieces_read() - pieces;
    }
    return more;
}

}  // namespace aerolith
