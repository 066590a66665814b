#include "executor/expression/slices.h"
#include "executor/modifying_cte.h"
#include "executor/operators/operators.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

/// As in PostgreSQL, a WITH query runs when its first row is requested, so an unread one cannot fail the statement. A
/// data-modifying one always runs, at the end if it was not read.
class CteOperator final : public Operator {
  public:
    CteOperator(const PhysicalCte& node, ExecContext& context)
        : node_(node),
          definition_(make_operator_tree(node.child(0), context)),
          body_(make_operator_tree(node.child(1), context)),
          context_(context) {}

    Status run(PushTarget& target) override {
        Definition definition(*this);
        CteSource*& entry = context_.statement.ctes[node_.cte];
        CteSource* outer = std::exchange(entry, &definition);
        const bool is_first_modifying =
            node_.changes_data &&
            context_.statement.ctes.emplace(kModifyingCte, &definition).second;
        Status status = body_->run(target);
        if (status.ok() && node_.changes_data) {
            if (auto ran = definition.all(); !ran.ok()) status = ran.take_error();
        }
        if (is_first_modifying) context_.statement.ctes.erase(kModifyingCte);
        if (outer)
            context_.statement.ctes[node_.cte] = outer;
        else
            context_.statement.ctes.erase(node_.cte);
        return status;
    }

  private:
    struct Definition final : CteSource {
        explicit Definition(CteOperator& of) : op(of) {}

        Result<const RowSpool*> all() override {
            if (rows) return rows.get();
            ExecContext& context = op.context_;
            // This runs in the middle of another operator, whose temporary context state must not apply.
            const bool takes_slices = std::exchange(context.worker.takes_slices, false);
            const std::uint64_t affected = context.statement.rows_affected;
            auto read = std::make_unique<RowSpool>(op.node_.child(0).types, context.temp,
                                                   context.settings.work_mem_bytes);
            TRY(read->fill(*op.definition_));
            // Rows that a WITH query changes do not count as the statement's.
            context.statement.rows_affected = affected;
            context.worker.takes_slices = takes_slices;
            rows = std::move(read);
            return rows.get();
        }

        Status stream(PushTarget& target, EvalContext&) override {
            return op.definition_->run(target);
        }

        CteOperator& op;
        std::unique_ptr<RowSpool> rows;
    };

    const PhysicalCte& node_;
    OperatorPtr definition_, body_;
    ExecContext& context_;
};

class CteScanOperator final : public Operator {
  public:
    CteScanOperator(const PhysicalCteScan& node, ExecContext& context)
        : node_(node), context_(context) {}

    Status run(PushTarget& target) override {
        TransformTarget output(target, [&](const Chunk& rows) {
            Chunk out = select_columns(rows, node_.output);
            return target.push(out);
        });
        const auto source = context_.statement.ctes.find(node_.cte);
        // Utility statements, such as DECLARE, do not get the rows of their trigger.
        if (source == context_.statement.ctes.end())
            return not_supported("a transition table in this statement");
        if (node_.is_only_reader) return source->second->stream(output, context_.eval);
        const RowSpool* rows = TRY(source->second->all());
        TRY(rows->read(output, context_.eval));
        return {};
    }

  private:
    const PhysicalCteScan& node_;
    ExecContext& context_;
};

}  // namespace

Status CteSource::stream(PushTarget& target, EvalContext& eval) {
    const RowSpool* rows = TRY(all());
    TRY(rows->read(target, eval));
    return {};
}

OperatorPtr make_cte(const PhysicalCte& node, ExecContext& context) {
    return std::make_unique<CteOperator>(node, context);
}
OperatorPtr make_cte_scan(const PhysicalCteScan& node, ExecContext& context) {
    return std::make_unique<CteScanOperator>(node, context);
}

}  // namespace aerolith
